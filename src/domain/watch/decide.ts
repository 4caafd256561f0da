/**
 * Decides what monitoring says after a probe: which alerts to report, whether people are mentioned, when the all-clear
 * is due, and which warnings to post.
 */
import type { MemberName } from '../common/ids.ts';
import { getFindingTraits, isAdvisory } from '../finding/finding-kinds.ts';
import type { Alert, Assessment } from './assessment.ts';
import { type WatchState, toConditionKey, listFiringAlerts, type Notice, type Condition } from './watch-state.ts';
import { advanceNotices, fireNotice, isFlappingNow } from './notice-lifecycle.ts';
import { summarizeImpact } from '../problems/instances.ts';
import { selectOwnedAlerts, doesOwnDamage, selectOwnedInstances } from './ownership.ts';
import { listProblemTitles, type OpenProblem, type ProblemRecord } from '../problems/record.ts';
import { toProblemKey } from '../observation/known-problems.ts';
import type { InstanceImpact } from '../message-params/impact.ts';
import type { UncheckedSource } from '../diagnosis/types.ts';
import { listAccepted } from '../problems/acceptance.ts';
import type { SharedOutage } from './shared-outage.ts';

/** How long upgraded members may wait for the others during a rolling refresh before the refresh counts as stuck. */
export const REFRESH_GRACE_MS = 10 * 60_000;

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
      /** The problems that are reported now. */
      readonly problems: readonly OpenProblem[];
      readonly isFlapping: boolean;
      /** The time of the last healthy probe, if this is the first problem since. It began between then and `badSince`. */
      readonly lastGood: number | null;
      readonly badSince: number;
      readonly stuck: StuckRefresh | null;
      readonly anyServes: boolean;
      /** Set if the alert also stands for other clusters. */
      readonly shared?: SharedOutage;
    }
  | { readonly kind: 'warning'; readonly warnings: readonly Alert[]; readonly since: number }
  /** These members work again and the alerts with these titles have ended, while other alerts are still firing. */
  | {
      readonly kind: 'back';
      readonly members: readonly string[];
      readonly titles: readonly string[];
      readonly goodSince: number;
    }
  /** The incident's alerts have ended, but these instances are still not running. */
  | { readonly kind: 'mitigated'; readonly impact: InstanceImpact; readonly goodSince: number }
  | {
      /** All of the incident's problems have ended. */
      readonly kind: 'over';
      /** Null if monitoring itself had reported no problem. */
      readonly badSince: number | null;
      readonly goodSince: number;
      /** The titles of the cluster's other open problems. */
      readonly remaining: readonly string[];
      /** The names of the incident's problems that were accepted instead of repaired. */
      readonly accepted: readonly string[];
      readonly unchecked: readonly UncheckedSource[];
    };

export interface WatchConditions {
  readonly isMuted: boolean;
  /** A run is executing or paused. */
  readonly awaitsRun: boolean;
  /** The open incident must stay open, because a run is executing, or a paused run or a shared outage belongs to it. */
  readonly holdsIncident: boolean;
  /** The cluster's unresolved incident. */
  readonly incident: { readonly id: string; readonly openedAt: number; readonly isMitigated: boolean } | null;
  /** When the incident before it was resolved. Instances that were down by then belong to that one. */
  readonly lastResolvedAt: number | null;
}

export interface WatchDecision {
  readonly state: WatchState;
  readonly notifications: readonly WatchNotification[];
  /** Whether to probe again soon, to confirm something that was observed for the first time. */
  readonly again: boolean;
}

/** One monitoring probe, with everything that decides what to say about it. */
interface Pass extends WatchConditions {
  readonly before: WatchState;
  readonly assessment: Assessment;
  readonly record: ProblemRecord;
  /** The record's open problems, by key. */
  readonly problems: ReadonlyMap<string, OpenProblem>;
  /** The pending notices that this probe shows, and those of them that an earlier one has shown too. */
  readonly pending: readonly Notice[];
  readonly confirmed: ReadonlySet<Notice>;
}

/** `record` has been advanced by the assessed probe, or by a newer one. */
export function decideNotifications(
  before: WatchState,
  record: ProblemRecord,
  observed: Assessment,
  conditions: WatchConditions,
): WatchDecision {
  const assessment = isInGracePeriod(before, observed) ? { ...observed, out: [], outages: [] } : observed;
  const problems = new Map(record.problems.map((one) => [toProblemKey(one), one]));
  const present = listConditions(assessment, observed).filter(
    (one) => one.level === 'offer' || problems.has(toProblemKey(one)),
  );
  const notices = advanceNotices(before.notices, {
    at: assessment.at,
    present,
    problems,
    seesOffers: assessment.complete && assessment.anyServes && !conditions.awaitsRun,
    isAttended: conditions.incident?.isMitigated === false,
  });
  const shown = new Set(present.map(toConditionKey));
  const earlier = new Map(before.notices.map((one) => [toConditionKey(one), one]));
  const pending = notices.filter((one) => one.state === 'pending' && shown.has(toConditionKey(one)));
  const confirmed = new Set(pending.filter((one) => isConfirmed(one, earlier.get(toConditionKey(one)))));
  const wasTransient = notices.some(
    (one) => one.level === 'alert' && one.state === 'resolved' && earlier.get(toConditionKey(one))?.state === 'pending',
  );
  const state = {
    ...before,
    notices,
    aheadSince: getRefreshStart(before, observed),
    flaps: before.flaps + Number(wasTransient),
  };
  const pass = { ...conditions, before, assessment, record, problems, pending, confirmed };
  return withWarnings(withAllClear(reportAlerts(state, pass), pass), pass);
}

function listConditions({ out, outages, warnings }: Assessment, observed: Assessment): readonly Condition[] {
  return [
    ...out.flatMap(({ conditions }) => conditions),
    ...outages.map((member) => ({ kind: 'outage', member, subject: null, level: 'alert' }) as const),
    ...warnings.flatMap((warning) => (isSymptom(warning, observed) ? [] : warning.conditions)),
  ];
}

/** A flapping alert needs no second probe, which may never see it. */
function isConfirmed(notice: Notice, earlier: Notice | undefined): boolean {
  if (notice.level === 'alert' && isFlappingNow(notice)) return true;
  return earlier?.state === 'pending' || (earlier?.state === 'firing' && earlier.isFlapping);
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
function reportAlerts(state: WatchState, pass: Pass): WatchDecision {
  const { assessment, confirmed, problems } = pass;
  const { out, at } = assessment;
  const pending = pass.pending.filter(({ level }) => level === 'alert');
  const stuck = findStuckRefresh(state, assessment);
  const isDue = stuck !== null || pending.some((one) => confirmed.has(one));
  if (pending.length === 0 || !isDue || pass.isMuted) {
    const isClearing = listFiringAlerts(state).some((one) => one.clearedAt === at && !one.isFlapping);
    return { state, notifications: [], again: isClearing || (pending.length > 0 && !isDue) };
  }
  const fresh = selectDescribing(out, pending);
  const reported = fresh.length > 0 ? fresh : out.slice(0, 1);
  const badSince = pending.reduce((first, { since }) => Math.min(first, since), at - (stuck?.forMs ?? 0));
  const news = pending.filter((one) => isNews(one, pass));
  const titles = new Map(
    news
      .filter(({ member }) => member === null || !assessment.outages.includes(member))
      .map((one) => [one, problems.get(toProblemKey(one))?.title]),
  );
  const notification: WatchNotification = {
    kind: 'trouble',
    alerts: pass.awaitsRun ? reported : withSteps(reported, assessment),
    isNew: news.length > 0,
    problems: pending.flatMap((one) => problems.get(toProblemKey(one)) ?? []),
    isFlapping: news.some(isFlappingNow),
    lastGood: state.badSince === null ? state.lastGood : null,
    badSince,
    stuck,
    anyServes: assessment.anyServes,
  };
  return {
    state: { ...fire(state, pending, titles), badSince: state.badSince ?? badSince },
    notifications: [notification],
    again: false,
  };
}

/** An outage is news once. Its symptoms are not, unless they do damage of their own. */
function isNews(notice: Notice, { before, assessment: { outages }, problems }: Pass): boolean {
  if (wasReportedLost(notice, before)) return false;
  if (notice.kind === 'outage' || doesOwnDamage(notice)) return true;
  const members = notice.member === null ? (problems.get(toProblemKey(notice))?.shownBy ?? []) : [notice.member];
  return members.length === 0 || members.some((member) => !outages.includes(member));
}

/** People who were told that a host is unreachable and the quorum is lost already know that the host is missing. */
function wasReportedLost({ kind, member }: Notice, before: WatchState): boolean {
  if (kind !== 'outage' && kind !== 'member-unreachable') return false;
  const firing = listFiringAlerts(before);
  return (
    firing.some((one) => one.kind === 'quorum-lost') &&
    firing.some((one) => one.kind === 'member-unreachable' && one.member === member && one.clearedAt === null)
  );
}

function fire(
  state: WatchState,
  notices: readonly Notice[],
  titles?: ReadonlyMap<Notice, string | undefined>,
): WatchState {
  const due = new Set(notices);
  return { ...state, notices: state.notices.map((one) => (due.has(one) ? fireNotice(one, titles?.get(one)) : one)) };
}

/** An outage is described by every alert about its member. */
function selectDescribing(alerts: readonly Alert[], notices: readonly Notice[]): readonly Alert[] {
  const keys = new Set(notices.map(toConditionKey));
  const down = new Set(notices.flatMap(({ kind, member }) => (kind === 'outage' ? [member] : [])));
  return alerts.filter(({ conditions }) =>
    conditions.some((one) => keys.has(toConditionKey(one)) || down.has(one.member)),
  );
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

function withAllClear(decision: WatchDecision, pass: Pass): WatchDecision {
  const { record, incident, isMuted, holdsIncident, lastResolvedAt } = pass;
  const { at, out, rolling, complete, unchecked } = pass.assessment;
  const { badSince, goodSince, lastGood } = decision.state;
  const owned = selectOwnedAlerts(record, decision.state, incident?.id ?? null);
  const isGood = out.length === 0 && rolling === null && complete;
  const state = { ...decision.state, lastGood: isGood ? at : lastGood, goodSince: null };
  const isDue = badSince !== null || incident?.isMitigated === true;
  const isOngoing = owned.problems.length > 0 || rolling !== null || owned.notices.some(({ isFlapping }) => isFlapping);
  if (!isDue || isOngoing || holdsIncident)
    return { ...decision, state, notifications: [...listReturns(state, pass), ...decision.notifications] };
  if (goodSince === null) return { ...decision, state: { ...state, goodSince: at }, again: true };
  const waiting = { ...decision, state: { ...state, goodSince } };
  if (isMuted || owned.notices.length > 0) return waiting;

  const instances = incident === null ? [] : selectOwnedInstances(record, incident.openedAt, lastResolvedAt);
  if (instances.length > 0) {
    if (badSince === null || instances.some(({ condition }) => condition === 'changing')) return waiting;
    const mitigated = { kind: 'mitigated', impact: summarizeImpact({ instances, unlisted: [] }), goodSince } as const;
    return { ...decision, state: { ...state, badSince: null }, notifications: [...decision.notifications, mitigated] };
  }
  const accepted = listAccepted(record.problems).flatMap((one) =>
    one.wasAlert && one.at >= (incident?.openedAt ?? 0) ? one.name : [],
  );
  const over = {
    kind: 'over',
    badSince,
    goodSince,
    accepted,
    remaining: listProblemTitles(record),
    unchecked,
  } as const;
  return { ...decision, state: { ...state, badSince: null }, notifications: [...decision.notifications, over] };
}

/** A run reports the return of the members that it repairs. */
function listReturns(state: WatchState, pass: Pass): readonly WatchNotification[] {
  const { before, assessment, isMuted } = pass;
  if (isMuted || listFiringAlerts(state).length === 0) return [];
  const out = state.notices.filter((one) => one.kind === 'outage' && one.state !== 'resolved');
  const away = [...out.map(({ member }) => member), ...assessment.underRepair];
  const back = listFiringAlerts(before).filter(({ kind, member }) => kind === 'outage' && !away.includes(member));
  const ended = listEndedAlerts(state, pass);
  if (back.length + ended.length === 0) return [];
  return [
    {
      kind: 'back',
      members: back.flatMap(({ member }) => member ?? []),
      titles: [...new Set(ended.flatMap(({ title }) => title ?? []))],
      goodSince: [...back, ...ended].reduce((latest, { clearedAt }) => Math.max(latest, clearedAt ?? assessment.at), 0),
    },
  ];
}

/** One title can stand for several problems, all of which must have ended. */
function listEndedAlerts(state: WatchState, { before, problems, awaitsRun }: Pass): readonly Notice[] {
  if (awaitsRun) return [];
  const titled = listFiringAlerts(before).filter(({ title }) => title !== undefined);
  const ongoing = [
    ...listFiringAlerts(state),
    ...titled.filter((one) => problems.get(toProblemKey(one))?.isAlert === true),
    ...titled.filter((one) => problems.get(toProblemKey(one))?.accepted !== undefined),
  ];
  const titles = new Set(ongoing.map(({ title }) => title));
  return titled.filter(({ title }) => !titles.has(title));
}

function withWarnings(
  decision: WatchDecision,
  { before, assessment, pending, confirmed, isMuted }: Pass,
): WatchDecision {
  if (isMuted) return decision;
  const unreported = pending.filter(({ level }) => level !== 'alert');
  const due = unreported.filter((one) => confirmed.has(one) && !awaitsHeartbeat(one, assessment));
  // An alert describes its whole finding, including the parts that are only warnings.
  const told = decision.notifications.flatMap((one) => (one.kind === 'trouble' ? one.alerts : []));
  const news = due.filter((one) => !isKnownNote(one, before));
  const warnings = selectDescribing(assessment.warnings, news).filter(
    ({ finding }) => !told.some((one) => one.finding === finding),
  );
  const since = due.reduce((latest, one) => Math.max(latest, one.since), 0);
  return {
    state: fire(decision.state, due),
    notifications: [
      ...decision.notifications,
      ...(warnings.length === 0 ? [] : [{ kind: 'warning', warnings, since } as const]),
    ],
    again: decision.again || due.length < unreported.length,
  };
}

/** LXD's default offline threshold and one more heartbeat. */
const HEARTBEAT_WAIT_MS = 30_000;

/** Whether the cluster has yet to show if an unreachable host is down, or has only lost SSH. */
function awaitsHeartbeat({ kind, member, since }: Notice, { warnings, at }: Assessment): boolean {
  if (kind !== 'member-unreachable' || member === null || Math.abs(at - since) >= HEARTBEAT_WAIT_MS) return false;
  return warnings.some(
    ({ finding }) =>
      finding.kind === kind &&
      finding.says.heard.some((one) => one.member === member) &&
      finding.says.alive?.includes(member) !== true,
  );
}

/** A note is no news if it was posted for another member, or as a warning. */
function isKnownNote({ level, kind, subject }: Notice, { notices }: WatchState): boolean {
  return (
    level === 'note' && notices.some((one) => one.state === 'firing' && one.kind === kind && one.subject === subject)
  );
}

/** Whether a warning only describes an outage or a refresh that is in progress. */
function isSymptom({ kind, members }: Alert, { outages, rolling }: Assessment): boolean {
  const isExpected = getFindingTraits(kind).rolling === true;
  if (isExpected && rolling !== null) return true;
  return (isExpected || !isAdvisory(kind)) && members.length > 0 && members.every((one) => outages.includes(one));
}
