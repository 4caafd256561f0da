/**
 * Requests the rounds of a cluster's update schedule.
 *
 * Invariant: each round gets one run, or one message that says why it has none, unless it has nothing to do. The record of
 * the rounds is written after a run and together with a message, and a run is found again by its start time.
 */
import * as z from 'zod';
import { parseJson } from '../../domain/common/json.ts';
import { SCHEDULE_PRINCIPAL } from '../../domain/common/person.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { exceptPackages } from '../../domain/plan/operations/package-names.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import {
  findNextRound,
  findScheduledFirst,
  listRequestTimes,
  type UpdateRound,
} from '../../domain/policy/update-rounds.ts';
import { listMorningsBefore } from '../../domain/time/calendar.ts';
import { HOUR_MS } from '../../domain/time/units.ts';
import { formatLeftOutReason, SCHEDULE_NAME } from '../../messages/update-schedule.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';
import { clockTime } from '../../text/time.ts';
import type { AppDeps } from '../context/deps.ts';
import { requestOperation } from '../run/operation.ts';
import { loadBlockingRun } from '../run/request-plan.ts';
import { type OwnRefusal, reportUnplanned, requestAsLockstep, type UnplannedWork } from './own-request.ts';

const ROUND_RECORD = z.object({
  /** The start of the next round, when the schedule was last read. */
  startsAt: z.number(),
  outcome: z.enum(['waiting', 'requested', 'idle', 'refused']),
});
type RoundRecord = z.infer<typeof ROUND_RECORD>;

/** A request that is late by more than this on one of its mornings waits for the next. */
const WORKING_DAY_MS = 8 * HOUR_MS;
/** On its last morning, a request waits this long for another run to end, and is then refused. */
const MAX_BLOCKED_MS = 2 * HOUR_MS;
/** A round's run is among this many of the cluster's newest. */
const RECENT_RUNS = 5;

export async function advanceSchedule(deps: AppDeps, cluster: ClusterConfig): Promise<void> {
  const { store, clock, clusters } = deps;
  const last = findRound(store, cluster);
  const round = findNextRound(clusters, cluster, clock.nowMs());
  if (round === undefined) return last && store.setMeta(META_KEYS.updateRound(cluster.name), '');
  const { startsAt } = round;
  if (last?.startsAt !== startsAt) {
    const isMissed = last?.outcome === 'waiting' && last.startsAt <= clock.nowMs() && !hasRun(store, cluster, last);
    const missed = isMissed ? { at: last.startsAt, refusal: null } : null;
    await saveRound(deps, cluster, { startsAt, outcome: 'waiting' }, missed);
  } else if (last.outcome !== 'waiting') return;

  if (clock.nowMs() < Math.min(...listRequestTimes(round))) return;
  if (hasRun(store, cluster, round)) return saveRound(deps, cluster, { startsAt, outcome: 'requested' });
  if (!isRequestDue(deps, cluster, round)) return;
  const refusal = await requestRound(deps, cluster, round);
  if (refusal === null || refusal.hasNothingToDo)
    return saveRound(deps, cluster, { startsAt, outcome: refusal === null ? 'requested' : 'idle' });
  await saveRound(deps, cluster, { startsAt, outcome: 'refused' }, { at: startsAt, refusal });
}

/** Clusters that follow one another are requested together, so that they select the same versions. */
function isRequestDue(deps: AppDeps, cluster: ClusterConfig, round: UpdateRound): boolean {
  const now = deps.clock.nowMs();
  const mornings = listMorningsBefore(round.startsAt, round.timezone);
  const lastMorning = mornings.at(-1) ?? now;
  if (isBlocked(deps, cluster) && now < lastMorning + MAX_BLOCKED_MS) return false;
  if (round.follows !== undefined)
    return round.follows.startsAt <= now || findFirstOutcome(deps, cluster, round) !== 'waiting';
  if (now >= lastMorning) return true;
  return mornings.some((at) => now >= at && now < at + WORKING_DAY_MS) && !isFollowerBlocked(deps, cluster);
}

function isBlocked(deps: AppDeps, { name }: ClusterConfig): boolean {
  return loadBlockingRun(deps, name, { type: 'update-hosts', isScheduled: true }) !== null;
}

function isFollowerBlocked(deps: AppDeps, first: ClusterConfig): boolean {
  return deps.clusters
    .filter(({ upgradeAfter, updateSchedule }) => upgradeAfter === first.name && updateSchedule !== undefined)
    .some((follower) => isBlocked(deps, follower) || isFollowerBlocked(deps, follower));
}

function findFirstOutcome(deps: AppDeps, cluster: ClusterConfig, { follows }: UpdateRound): RoundRecord['outcome'] {
  const first = findScheduledFirst(deps.clusters, cluster);
  const record = first && findRound(deps.store, first);
  return record !== undefined && record.startsAt === follows?.startsAt ? record.outcome : 'waiting';
}

/**
 * If the first cluster will not get some of the packages, as with a hold or a phased update there, the round goes ahead
 * without them. It does not if the first cluster's own round was refused, because both must then be requested again.
 */
async function requestRound(deps: AppDeps, cluster: ClusterConfig, round: UpdateRound): Promise<OwnRefusal | null> {
  const submit = (request: OperationRequest, reason: string | null): Promise<OwnRefusal | null> =>
    requestAsLockstep(deps, cluster, { actsFor: SCHEDULE_PRINCIPAL, displayName: SCHEDULE_NAME }, (ctx) =>
      requestOperation(ctx, cluster, request, { at: clockTime(round.startsAt), reason, 'dry-run': false }),
    );
  const refusal = await submit(buildRoundRequest(cluster), null);
  if (refusal === null || refusal.untested.length === 0 || findFirstOutcome(deps, cluster, round) === 'refused')
    return refusal;
  const rest = exceptPackages(buildRoundRequest(cluster), refusal.untested);
  const reason = formatLeftOutReason(cluster.upgradeAfter ?? '', refusal.untested);
  return rest !== null && (await submit(rest, reason)) === null ? null : refusal;
}

function buildRoundRequest({ updateSchedule }: ClusterConfig): OperationRequest {
  return { name: 'update-hosts', members: [], options: updateSchedule?.options ?? {} };
}

function hasRun(store: Store, { name }: ClusterConfig, { startsAt }: { readonly startsAt: number }): boolean {
  const runs = store.listRuns({ cluster: name, limit: RECENT_RUNS });
  return runs.some(({ strategy, plan }) => strategy === 'update-hosts' && plan.startsAt === startsAt);
}

function findRound(store: Store, { name }: ClusterConfig): RoundRecord | undefined {
  return ROUND_RECORD.safeParse(parseJson(store.getMeta(META_KEYS.updateRound(name)))).data;
}

async function saveRound(
  deps: AppDeps,
  cluster: ClusterConfig,
  record: RoundRecord,
  unplanned: UnplannedWork | null = null,
): Promise<void> {
  await deps.store.transaction((tx) => {
    tx.setMeta(META_KEYS.updateRound(cluster.name), JSON.stringify(record));
    if (unplanned !== null) reportUnplanned({ ...deps, tx }, cluster, buildRoundRequest(cluster), unplanned);
  });
  deps.outbox.kick();
}
