/**
 * Decides what monitoring says after a probe: which alerts to report, whether people are mentioned, when the all-clear
 * is due, and which warnings to post.
 */
import type { MemberName } from '../common/ids.ts';
import { getFindingTraits } from '../finding/finding-kinds.ts';
import { DAY_MS } from '../time/units.ts';
import { advanceAlerts, fireAlert, isFlappingNow, isUrgent } from './alert-lifecycle.ts';
import { type Alert, type Assessment, isAdvisory } from './assessment.ts';
import { type AlertRecord, listKeyMembers, toOutageCondition, type WatchState } from './watch-state.ts';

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
      /** False if they only describe outages that were already reported, so that nobody is mentioned. */
      readonly isNew: boolean;
      readonly isFlapping: boolean;
      /** The time of the last healthy probe, if this is the first problem since. It began between then and `badSince`. */
      readonly lastGood: number | null;
      readonly badSince: number;
      readonly stuck: StuckRefresh | null;
      readonly anyServes: boolean;
    }
  | { readonly kind: 'warning'; readonly warnings: readonly Alert[] }
  /** These members work again, while other alerts are still firing. */
  | { readonly kind: 'back'; readonly members: readonly string[]; readonly goodSince: number }
  /** No alert is left. `badSince` is null if monitoring itself had reported no problem. */
  | { readonly kind: 'over'; readonly badSince: number | null; readonly goodSince: number };

export interface WatchConditions {
  readonly isMuted: boolean;
  /** A run is executing or paused. */
  readonly awaitsRun: boolean;
  /** A run is executing, or a paused one belongs to the open incident, which therefore stays open. */
  readonly holdsIncident: boolean;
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
  observed: Assessment,
  conditions: WatchConditions,
): WatchDecision {
  const aheadSince = getRefreshStart(before, observed);
  const assessment = isInGracePeriod(before, observed) ? { ...observed, out: [], outages: [] } : observed;
  const reported = reportAlerts({ ...before, aheadSince }, assessment, conditions);
  return withWarnings(withAllClear(reported, before, assessment, conditions), observed, conditions);
}

/** Whether a rolling refresh explains all alerts, and may still finish by itself. */
export function isInGracePeriod(before: WatchState, assessment: Assessment): boolean {
  return assessment.rolling !== null && assessment.at - (getRefreshStart(before, assessment) ?? 0) < REFRESH_GRACE_MS;
}

/**
 * Returns when the current rolling refresh was first observed, or null if there is none. An incomplete probe does not
 * end a refresh that may still be in progress.
 */
function getRefreshStart({ aheadSince }: WatchState, { rolling, complete, at }: Assessment): number | null {
  if (rolling !== null) return Math.min(aheadSince ?? at, at);
  return complete ? null : aheadSince;
}

/** Once one pending alert is confirmed by a second probe, the others are reported with it. */
function reportAlerts(before: WatchState, assessment: Assessment, conditions: WatchConditions): WatchDecision {
  const { out, outages, at } = assessment;
  const present = [...out.flatMap((alert) => alert.conditions), ...outages.map(toOutageCondition)];
  const alerts = advanceAlerts(before.alerts, present, assessment);
  const wasIn = (state: AlertRecord['state'], { key }: AlertRecord): boolean =>
    before.alerts.some((one) => one.key === key && one.state === state);
  const pending = alerts.filter(({ key, state }) => state === 'pending' && present.some((one) => one.key === key));
  const flaps = before.flaps + Number(alerts.some((one) => one.state === 'resolved' && wasIn('pending', one)));
  const stuck = findStuckRefresh(before, assessment);
  const isConfirmed =
    stuck !== null || pending.some((one) => wasIn('pending', one) || wasIn('firing', one) || isFlappingNow(one));
  if (pending.length === 0 || !isConfirmed || conditions.isMuted) {
    const isClearing = alerts.some((one) => one.state === 'firing' && one.clearedAt === at && !one.isFlapping);
    const again = isClearing || (pending.length > 0 && !isConfirmed);
    return { state: { ...before, alerts, flaps }, notifications: [], again };
  }
  const fresh = out.filter((alert) => pending.some((one) => describes(alert, one)));
  const badSince = Math.min(at - (stuck?.forMs ?? 0), ...pending.map(({ since }) => since));
  // An outage is news once. Its symptoms are not, unless they do damage of their own.
  const news = pending.filter(
    (one) => one.kind === null || isUrgent(one) || !outages.some((name) => name === one.member),
  );
  const reported = fresh.length > 0 ? fresh : out.slice(0, 1);
  const notification: WatchNotification = {
    kind: 'trouble',
    alerts: conditions.awaitsRun ? reported : withSteps(reported, assessment),
    isNew: news.length > 0,
    isFlapping: news.some(isFlappingNow),
    lastGood: before.badSince === null ? before.lastGood : null,
    badSince,
    stuck,
    anyServes: assessment.anyServes,
  };
  const fired = alerts.map((one) => (pending.includes(one) ? fireAlert(one) : one));
  const state = { ...before, alerts: fired, flaps, badSince: before.badSince ?? badSince };
  return { state, notifications: [notification], again: false };
}

function describes({ conditions }: Alert, { key, kind, member }: AlertRecord): boolean {
  return conditions.some((one) => one.key === key || (kind === null && one.member === member));
}

/** A single step is already the next step of every alert. */
function withSteps(alerts: readonly Alert[], { remediation }: Assessment): readonly Alert[] {
  const steps = remediation.filter(({ isOptional }) => !isOptional);
  return alerts.map((alert, index) => (index === 0 && steps.length > 1 ? { ...alert, steps } : alert));
}

function findStuckRefresh({ aheadSince }: WatchState, { rolling, at }: Assessment): StuckRefresh | null {
  if (rolling === null || aheadSince === null || rolling.waiting.length === 0) return null;
  return { ...rolling, forMs: at - aheadSince };
}

function withAllClear(
  decision: WatchDecision,
  before: WatchState,
  { at, out, rolling, complete, underRepair }: Assessment,
  { isMuted, holdsIncident, isMitigated }: WatchConditions,
): WatchDecision {
  const { alerts, badSince, goodSince, lastGood } = decision.state;
  const firing = alerts.filter(({ state }) => state === 'firing');
  const isQuiet = out.length === 0 && rolling === null;
  const state = { ...decision.state, lastGood: isQuiet && complete ? at : lastGood, goodSince: null };
  const isDue = badSince !== null || (isMitigated && complete);
  if (!isDue || !isQuiet || holdsIncident || firing.some((one) => one.clearedAt === null || one.isFlapping)) {
    // A run reports the return of the members that it repairs.
    const others = before.alerts.filter(({ member }) => member === null || !underRepair.includes(member));
    const back = isMuted || firing.length === 0 ? [] : listReturns(others, alerts);
    return { ...decision, state, notifications: [...back, ...decision.notifications] };
  }
  if (goodSince === null) return { ...decision, state: { ...state, goodSince: at }, again: true };
  if (isMuted || firing.length > 0) return { ...decision, state: { ...state, goodSince } };
  return { state: { ...state, badSince: null }, notifications: [{ kind: 'over', badSince, goodSince }], again: false };
}

function listReturns(before: readonly AlertRecord[], after: readonly AlertRecord[]): readonly WatchNotification[] {
  const back = before.filter(
    ({ key, kind, state }) =>
      kind === null && state === 'firing' && !after.some((one) => one.key === key && one.state !== 'resolved'),
  );
  const goodSince = Math.max(...back.map(({ clearedAt, since }) => clearedAt ?? since));
  return back.length === 0 ? [] : [{ kind: 'back', members: back.flatMap(({ member }) => member ?? []), goodSince }];
}

function withWarnings(
  { state, notifications, again }: WatchDecision,
  assessment: Assessment,
  { isMuted }: WatchConditions,
): WatchDecision {
  const warned = updateWarned(state.warned, assessment);
  const fresh = assessment.warnings.filter((one) => !(one.key in warned) && !isSymptom(one, assessment));
  const due = isMuted ? [] : fresh.filter(({ key }) => state.unconfirmedWarnings.includes(key));
  const unconfirmed = fresh.filter((warning) => !due.includes(warning)).map(({ key }) => key);
  const isFirst = unconfirmed.some((key) => !state.unconfirmedWarnings.includes(key));
  return {
    state: {
      ...state,
      unconfirmedWarnings: unconfirmed,
      warned: { ...warned, ...Object.fromEntries(due.map(({ key }) => [key, null])) },
    },
    notifications: due.length === 0 ? notifications : [...notifications, { kind: 'warning', warnings: due }],
    again: again || (isFirst && !isMuted),
  };
}

/** Whether a warning only describes an outage or a refresh that is in progress. */
function isSymptom({ kind, members }: Alert, { outages, rolling }: Assessment): boolean {
  const isExpected = getFindingTraits(kind).rolling === true;
  if (isExpected && rolling !== null) return true;
  return (isExpected || !isAdvisory(kind)) && members.length > 0 && members.every((one) => outages.includes(one));
}

/** A cleared warning is remembered for a day, so that one that comes and goes is reported only once. */
function updateWarned(
  warned: WatchState['warned'],
  { at, warnings, notWorking, anyServes }: Assessment,
): WatchState['warned'] {
  return Object.fromEntries(
    Object.entries(warned).flatMap(([key, since]): [string, number | null][] => {
      if (since !== null && at - since >= WARNING_DEDUP_MS) return [];
      if (warnings.some((one) => one.key === key)) return [[key, null]];
      const isOutOfSight = !anyServes || listKeyMembers(key).some((member) => notWorking.includes(member));
      return [[key, isOutOfSight ? since : Math.min(since ?? at, at)]];
    }),
  );
}

/** What a run has shown to work again, and when (epoch ms). */
export interface Repair {
  readonly at: number;
  readonly members: readonly string[];
  /** The run has repaired the cluster as a whole. Otherwise it has only ended the outages of `members`. */
  readonly isRecovery: boolean;
}

/** Users believe that a repaired problem is gone, so it is reported again even if monitoring never saw it clear. */
export function rearmAlerts(state: WatchState, { at, members, isRecovery }: Repair): WatchState {
  const earlier = state.alerts.filter((one) => one.state === 'firing' && one.since < at && !one.isFlapping);
  const isRepaired = ({ member }: AlertRecord): boolean =>
    member === null
      ? isRecovery
      : members.includes(member) && (isRecovery || earlier.some((one) => one.kind === null && one.member === member));
  const repaired = earlier.filter(isRepaired);
  if (repaired.length === 0) return state;
  const alerts = state.alerts.map((one) =>
    repaired.includes(one) ? ({ ...one, state: 'resolved', clearedAt: at } as const) : one,
  );
  return { ...state, alerts, aheadSince: null };
}
