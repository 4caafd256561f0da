/** The stages of `update-hosts`. A host whose reboot is excluded has none for it. */
import type { RunId } from '../../domain/common/ids.ts';
import { hashPackageList } from '../../domain/plan/operations/host-updates.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import { withComparison } from '../shared/comparison-stages.ts';
import { GATE_WAIT_S, isEvacuated } from '../shared/evacuation.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import { buildRebootStages, withRebootProtection } from '../shared/reboot-stages.ts';
import { selectHosts } from '../shared/rolling-reboot.ts';
import { getPlanRunId, type StageDraft } from '../shared/stage-drafts.ts';
import { findUpdates, forecastReboot, getsBootPackage, mayReboot } from './reboot-forecast.ts';

type UpdateRequest = OperationRequest<'update-hosts'>;

/** Allows for building ZFS for a new kernel on a slow host. */
const INSTALL_TIMEOUT_S = 7200;

export function buildStages(context: PlannerContext, request: UpdateRequest): readonly StageDraft[] {
  const getStagingRun = (host: ReachedMember): RunId => findUpdates(context, host)?.stagedBy ?? getPlanRunId(context);
  const hosts = selectHosts(context, request);
  const rebootable = hosts.filter((host) => forecastReboot(context, request, host) !== 'excluded');
  const buildTurn = (host: ReachedMember): readonly StageDraft[] => {
    const changes = buildChanges(context, request, host);
    if (rebootable.includes(host))
      return buildRebootStages(context, host, { options: request.options, isConditional: true, changes });
    return changes.length === 0 || isEvacuated(host) ? changes : withComparison(host, changes);
  };
  const turns: readonly StageDraft[] = [
    ...hosts.flatMap(buildTurn),
    { members: hosts, paramsFor: (host) => ({ kind: 'tidy-updates', run: getStagingRun(host) }) },
  ];
  return [
    {
      members: hosts.filter((host) => hasPackages(context, host)),
      paramsFor: (host) => ({ kind: 'verify-updates', run: getStagingRun(host), sha256: hashUpdates(context, host) }),
    },
    ...(rebootable.length === 0 ? turns : withRebootProtection(context, turns)),
  ];
}

function hasPackages(context: PlannerContext, host: ReachedMember): boolean {
  return (findUpdates(context, host)?.packages.length ?? 0) > 0;
}

function hashUpdates(context: PlannerContext, host: ReachedMember): string {
  const { packages = [], removals } = findUpdates(context, host) ?? {};
  return hashPackageList(packages, removals);
}

/** A host without packages has a turn only for services that are outdated already. */
function buildChanges(context: PlannerContext, request: UpdateRequest, host: ReachedMember): readonly StageDraft[] {
  const gate = { check: 'cluster-healthy', member: host.member, waitS: GATE_WAIT_S, isCheckpoint: true } as const;
  const restarts = buildRestartStages(context, request, host);
  if (!hasPackages(context, host)) {
    const isOutdated = findUpdates(context, host)?.restarts !== undefined;
    return isOutdated ? restarts.map((stage, index) => (index === 0 ? { ...stage, gate } : stage)) : [];
  }
  const [run, sha256] = [getPlanRunId(context), hashUpdates(context, host)];
  const files = findUpdates(context, host)?.stagedBy;
  const params = { kind: 'install-updates', run, ...(files && { files }), sha256, waitS: INSTALL_TIMEOUT_S } as const;
  return [{ members: [host], paramsFor: () => params, gate }, ...restarts];
}

/** A new kernel that the host does not boot now must be able to boot before the next host gets it. */
function buildRestartStages(
  context: PlannerContext,
  request: UpdateRequest,
  host: ReachedMember,
): readonly StageDraft[] {
  const [unlessReboot, hasBootPackage] = [mayReboot(context, request, host), getsBootPackage(context, host)];
  if (unlessReboot && hasBootPackage) return [];
  const members = [host];
  const run = getPlanRunId(context);
  const gate = { check: 'ok-to-boot', member: host.member, waitS: GATE_WAIT_S };
  return [
    { members, paramsFor: () => ({ kind: 'restart-services', run, ...(unlessReboot && { unlessReboot }) }) },
    { members, paramsFor: () => ({ kind: 'check-login' }), ...(hasBootPackage && { gate }) },
  ];
}
