/**
 * Verifies that a run reached its planned final state. Every condition must be met. These functions are pure: the
 * engine probes the cluster, adds each observation to a history, and verifies again until all conditions are met, one
 * fails permanently, or the timeout expires.
 *
 * systemd's `NRestarts` is monitored for the duration of the verification, which spans at least two heartbeats, instead
 * of for a fixed minute.
 */
import type { MemberName } from '../common/ids.ts';
import type { Diagnosis } from '../diagnosis/types.ts';
import type { DaemonPhase, ClusterObservation, MemberObservation } from '../observation/observation.ts';
import type { MemberTarget } from '../plan/baseline.ts';
import { checkCluster } from './cluster.ts';
import { checkHost } from './host.ts';
import { listInstancesAtStart } from './instances.ts';
import { checkMember } from './member.ts';
import { listMisplacedInstances, trackUnsettled } from './placement.ts';
import type { VerificationInput, StartRecord, UnmetCondition, VerifyHistory } from './types.ts';
import { isLive } from '../cluster/freshness.ts';

export type { VerificationInput, StartRecord, UnmetCondition, VerifyHistory } from './types.ts';

const DEFAULT_OFFLINE_THRESHOLD_S = 20;
const MAX_HEARTBEAT_SETBACK_MS = 60_000;
const TIMEOUT_MARGIN_MS = 10_000;
/**
 * A leader that has seen a newer member sends no heartbeats while it tries to refresh itself. It first sleeps for up to
 * 30 s, and snapd then takes about as long to give up on an unreachable snap store.
 */
const SELF_REFRESH_PAUSE_MS = 65_000;

export function buildStartRecord(observation: ClusterObservation, diagnosis: Diagnosis): StartRecord {
  const misplaced = listMisplacedInstances(diagnosis);
  return {
    heartbeats: getHeartbeats(diagnosis),
    pids: perMember(observation.members, ({ facts }) => facts?.process?.pid ?? null),
    bootIds: perMember(observation.members, ({ facts }) => facts?.bootId ?? null),
    instances: listInstancesAtStart(observation),
    ...(misplaced.length > 0 && { misplaced }),
  };
}

export function createVerifyHistory(start: StartRecord): VerifyHistory {
  const heartbeats: Record<string, readonly number[]> = {};
  for (const [name, value] of Object.entries(start.heartbeats)) heartbeats[name] = value === null ? [] : [value];
  return { start, allReadyAt: null, heartbeats, heartbeatsAtReady: {}, restarts: {} };
}

export function updateVerifyHistory(
  history: VerifyHistory,
  observation: ClusterObservation,
  diagnosis: Diagnosis,
  targets: readonly MemberTarget[],
): VerifyHistory {
  const observed = getHeartbeats(diagnosis);
  const heartbeats = { ...history.heartbeats };
  const heartbeatsAtReady = { ...history.heartbeatsAtReady };
  for (const [name, value] of Object.entries(observed)) {
    const before = heartbeats[name] ?? [];
    const last = before.at(-1) ?? 0;
    if (value === null) continue;
    if (value > last) heartbeats[name] = [...before, value];
    // A quorum recovery may date a heartbeat ahead. Counting then starts again at the first real one.
    if (value < last - MAX_HEARTBEAT_SETBACK_MS) {
      heartbeats[name] = [value];
      if (history.allReadyAt !== null) heartbeatsAtReady[name] = value;
    }
  }
  const affected =
    targets.length === 0 ? diagnosis.members.map(({ member }) => member) : targets.map(({ member }) => member);
  const allReady = affected.every((name) => getPhase(diagnosis, name) === 'serving');
  const unsettled = trackUnsettled(history, observation, diagnosis);
  if (!allReady || history.allReadyAt !== null) return { ...history, heartbeats, heartbeatsAtReady, unsettled };
  return {
    ...history,
    heartbeats,
    unsettled,
    allReadyAt: observation.startedAt,
    heartbeatsAtReady: observed,
    restarts: perMember(
      observation.members,
      ({ facts }) => facts?.unit?.restartsLater ?? facts?.unit?.restarts ?? null,
    ),
  };
}

/**
 * Returns the verification timeout once all members are ready, in ms: three heartbeat intervals, the longest pause in
 * the leader's heartbeats, and a margin.
 */
export function computeVerifyTimeoutMs(observation: ClusterObservation): number {
  const configured = observation.members.map(({ facts }) => facts?.settings?.offlineThresholdS ?? null).find(isNumber);
  return ((configured ?? DEFAULT_OFFLINE_THRESHOLD_S) * 1000 * 3) / 2 + SELF_REFRESH_PAUSE_MS + TIMEOUT_MARGIN_MS;
}

export function verifyFinalState(input: VerificationInput): {
  readonly met: boolean;
  readonly unmet: readonly UnmetCondition[];
} {
  const perMemberUnmet = input.plan.baseline.targets.flatMap((target) => [
    ...checkMember(input, target),
    ...checkHost(input, target.member),
  ]);
  // A plan without targets changes only files, so only the host checks apply.
  const unmet =
    input.plan.baseline.targets.length === 0
      ? input.observation.members.flatMap(({ member }) => checkHost(input, member))
      : [...perMemberUnmet, ...checkCluster(input)];
  return { met: unmet.length === 0, unmet };
}

function getPhase({ members }: Diagnosis, name: MemberName): DaemonPhase {
  return members.find(({ member }) => member === name)?.phase ?? 'unknown';
}

function getHeartbeats({ rows }: Diagnosis): Readonly<Record<string, number | null>> {
  return isLive(rows) ? Object.fromEntries(rows.rows.map(({ name, heartbeatMs }) => [name, heartbeatMs])) : {};
}

function perMember<T>(
  members: readonly MemberObservation[],
  read: (member: MemberObservation) => T,
): Record<string, T> {
  return Object.fromEntries(members.map((member) => [member.member, read(member)]));
}

function isNumber(value: number | null): value is number {
  return value !== null;
}
