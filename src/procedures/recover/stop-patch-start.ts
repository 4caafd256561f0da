/**
 * The `stop-patch-start` strategy follows the classic runbook: stop every daemon, write the patch file to all members,
 * and start them together. Every daemon must be safe to stop. Online members lose their API temporarily. With
 * `--instances stop`, their instances are shut down too and must be counted first.
 */
import type { StepParams } from '../../domain/plan/step-kinds.ts';
import type { InstanceImpactParams } from '../../domain/plan/plan-params.ts';
import type { PlanEffects } from '../../domain/plan/effects.ts';
import { refusesGroup } from '../../domain/policy/member-access.ts';
import { guardStopScript } from '../shared/guard-health.ts';
import { listRunningInstanceCounts, buildCommonWarnings, buildPatchEffects } from '../shared/effects.ts';
import { guardSelfHealing, findPatchBlockers } from './guard-patch.ts';
import { withHealingDisabled } from '../shared/healing.ts';
import { requirePatchParams } from '../shared/patch.ts';
import { inPhase, type PlannerContext, type ReachedMember } from '../shared/planner-context.ts';
import { refuseIf, type Reason } from '../shared/reasons.ts';
import {
  buildAwaitConsumedStage,
  buildAwaitReadyStage,
  buildBackupStage,
  READY_AFTER_START_TIMEOUT_S,
  buildRemovePatchStage,
  getPlanRunId,
  buildWritePatchStage,
  type StageDraft,
} from '../shared/stage-drafts.ts';
import { getExitTimeoutS } from '../shared/shutdown.ts';
import { buildCommonBinaryTargets, STRATEGY_DEFAULTS } from '../shared/targets.ts';
import { isAnyOutage } from '../shared/plan-stops.ts';
import type { ProcedureRules } from '../procedure.ts';
import { memberNames } from '../../domain/common/ids.ts';
import { stopPatchStartByHand } from './by-hand.ts';

/** The systemd unit's `TimeoutStopSec` of 600 s, plus time to stop the sockets. */
const STOP_PLAIN_TIMEOUT_S = 620;

function buildStopPatchStartStages(context: PlannerContext): readonly StageDraft[] {
  const run = getPlanRunId(context);
  const patch = requirePatchParams(context, 600);
  // The hold is a precaution, which must not keep a member without the group `snap` from being repaired.
  const unheld = context.reached.filter(({ facts }) => facts.snap?.held === false && !refusesGroup(facts, 'snap'));
  return withHealingDisabled(context, [
    { members: unheld, paramsFor: () => ({ kind: 'hold-refreshes' }) },
    {
      members: listMembersToStop(context),
      paramsFor: (member) => buildStopParams(context, member),
    },
    buildBackupStage(context, run, true),
    buildWritePatchStage(context.reached, run, patch),
    { members: context.reached, paramsFor: () => ({ kind: 'start' }) },
    buildAwaitConsumedStage(context.reached),
    buildAwaitReadyStage(context.reached, READY_AFTER_START_TIMEOUT_S),
    buildRemovePatchStage(context, run),
    { members: unheld, paramsFor: () => ({ kind: 'release-hold' }) },
  ]);
}

/**
 * Includes members that are already stopped if their snap's stop script handles a daemon that is not ready, because
 * socket activation could start LXD in the middle of the backup.
 */
function listMembersToStop(context: PlannerContext): readonly ReachedMember[] {
  return context.reached.filter(({ phase, facts }) => phase !== 'stopped' || facts.stopKnowsCrashed === true);
}

function buildStopParams(context: PlannerContext, node: ReachedMember): StepParams {
  if (node.phase !== 'serving') return { kind: 'stop-not-ready' };
  if (context.input.instances === 'stop') return { kind: 'stop-plain', waitS: STOP_PLAIN_TIMEOUT_S };
  return { kind: 'stop-serving', waitS: getExitTimeoutS(node) };
}

export const stopPatchStart: ProcedureRules<'stop-patch-start'> = {
  ...STRATEGY_DEFAULTS,
  requires: () => ['comparesExtensionCount'],
  findBlockers: findStopPatchStartBlockers,
  /** Selected automatically only if all members are already stopped, or if the packaging cannot patch in place. */
  canAutoSelect: (context) => !context.pkg.crashLoops || inPhase(context, 'stopped').length === context.members.length,
  fields: ({ input }) => ({ instancesPolicy: input.instances }),
  stages: buildStopPatchStartStages,
  declaresOutage: isAnyOutage,
  targets: buildCommonBinaryTargets,
  effects: buildStopPatchStartEffects,
  byHand: (context) => stopPatchStartByHand(context, listMembersToStop(context)),
};

function buildStopPatchStartEffects(context: PlannerContext): PlanEffects {
  return {
    outage: { code: 'restarted', serving: memberNames(inPhase(context, 'serving')), all: memberNames(context.reached) },
    instances: buildInstanceImpact(context),
    instancesStopped: countInstancesToStop(context) ?? 0,
    ...buildPatchEffects(context),
    warnings: buildCommonWarnings(context, { isStopped: true, keepsVersion: true }),
  };
}

function buildInstanceImpact(context: PlannerContext): InstanceImpactParams {
  const running = listRunningInstanceCounts(context);
  const stopped = countInstancesToStop(context) ?? 0;
  if (stopped === 0) return { code: 'kept', running };
  return { code: 'shut-down', running, stopped, on: memberNames(inPhase(context, 'serving')) };
}

function findStopPatchStartBlockers(context: PlannerContext): readonly Reason[] {
  return findPatchBlockers(context, guardStop);
}

function guardStop(context: PlannerContext): readonly Reason[] {
  const notReady = inPhase(context, 'crash-looping', 'waiting');
  return [...guardSelfHealing(context), ...guardStopScript(notReady), ...guardInstances(context)];
}

/**
 * Counts the instances that `--instances stop` shuts down, which are those on online members. Returns null if a
 * member's count is unknown.
 */
function countInstancesToStop(context: PlannerContext): number | null {
  if (context.input.instances === 'keep') return 0;
  let total = 0;
  for (const { instances } of inPhase(context, 'serving')) {
    if (instances === null) return null;
    total += instances;
  }
  return total;
}

function guardInstances(context: PlannerContext): readonly Reason[] {
  const stops = countInstancesToStop(context);
  if (stops === null) return [{ code: 'probe-incomplete', says: { of: 'instances-uncounted' } }];
  const { confirmStop } = context.input;
  return refuseIf(stops > 0 && confirmStop !== stops && confirmStop !== 'at-approval', 'confirm-stop', {
    of: 'confirm-stop',
    members: memberNames(inPhase(context, 'serving')),
    instances: stops,
  });
}
