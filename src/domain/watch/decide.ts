/**
 * The monitoring state machine: computes the next state and the notifications to send from the previous state and the
 * latest assessment. A problem must be confirmed by a second probe before it is reported, and is reported only once
 * until it clears. It counts as cleared only if every member responded.
 */
import type { MemberName } from '../common/ids.ts';
import { FINDING_KINDS, getFindingTraits } from '../finding/finding-kinds.ts';
import { DAY_MS } from '../time/units.ts';
import type { Assessment, Alert } from './assessment.ts';
import type { Suspicion, WatchState } from './watch-state.ts';

/** How long upgraded members may wait for the others during a rolling refresh before the refresh counts as stuck. */
export const REFRESH_GRACE_MS = 10 * 60_000;
/** A warning that recurs within this time is not reported again. */
const WARNING_DEDUP_MS = DAY_MS;

export interface StuckRefresh {
  readonly waiting: readonly MemberName[];
  readonly waitingFor: readonly MemberName[];
  readonly forMs: number;
}

export type WatchNotification =
  | {
      readonly kind: 'trouble';
      /** The new alerts, most severe first. Never empty. */
      readonly alerts: readonly Alert[];
      /** The time of the last healthy probe. The problem began between this time and `badSince`. */
      readonly lastGood: number | null;
      readonly badSince: number;
      readonly stuck: StuckRefresh | null;
      readonly anyServes: boolean;
    }
  | { readonly kind: 'warning'; readonly warnings: readonly Alert[] }
  /**
   * The cluster is healthy again, as confirmed by two probes. `badSince` is null if monitoring itself had reported no
   * problem.
   */
  | { readonly kind: 'over'; readonly badSince: number | null; readonly goodSince: number };

export interface WatchConditions {
  readonly isMuted: boolean;
  /** A run is executing or paused, so the cluster does not count as healthy yet. */
  readonly awaitsRun: boolean;
  /** Whether the cluster has an incident that is mitigated but not resolved. */
  readonly isMitigated: boolean;
}

export interface WatchDecision {
  readonly state: WatchState;
  readonly notifications: readonly WatchNotification[];
  /** Whether to probe again soon, to confirm something that was observed for the first time. */
  readonly again: boolean;
}

export function decideNotifications(
  before: WatchState,
  assessment: Assessment,
  conditions: WatchConditions,
): WatchDecision {
  const refreshSince = getRefreshStart(before, assessment);
  const isInGracePeriod =
    assessment.rolling !== null && refreshSince !== null && assessment.at - refreshSince < REFRESH_GRACE_MS;
  const updated = {
    ...before,
    aheadSince: refreshSince,
    incompleteProbes:
      assessment.complete || assessment.keepsPace === true || conditions.awaitsRun ? 0 : before.incompleteProbes + 1,
    sentAlerts: rearmUrgentAlerts(before.sentAlerts, assessment),
  };
  const alerts = isInGracePeriod ? [] : assessment.out;
  const decision =
    alerts.length > 0 ? handleAlerts(updated, assessment, conditions) : handleNoAlerts(updated, assessment, conditions);
  const isBusy = assessment.out.length > 0 || assessment.rolling !== null || decision.state.sentAlerts.length > 0;
  return withWarnings(decision, assessment, isBusy || conditions.isMuted);
}

/**
 * Returns when the current rolling refresh was first observed, or null if there is none. An incomplete probe does not
 * end a refresh that was seen in progress.
 */
function getRefreshStart(before: WatchState, { rolling, complete, at }: Assessment): number | null {
  if (rolling !== null) return before.aheadSince ?? at;
  return complete ? null : before.aheadSince;
}

const URGENT_KINDS = FINDING_KINDS.filter((kind) => getFindingTraits(kind).watch === 'urgent');

/**
 * Renames the key of an urgent alert that has cleared, so that it is sent again if it recurs. With a dead member, the
 * cluster as a whole may not count as healthy in between. The key is kept, because the all-clear is still due.
 */
function rearmUrgentAlerts(sentAlerts: readonly string[], { out }: Assessment): readonly string[] {
  const hasCleared = (key: string): boolean =>
    URGENT_KINDS.some((kind) => key.startsWith(`${kind}@`)) && !out.some((alert) => alert.key === key);
  return [...new Set(sentAlerts.map((key) => (hasCleared(key) ? `cleared:${key}` : key)))];
}

function handleAlerts(before: WatchState, assessment: Assessment, conditions: WatchConditions): WatchDecision {
  const { out } = assessment;
  const fresh = out.filter(({ key }) => !before.sentAlerts.includes(key));
  const stuck = findStuckRefresh(before, assessment);
  const badSince = before.badSince ?? (stuck === null ? assessment.at : assessment.at - stuck.forMs);
  const state = { ...before, badSince, goodSince: null };
  if (fresh.length === 0) return { state: { ...state, suspicion: null }, notifications: [], again: false };
  const isConfirmed = stuck !== null || (before.suspicion !== null && confirmsSuspicion(before.suspicion, fresh));
  if (isConfirmed && !conditions.isMuted) {
    const notified = [...new Set([...before.sentAlerts, ...out.map(({ key }) => key)])];
    // An urgent alert can recur within one outage, and an earlier date would make it a duplicate of the last one.
    const isUrgent = fresh.some(({ kind }) => URGENT_KINDS.includes(kind));
    const notification: WatchNotification = {
      kind: 'trouble',
      alerts: conditions.awaitsRun ? fresh : withSteps(fresh, assessment),
      lastGood: before.lastGood,
      badSince: isUrgent ? (before.suspicion?.at ?? badSince) : badSince,
      stuck,
      anyServes: assessment.anyServes,
    };
    return { state: { ...state, sentAlerts: notified, suspicion: null }, notifications: [notification], again: false };
  }
  return {
    state: { ...state, suspicion: updateSuspicion(before.suspicion, fresh, assessment.at) },
    notifications: [],
    again: !isConfirmed,
  };
}

/** A single step is already the next step of every alert. */
function withSteps(alerts: readonly Alert[], { remediation }: Assessment): readonly Alert[] {
  const steps = remediation.filter(({ isOptional }) => !isOptional);
  return alerts.map((alert, index) => (index === 0 && steps.length > 1 ? { ...alert, steps } : alert));
}

/**
 * Returns whether the new alerts confirm a problem that an earlier probe observed but that is not confirmed yet.
 * Symptoms can change between probes, so a shared member is enough.
 */
function confirmsSuspicion(suspicion: Suspicion, fresh: readonly Alert[]): boolean {
  return fresh.some(
    ({ key, members }) => suspicion.keys.includes(key) || members.some((member) => suspicion.members.includes(member)),
  );
}

function updateSuspicion(before: Suspicion | null, fresh: readonly Alert[], at: number): Suspicion {
  const isSameProblem = before !== null && confirmsSuspicion(before, fresh);
  return {
    at: isSameProblem ? before.at : at,
    keys: fresh.map(({ key }) => key),
    members: [...new Set(fresh.flatMap(({ members }) => members))],
  };
}

function findStuckRefresh({ aheadSince }: WatchState, { rolling, at }: Assessment): StuckRefresh | null {
  if (rolling === null || aheadSince === null || rolling.waiting.length === 0) return null;
  return { ...rolling, forMs: at - aheadSince };
}

function handleNoAlerts(
  before: WatchState,
  assessment: Assessment,
  { isMuted, awaitsRun, isMitigated }: WatchConditions,
): WatchDecision {
  const isHealthy = assessment.complete && assessment.out.length === 0 && assessment.rolling === null;
  if (!isHealthy) return { state: before, notifications: [], again: false };
  const flaps = before.flaps + (before.suspicion === null ? 0 : 1);
  const state = { ...before, suspicion: null, flaps, lastGood: assessment.at };
  if (before.sentAlerts.length === 0 && !isMitigated) {
    return { state: { ...state, badSince: null, goodSince: null }, notifications: [], again: false };
  }
  if (awaitsRun) return { state: { ...state, goodSince: null }, notifications: [], again: false };
  if (before.goodSince === null)
    return { state: { ...state, goodSince: assessment.at }, notifications: [], again: true };
  if (isMuted) return { state, notifications: [], again: false };
  const notification: WatchNotification = {
    kind: 'over',
    badSince: before.sentAlerts.length === 0 ? null : before.badSince,
    goodSince: before.goodSince,
  };
  return {
    state: { ...state, sentAlerts: [], badSince: null, goodSince: null },
    notifications: [notification],
    again: false,
  };
}

function withWarnings(
  { state, notifications, again }: WatchDecision,
  assessment: Assessment,
  isSuppressed: boolean,
): WatchDecision {
  const current = new Map(assessment.warnings.map((warning) => [warning.key, warning]));
  const warned = updateWarned(state.warned, assessment, current);
  const fresh = assessment.warnings.filter(({ key }) => !(key in warned));
  const due = isSuppressed ? [] : fresh.filter(({ key }) => state.unconfirmedWarnings.includes(key));
  const unconfirmed = fresh.filter((warning) => !due.includes(warning)).map(({ key }) => key);
  const isFirst = unconfirmed.some((key) => !state.unconfirmedWarnings.includes(key));
  return {
    state: {
      ...state,
      unconfirmedWarnings: unconfirmed,
      warned: { ...warned, ...Object.fromEntries(due.map(({ key }) => [key, null])) },
    },
    notifications: due.length === 0 ? notifications : [...notifications, { kind: 'warning', warnings: due }],
    again: again || (isFirst && !isSuppressed),
  };
}

/**
 * Updates the reported warnings. A cleared warning is remembered for a day, so that a flapping warning is reported only
 * once.
 */
function updateWarned(
  warned: WatchState['warned'],
  { complete, at }: Assessment,
  current: ReadonlyMap<string, Alert>,
): WatchState['warned'] {
  return Object.fromEntries(
    Object.entries(warned).flatMap(([key, since]): [string, number | null][] => {
      if (current.has(key)) return [[key, null]];
      if (!complete) return [[key, since]];
      return since !== null && at - since >= WARNING_DEDUP_MS ? [] : [[key, since ?? at]];
    }),
  );
}

/**
 * Resets the alert state after a verified recovery. Users then believe that the problem is fixed, so it must be
 * reported again even if it returned before monitoring saw it clear. `verifiedAt` is in epoch ms.
 */
export function resetAfterRecovery(state: WatchState, verifiedAt: number | null): WatchState {
  if (verifiedAt === null || state.badSince === null || state.badSince >= verifiedAt) return state;
  return { ...state, sentAlerts: [], suspicion: null, badSince: null, aheadSince: null, lastGood: verifiedAt };
}
