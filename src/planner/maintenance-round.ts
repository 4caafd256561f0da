/** Selects the runs on the first cluster that a reboot or a host update follows. */
import { isHostMaintenance, type RunType } from '../domain/common/operation-names.ts';
import type { Plan } from '../domain/plan/plan.ts';
import { isEnded, type Run } from '../domain/run/run.ts';
import { DAY_MS } from '../domain/time/units.ts';

/** Allows two weeks between the clusters, and excludes the previous month's run. */
const MAX_ROUND_MS = 21 * DAY_MS;
/** A request selects its packages, so an older finding that the first cluster needs none says nothing about them. */
const MAX_IDLE_AGE_MS = DAY_MS;

/** The period in which the first cluster must have had its run, for a run of this type. */
export interface MaintenanceRound {
  readonly type: RunType;
  readonly since: number;
  readonly until: number;
  readonly requestedAt: number;
}

/** A request that was refused because it had nothing to do. */
export interface IdleRequest {
  readonly type: RunType;
  readonly at: number;
}

/** A round begins when the previous one ended on the plan's own cluster, so that one success releases each host once. */
export function getMaintenanceRound(plan: Plan, ownRuns: readonly Run[], requestedAt: number): MaintenanceRound {
  const until = plan.startsAt ?? requestedAt;
  const previous = ownRuns.find(
    (run) => run.state === 'succeeded' && run.strategy === plan.strategy && includesHosts(run.plan, plan),
  );
  return { type: plan.strategy, since: Math.max(until - MAX_ROUND_MS, previous?.startedAt ?? 0), until, requestedAt };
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

/** A host update reboots what is due, so it also stands for a reboot. A reboot installs nothing. */
export function doesWorkOf(round: MaintenanceRound, type: RunType): boolean {
  return round.type === 'reboot' ? isHostMaintenance(type) : type === round.type;
}

/** Whether the first cluster was found to need no run in this round. */
export function needsNoRun(round: MaintenanceRound, requests: readonly IdleRequest[]): boolean {
  const since = Math.max(round.since, round.requestedAt - MAX_IDLE_AGE_MS);
  return requests.some(({ type, at }) => at > since && doesWorkOf(round, type));
}
