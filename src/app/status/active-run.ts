/** Finds the run that the advice of `status`, `explain` and `check` has to take into account. */
import type { ActiveRun } from '../../domain/plan/actions.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { findClosedWindow, isExpired, listRemainingApprovers } from '../../domain/policy/policy.ts';
import { findApprovalRequest } from '../../domain/run/admission.ts';
import { toActiveRun } from '../../domain/run/active-run.ts';
import { isDeferred, isPending, isScheduled } from '../../domain/run/run.ts';
import type { CommandContext } from '../context/command-context.ts';

export function findActiveRun(
  { deps, address }: Pick<CommandContext, 'deps' | 'address'>,
  cluster: ClusterConfig,
): ActiveRun | null {
  const run = deps.store.findActiveRun(cluster.name);
  // The expiry of a request may not have been recorded yet.
  if (run === null || isExpired(run, deps.clock.nowMs())) return null;
  const active = toActiveRun(run);
  if (isScheduled(run)) return { ...active, waitsFor: { kind: 'start', at: run.plan.startsAt ?? 0 } };
  if (!isPending(run) && findApprovalRequest(run) === undefined) return active;
  const approvers = listRemainingApprovers(cluster, run, isPending(run) ? run.approvals : [], address.platform, {
    isWindowClosed: isPending(run) && findClosedWindow(cluster, run, deps.clock.nowMs()) !== null,
  });
  return { ...active, waitsFor: { kind: 'approval', approvers, ...(isDeferred(run) && { isDeferred: true }) } };
}
