/**
 * The operation `update-hosts` installs the staged updates on one host at a time while its instances keep running, and
 * then reboots it if that is due. A request is planned once before staging, without packages, to find what else would
 * refuse it.
 */
import { canonicalJson } from '../../domain/common/canonical-json.ts';
import { groupBy } from '../../domain/common/group-by.ts';
import { memberNames } from '../../domain/common/ids.ts';
import type { RebootExpectation } from '../../domain/plan/operations/evacuation.ts';
import { hashPackageList, type HostUpdates, isLoadedAtBoot } from '../../domain/plan/operations/host-updates.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import type { ProcedureRules, Suggestion } from '../procedure.ts';
import { GATE_WAIT_S } from '../shared/evacuation.ts';
import { dependsOnStaging, guardFailedUpdates, withoutReplacedKernels } from '../shared/failed-updates.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import { type Reason, refuseIf } from '../shared/reasons.ts';
import { buildRebootStages, withRebootProtection } from '../shared/reboot-stages.ts';
import {
  checkRebootDue,
  describeEffects,
  describeHosts,
  guardHosts,
  guardReadings,
  ROLLING_REBOOT_RULES,
  selectHosts,
  staysUp,
  suggestForHosts,
} from '../shared/rolling-reboot.ts';
import { getPlanRunId, type StageDraft } from '../shared/stage-drafts.ts';

type UpdateRequest = OperationRequest<'update-hosts'>;

/** Allows for building ZFS for a new kernel on a slow host. */
const INSTALL_TIMEOUT_S = 7200;

export const updateHosts: ProcedureRules<'update-hosts'> = {
  ...ROLLING_REBOOT_RULES,
  findBlockers,
  checkGate(context, gate, operation) {
    const own = operation.details.updates.filter(({ member }) => member === gate.member);
    const held = gate.check === 'cluster-healthy' ? guardFailedUpdates(context, own) : [];
    return held.length > 0 ? held : ROLLING_REBOOT_RULES.checkGate(context, gate, operation);
  },
  suggest,
  effects: (context, request) => describeEffects(context, request, (host) => forecastReboot(context, host)),
  stages: buildStages,
  details: (context, request) => ({
    ...describeHosts(context, request, (host) => forecastReboot(context, host)),
    updates: selectHosts(context, request).flatMap((host) => findUpdates(context, host) ?? []),
  }),
};

/** Returns undefined before staging. */
function findUpdates({ input }: PlannerContext, { member }: ReachedMember): HostUpdates | undefined {
  const approved = input.approved?.operation?.details;
  if (approved !== undefined && 'updates' in approved) return approved.updates.find((host) => host.member === member);
  const staged = input.updates?.get(member);
  return staged?.ok === true ? staged.value : undefined;
}

function forecastReboot(context: PlannerContext, host: ReachedMember): RebootExpectation {
  if (staysUp(context, host.member)) return 'no-reboot';
  const packages = findUpdates(context, host)?.packages ?? [];
  return packages.some((each) => each.isLoaded || isLoadedAtBoot(each)) ? 'reboot' : checkRebootDue(context, host);
}

function findBlockers(context: PlannerContext, request: UpdateRequest): readonly Reason[] {
  const unread = guardReadings(context, request);
  if (unread.length > 0) return unread;
  const unstaged = guardStaging(context, request);
  if (unstaged.length > 0) return unstaged;
  const updates = selectHosts(context, request).flatMap((host) => findUpdates(context, host) ?? []);
  const held = guardFailedUpdates(context, updates);
  if (held.length > 0) return held;
  const reasons = guardHosts(context, request, (host) => forecastReboot(context, host));
  // The other reasons wait for staging, because their advice could lead to a request that is refused after it.
  if (dependsOnStaging(context)) return reasons.filter(({ code }) => code === 'probe-incomplete');
  return withoutReplacedKernels(reasons, updates);
}

/** Refuses if staging has failed on a host, or has found nothing to install while no reboot is due either. */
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
  const hasWork =
    updates.some(({ packages }) => packages.length > 0) ||
    selectHosts(context, request).some((host) => checkRebootDue(context, host) === 'reboot');
  const isSecurityOnly = request.options.security === true;
  return refuseIf(!hasWork, 'nothing-to-do', { of: 'no-updates', updates, isSecurityOnly });
}

function suggest(context: PlannerContext, request: UpdateRequest, reasons: readonly Reason[]): Suggestion | null {
  const says = reasons[0]?.says;
  if (says?.of === 'no-updates') {
    const isLeftOut = says.updates.some(({ leftOut }) => leftOut.some(({ reason }) => reason !== 'not-security'));
    return isLeftOut ? { hint: 'left-out', command: buildNextCommand('status', context.input.cluster.name) } : null;
  }
  if (says?.of === 'update-held') return { hint: 'hold', command: { ...request, cluster: context.input.cluster.name } };
  if (reasons[0]?.code !== 'not-staged') return suggestForHosts(context, request, reasons, findBlockers);
  return { hint: 'fix', command: { ...request, cluster: context.input.cluster.name } };
}

function buildStages(context: PlannerContext, request: UpdateRequest): readonly StageDraft[] {
  const { options } = request;
  const run = getPlanRunId(context);
  const hosts = selectHosts(context, request);
  const listPackages = (host: ReachedMember): HostUpdates['packages'] => findUpdates(context, host)?.packages ?? [];
  const changing = hosts.filter((host) => listPackages(host).length > 0);
  const buildInstallStage = (host: ReachedMember): StageDraft => ({
    members: changing.includes(host) ? [host] : [],
    paramsFor: () => ({
      kind: 'install-updates',
      run,
      sha256: hashPackageList(listPackages(host)),
      waitS: INSTALL_TIMEOUT_S,
    }),
    gate: { check: 'cluster-healthy', member: host.member, waitS: GATE_WAIT_S, isCheckpoint: true },
  });
  return [
    {
      members: changing,
      paramsFor: (host) => ({ kind: 'verify-updates', sha256: hashPackageList(listPackages(host)) }),
    },
    ...withRebootProtection(context, [
      ...hosts.flatMap((host) =>
        buildRebootStages(context, host, { options, isConditional: true, changes: [buildInstallStage(host)] }),
      ),
      { members: hosts, paramsFor: () => ({ kind: 'tidy-updates' }) },
    ]),
  ];
}
