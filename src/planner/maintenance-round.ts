/** Selects the runs on the first cluster that a reboot follows. It has no versions to compare, so it goes by dates. */
import { isHostMaintenance } from '../domain/common/operation-names.ts';
import type { Plan } from '../domain/plan/plan.ts';
import { isEnded, type Run } from '../domain/run/run.ts';
import { DAY_MS } from '../domain/time/units.ts';

/** Allows two weeks between the clusters, and excludes the previous month's run. */
const MAX_ROUND_MS = 21 * DAY_MS;
/** An older finding that the first cluster needs no reboot says nothing about the one that is due here. */
const MAX_IDLE_AGE_MS = DAY_MS;

/** The period in which the first cluster must have had its reboot or host update. */
export interface MaintenanceRound {
  readonly since: number;
  readonly until: number;
  readonly requestedAt: number;
}

/** A round begins when the previous one ended on the plan's own cluster, so that one success releases each host once. */
export function getMaintenanceRound(plan: Plan, ownRuns: readonly Run[], requestedAt: number): MaintenanceRound {
  const until = plan.startsAt ?? requestedAt;
  const previous = ownRuns.find(
    (run) => run.state === 'succeeded' && run.strategy === plan.strategy && includesHosts(run.plan, plan),
  );
  return { since: Math.max(until - MAX_ROUND_MS, previous?.startedAt ?? 0), until, requestedAt };
}

function includesHosts(earlier: Plan, plan: Plan): boolean {
  return listHosts(plan).every((host) => listHosts(earlier).includes(host));
}

function listHosts({ operation }: Plan): readonly string[] {
  if (operation === undefined || !('hosts' in operation.details)) return [];
  return operation.details.hosts.map(({ member }) => member);
}

/** Lists the round's runs, the last to start first. A request that was canceled, rejected or has expired is none. */
export function listRoundRuns({ since, until }: MaintenanceRound, runs: readonly Run[]): readonly Run[] {
  const isDue = (run: Run): boolean => (run.state === 'stale' || !isEnded(run.state)) && getStartTime(run) < until;
  return runs
    .filter((run) => isHostMaintenance(run.strategy) && getStartTime(run) > since)
    .filter((run) => run.startedAt !== null || isDue(run))
    .toSorted((a, b) => getStartTime(b) - getStartTime(a));
}

/** A run that went stale ahead of its start time must not count as later than the run that replaced it. */
function getStartTime({ startedAt, endedAt, plan, createdAt }: Run): number {
  return startedAt ?? endedAt ?? plan.startsAt ?? createdAt;
}

/** Whether the first cluster was found to need no run in this round. `idleAt` are the times of such refusals. */
export function needsNoRun(round: MaintenanceRound, idleAt: readonly number[]): boolean {
  const since = Math.max(round.since, round.requestedAt - MAX_IDLE_AGE_MS);
  return idleAt.some((at) => at > since);
}
