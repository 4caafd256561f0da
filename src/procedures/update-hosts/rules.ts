/**
 * The operation `update-hosts` installs the staged updates on one host at a time while its instances keep running, and
 * then restarts its outdated services, or reboots it if that is due. A request is planned once before staging, without
 * packages, to find what else would refuse it.
 */
import { canonicalJson } from '../../domain/common/canonical-json.ts';
import { groupBy } from '../../domain/common/group-by.ts';
import { memberNames } from '../../domain/common/ids.ts';
import type { Update } from '../../domain/observation/failed-updates.ts';
import { isKernelPackage } from '../../domain/plan/operations/host-updates.ts';
import { exceptPackages } from '../../domain/plan/operations/package-names.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import type { ProcedureRules, Suggestion } from '../procedure.ts';
import {
  dependsOnStaging,
  guardFailedUpdates,
  hasFailedVersion,
  withoutReplacedKernels,
} from '../shared/failed-updates.ts';
import type { PlannerContext } from '../shared/planner-context.ts';
import { type Reason, refuseIf } from '../shared/reasons.ts';
import {
  describeEffects,
  describeHosts,
  guardHosts,
  guardReadings,
  ROLLING_REBOOT_RULES,
  selectHosts,
  suggestForHosts,
} from '../shared/rolling-reboot.ts';
import { findUpdates, forecastReboot } from './reboot-forecast.ts';
import { buildStages } from './stages.ts';

type UpdateRequest = OperationRequest<'update-hosts'>;

export const updateHosts: ProcedureRules<'update-hosts'> = {
  ...ROLLING_REBOOT_RULES,
  findBlockers,
  checkGate(context, gate, operation) {
    const own = operation.details.updates.filter(({ member }) => member === gate.member);
    const held = gate.check === 'cluster-healthy' ? guardFailedUpdates(context, own) : [];
    return held.length > 0 ? held : ROLLING_REBOOT_RULES.checkGate(context, gate, operation);
  },
  suggest,
  effects: (context, request) => describeEffects(context, request, (host) => forecastReboot(context, request, host)),
  stages: buildStages,
  details: (context, request) => ({
    ...describeHosts(context, request, (host) => forecastReboot(context, request, host)),
    updates: selectHosts(context, request).flatMap((host) => findUpdates(context, host) ?? []),
  }),
};

function findBlockers(context: PlannerContext, request: UpdateRequest): readonly Reason[] {
  const unread = guardReadings(context, request);
  if (unread.length > 0) return unread;
  const unstaged = guardStaging(context, request);
  if (unstaged.length > 0) return unstaged;
  const updates = selectHosts(context, request).flatMap((host) => findUpdates(context, host) ?? []);
  const held = guardFailedUpdates(context, updates);
  if (held.length > 0) return held;
  const reasons = guardHosts(context, request, (host) => forecastReboot(context, request, host));
  // The other reasons wait for staging, because their advice could lead to a request that is refused after it.
  if (dependsOnStaging(context)) return reasons.filter(({ code }) => code === 'probe-incomplete');
  return withoutReplacedKernels(reasons, updates);
}

/** Refuses if staging has failed on a host, if a name matches no package, or if there is nothing to do. */
function guardStaging(context: PlannerContext, request: UpdateRequest): readonly Reason[] {
  const { updates: staged } = context.input;
  if (staged === undefined) return [];
  const failures = [...staged].flatMap(([member, result]) => (result.ok ? [] : { member, failure: result.error }));
  if (failures.length > 0)
    return groupBy(failures, ({ failure }) => canonicalJson(failure)).flatMap(([first, ...rest]): readonly Reason[] =>
      first === undefined
        ? []
        : [{ code: 'not-staged', says: { of: 'updates-not-staged', ...first, others: memberNames(rest) } }],
    );
  const updates = [...staged.values()].flatMap((result) => (result.ok ? [result.value] : []));
  const unknown = (updates[0]?.unmatchedNames ?? []).filter((name) =>
    updates.every(({ unmatchedNames }) => unmatchedNames?.includes(name)),
  );
  if (unknown.length > 0)
    return [
      { code: 'unknown-package', says: { of: 'unknown-packages', members: memberNames(updates), names: unknown } },
    ];
  const hasWork =
    updates.some(({ packages, restarts }) => packages.length > 0 || restarts !== undefined) ||
    selectHosts(context, request).some((host) => forecastReboot(context, request, host) === 'reboot');
  return refuseIf(!hasWork, 'nothing-to-do', { of: 'no-updates', updates, options: request.options });
}

function suggest(context: PlannerContext, request: UpdateRequest, reasons: readonly Reason[]): Suggestion | null {
  const says = reasons[0]?.says;
  if (says?.of === 'no-updates') {
    const keptBack = says.updates.flatMap(({ leftOut }) => leftOut).filter(({ obstacle }) => obstacle !== undefined);
    if (keptBack.length === 0) return null;
    const hint = keptBack.some(({ name }) => hasFailedVersion(context, name)) ? 'keep-held' : 'left-out';
    return { hint, command: buildNextCommand('status', context.input.cluster.name) };
  }
  if (says?.of === 'unknown-packages')
    return {
      hint: 'package-names',
      command: {
        ...buildNextCommand('update-hosts', context.input.cluster.name, { 'dry-run': true }),
        members: request.members,
      },
    };
  if (says?.of === 'update-held') return suggestOtherUpdates(context, request, says.failure.update);
  if (reasons[0]?.code !== 'not-staged') return suggestForHosts(context, request, reasons, findBlockers);
  return { hint: 'fix', command: { ...request, cluster: context.input.cluster.name } };
}

/** Null if the failed update is all that is pending. */
function suggestOtherUpdates({ input }: PlannerContext, request: UpdateRequest, failed: Update): Suggestion | null {
  const staged = [...(input.updates?.values() ?? [])].flatMap((result) => (result.ok ? result.value.packages : []));
  const held = staged.filter((each) =>
    failed.kind === 'kernel' ? isKernelPackage(each) : failed.packages.some(({ name }) => name === each.name),
  );
  if (held.length === staged.length) return null;
  // `--except` refuses the name of a new dependency, which no host has installed.
  const names = failed.kind === 'kernel' ? ['linux'] : held.filter(({ from }) => from !== null).map(({ name }) => name);
  const rest = exceptPackages(request, names);
  return { hint: rest === null ? 'hold' : 'except', command: { ...(rest ?? request), cluster: input.cluster.name } };
}
