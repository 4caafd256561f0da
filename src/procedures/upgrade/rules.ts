/** The `upgrade` strategy moves the whole cluster to the LXD version that is staged on its members, in a single run. */
import { buildVersionChangeTargets } from '../shared/version-change.ts';
import { findUpgradeBlockers, guardOperations } from './guards.ts';
import { buildUpgradeEffects, buildUpgradeFacts } from './effects.ts';
import { buildUpgradeStages } from './stages.ts';
import { requireStagedChange } from './target.ts';
import type { ProcedureRules } from '../procedure.ts';
import { STRATEGY_DEFAULTS } from '../shared/targets.ts';
import { withHealingDisabled } from '../shared/healing.ts';

export const upgrade: ProcedureRules<'upgrade'> = {
  ...STRATEGY_DEFAULTS,
  findBlockers: findUpgradeBlockers,
  acceptsTarget: true,
  stages: buildUpgradeStages,
  // With fewer than three voters, or if all members change at once, the outage needs no fault.
  declaresOutage: ({ offline, brokenLinks }) => offline.length + brokenLinks.length === 0,
  needsMaintenanceFacts: (_request, gate) => gate?.check === 'idle',
  // Users' operations may hang on an upgraded member, so no later batch waits for them.
  checkGate: (context, { check }) => (check === 'idle' ? guardOperations(context) : []),
  targets: (context) => buildVersionChangeTargets(context, requireStagedChange(context)),
  effects: buildUpgradeEffects,
  fields: (context) => ({ upgrade: buildUpgradeFacts(context) }),
  /**
   * An upgrade is planned only after its snap has been staged, but staging already needs permission. These steps stand
   * for the groups that it needs whatever the snap turns out to be.
   */
  preliminaryStages: (context) => [
    { members: context.reached, paramsFor: () => ({ kind: 'install-staged', revision: '', waitS: 0 }) },
    ...withHealingDisabled(context, []),
  ],
};
