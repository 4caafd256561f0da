/**
 * Decides what monitoring says after a probe. It changes no problem: whether one exists is in the record, and whether an
 * incident is over is `judgeIncident`'s answer.
 *
 * Each condition has a notice, which `notice-lifecycle.ts` advances:
 *
 * | From     | When                                                    | To       | Notification                       |
 * |----------|---------------------------------------------------------|----------|------------------------------------|
 * | none     | A probe shows it, and no run has announced it           | pending  |                                    |
 * | pending  | The next probe shows it too, or another alert is due    | firing   | `trouble` or `warning`             |
 * | pending  | The record says that it has ended                       | resolved |                                    |
 * | firing   | Two probes show that it is worse                        | firing   | `trouble` or `warning`             |
 * | firing   | It has ended for two probes                             | resolved | `back`, while other alerts fire    |
 * | firing   | It has ended and returned unseen by monitoring          | pending  |                                    |
 * | resolved | It appears for the fourth time within its window        | flapping | `trouble` or `warning`, once       |
 * | flapping | It has stayed for the hold time                         | firing   | `trouble` or `warning`             |
 * | flapping | It returns after an hour, in an acknowledged outage     | flapping | `trouble`                          |
 * | flapping | It has stayed away for the hold time                    | resolved |                                    |
 * | any      | Its problem is accepted                                 | none     |                                    |
 * | any      | Its problem is out of sight                             | the same |                                    |
 *
 * The incident follows once none of its notices fires, and two probes have had the same verdict:
 *
 * | Verdict   | Notification |
 * |-----------|--------------|
 * | mitigated | `mitigated`  |
 * | resolved  | `over`       |
 *
 * A mute holds every notification back, and an executing run those of the incident. `trouble` mentions people unless it
 * only describes an outage that they know of.
 */
import type { MemberName } from '../common/ids.ts';
import type { UncheckedSource } from '../diagnosis/types.ts';
import { getFindingTraits, isAdvisory } from '../finding/finding-kinds.ts';
import {
  judgeIncident,
  warrantsIncident,
  type IncidentVerdict,
  type TrackedIncident,
} from '../incident/incident-record.ts';
import type { InstanceImpact } from '../cluster/impact.ts';
import { toProblemKey } from '../observation/known-problems.ts';
import { listAccepted } from '../problems/acceptance.ts';
import { summarizeImpact } from '../problems/instances.ts';
import { listProblemTitles, type OpenProblem, type ProblemRecord } from '../problems/record.ts';
import { doesOwnDamage } from '../problems/sightings.ts';
import { listAlertConditions, type Alert, type Assessment } from './assessment.ts';
import { advanceNotices, fireNotice, isFlappingNow } from './notice-lifecycle.ts';
import type { SharedOutage } from './shared-outage.ts';
import { listFiringAlerts, toConditionKey, type Condition, type Notice, type WatchState } from './watch-state.ts';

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
      /** The problems that are news, and the other alerts of their members. */
      readonly problems: readonly OpenProblem[];
      readonly isFlapping: boolean;
      /** All that is news is that reported problems have become worse. */
      readonly isWorse: boolean;
      /** The time of the last healthy probe, if this is the first problem since. It began between then and `badSince`. */
      readonly lastGood: number | null;
      readonly badSince: number;
      readonly stuck: StuckRefresh | null;
      readonly anyServes: boolean;
      /** Set if other clusters became unreachable together with this one. */
      readonly shared?: SharedOutage | undefined;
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

type AllClear = Extract<WatchNotification, { readonly kind: 'over' }>;

export interface WatchConditions {
  readonly isMuted: boolean;
  /** A run is executing or paused. */
  readonly awaitsRun: boolean;
  /** The open incident must stay open, because a run is executing, or a paused run belongs to it. */
  readonly holdsIncident: boolean;
  /** The cluster's unresolved incident. */
  readonly incident: Pick<TrackedIncident, 'state' | 'severity' | 'owned'> | null;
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
  /** The unreported notices that this probe shows, and those of them that an earlier one has shown too. */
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
    isAttended: conditions.incident !== null && conditions.incident.state !== 'mitigated',
    isAcknowledgedOutage: conditions.incident?.state === 'acknowledged' && conditions.incident.severity !== 'minor',
  });
  const shown = new Set(present.map(toConditionKey));
  const earlier = new Map(before.notices.map((one) => [toConditionKey(one), one]));
  const pending = notices.filter(
    (one) => (one.state === 'pending' || one.worse !== undefined) && shown.has(toConditionKey(one)),
  );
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

function listConditions(assessment: Assessment, observed: Assessment): readonly Condition[] {
  const warnings = assessment.warnings.filter((warning) => !isSymptom(warning, observed));
  return [...listAlertConditions(assessment), ...warnings.flatMap(({ conditions }) => conditions)];
}

/** Returns since when there has been something to report. */
function getStart({ worse, since }: Notice): number {
  return worse?.since ?? since;
}

/** A flapping alert needs no second probe, which may never see it. */
function isConfirmed(notice: Notice, earlier: Notice | undefined): boolean {
  if (notice.worse !== undefined) return earlier?.worse !== undefined;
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
  const badSince = pending.reduce((first, notice) => Math.min(first, getStart(notice)), at - (stuck?.forMs ?? 0));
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
    problems: selectProblems(pass.record, news),
    isFlapping: news.some(isFlappingNow),
    isWorse: news.length > 0 && news.every(({ worse }) => worse !== undefined),
    lastGood: state.badSince === null ? state.lastGood : null,
    badSince,
    stuck,
    anyServes: assessment.anyServes,
  };
  return {
    state: { ...fire(state, pending, at, titles), badSince: state.badSince ?? badSince },
    notifications: [notification],
    again: false,
  };
}

function selectProblems({ problems }: ProblemRecord, news: readonly Notice[]): readonly OpenProblem[] {
  const keys = new Set(news.map(toProblemKey));
  const members = new Set(news.map(({ member }) => member));
  return problems.filter(
    (problem) =>
      keys.has(toProblemKey(problem)) || (problem.isAlert && problem.member !== null && members.has(problem.member)),
  );
}

/** An outage is news once. Its symptoms are not, unless they do damage of their own. */
function isNews(notice: Notice, { before, assessment: { outages }, problems }: Pass): boolean {
  if (notice.worse !== undefined) return true;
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
  at: number,
  titles?: ReadonlyMap<Notice, string | undefined>,
): WatchState {
  const due = new Set(notices);
  return {
    ...state,
    notices: state.notices.map((one) => (due.has(one) ? fireNotice(one, at, titles?.get(one)) : one)),
  };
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

/** Without an incident, as while Lockstep cannot write, all of the cluster's alerts count. */
function judge({ incident, record }: Pass): IncidentVerdict {
  if (incident !== null) return judgeIncident(incident.owned, record);
  return { state: record.problems.some(warrantsIncident) ? 'open' : 'resolved', down: [] };
}

/** Whether there is something whose end people have yet to hear of. */
function awaitsAllClear({ badSince }: WatchState, { incident }: Pass): boolean {
  if (badSince !== null) return true;
  if (incident === null || incident.owned.isLeftToUsers) return false;
  return incident.state === 'mitigated' || incident.owned.problems.length > 0;
}

function withAllClear(decision: WatchDecision, pass: Pass): WatchDecision {
  const { incident, isMuted, holdsIncident } = pass;
  const { at, out, rolling, complete } = pass.assessment;
  const { badSince, goodSince, lastGood } = decision.state;
  const isGood = out.length === 0 && rolling === null && complete;
  const state = { ...decision.state, lastGood: isGood ? at : lastGood, goodSince: null };
  const verdict = judge(pass);
  const owned = incident && new Set(incident.owned.problems.map(toProblemKey));
  const firing = listFiringAlerts(state).filter((notice) => owned?.has(toProblemKey(notice)) ?? true);
  const isOngoing = verdict.state === 'open' || rolling !== null || firing.some(({ isFlapping }) => isFlapping);
  if (!awaitsAllClear(state, pass) || isOngoing || holdsIncident || decision.notifications.length > 0)
    return { ...decision, state, notifications: [...listReturns(state, pass), ...decision.notifications] };
  if (goodSince === null) return { ...decision, state: { ...state, goodSince: at }, again: true };

  const isTold = verdict.state === 'mitigated' && incident?.state === 'mitigated' && badSince === null;
  if (isMuted || firing.length > 0 || isTold) return { ...decision, state: { ...state, goodSince } };
  const impact = summarizeImpact({ instances: verdict.down, unlisted: [] });
  const notification: WatchNotification =
    verdict.state === 'mitigated'
      ? { kind: 'mitigated', impact, goodSince }
      : { kind: 'over', badSince, goodSince, ...describeRest(pass) };
  return { ...decision, state: { ...state, badSince: null }, notifications: [notification] };
}

function describeRest({ incident, record, assessment }: Pass): Pick<AllClear, 'accepted' | 'remaining' | 'unchecked'> {
  const unrepaired = incident?.owned.problems.filter(({ end }) => end?.reason === 'accepted');
  const keys = new Set(unrepaired?.map(toProblemKey));
  const accepted = listAccepted(record.problems.filter((problem) => keys.has(toProblemKey(problem))));
  return {
    accepted: accepted.map(({ name }) => name),
    remaining: listProblemTitles(record),
    unchecked: assessment.unchecked,
  };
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
  const since = due.reduce((latest, one) => Math.max(latest, getStart(one)), 0);
  return {
    state: fire(decision.state, due, assessment.at),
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
