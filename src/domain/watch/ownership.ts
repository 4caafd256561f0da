/**
 * Selects what keeps an incident open. It owns every problem that warrants an incident, except those that were reported
 * in an earlier one, which a person has resolved in spite of them.
 */
import { toProblemKey, type ProblemId, type AffectedInstance } from '../observation/known-problems.ts';
import { isUrgent } from './notice-lifecycle.ts';
import { listFiringAlerts, type Notice, type WatchState } from './watch-state.ts';
import { HOST_DOWN } from '../finding/subjects.ts';
import type { ProblemKind } from '../diagnosis/sight/problem-sources.ts';
import type { OpenProblem, ProblemRecord } from '../problems/record.ts';

/** Such a problem is more than a symptom of its member's outage. */
export function doesOwnDamage(problem: ProblemId<ProblemKind>): boolean {
  return isUrgent(problem) || (problem.kind === 'member-unreachable' && problem.subject === HOST_DOWN);
}

export function selectOwnedAlerts(
  record: ProblemRecord,
  state: WatchState,
  incident: string | null,
): { readonly problems: readonly OpenProblem[]; readonly notices: readonly Notice[] } {
  const firing = listFiringAlerts(state);
  const earlier = firing.filter((one) => incident !== null && one.incident !== undefined && one.incident !== incident);
  const keys = new Set(earlier.map(toProblemKey));
  const down = new Set(earlier.flatMap(({ kind, member }) => (kind === 'outage' ? [member] : [])));
  const isOwned = (problem: ProblemId<ProblemKind>): boolean =>
    !keys.has(toProblemKey(problem)) && (!down.has(problem.member) || doesOwnDamage(problem));
  // A member that was declared dead is an outage until it is removed, even if no probe was recorded before.
  const alerts = record.problems.filter(
    ({ isAlert, kind, accepted }) => isAlert || (kind === 'declared-dead' && !accepted),
  );
  return { problems: alerts.filter(isOwned), notices: firing.filter(isOwned) };
}

/**
 * Returns the instances that should run and have no process. It leaves out those that were already down while the cluster
 * was last healthy, or when the last incident was resolved.
 */
export function selectOwnedInstances(
  { instances, periods }: ProblemRecord,
  openedAt: number,
  lastResolvedAt: number | null,
): readonly AffectedInstance[] {
  const healthy = periods.findLast(({ health, from }) => health === 'healthy' && from < openedAt);
  const onset = Math.max(Math.min(healthy?.to ?? 0, openedAt), lastResolvedAt ?? 0);
  return instances.filter(
    ({ condition, since }) => (condition === 'down' || condition === 'changing') && since > onset,
  );
}
