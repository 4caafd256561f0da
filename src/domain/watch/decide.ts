/**
 * Decides what monitoring says after a probe. It changes no problem: whether one exists is in the record.
 *
 * Each condition has a notice, which `notice-lifecycle.ts` advances. A pending notice is reported once a second probe
 * confirms it, by `report-alerts.ts` or `report-warnings.ts`. `all-clear.ts` reports the end. A mute holds every
 * notification back, and an executing run holds back the end of the incident.
 */
import { getFindingTraits, isAdvisory } from '../finding/finding-kinds.ts';
import { toProblemKey } from '../observation/known-problems.ts';
import type { ProblemRecord } from '../problems/record.ts';
import { withAllClear } from './all-clear.ts';
import { type Alert, type Assessment, listAlertConditions } from './assessment.ts';
import { advanceNotices, isFlappingNow } from './notice-lifecycle.ts';
import type { WatchDecision } from './notifications.ts';
import type { WatchConditions } from './pass.ts';
import { reportAlerts } from './report-alerts.ts';
import { withWarnings } from './report-warnings.ts';
import { type Condition, type Notice, toConditionKey, type WatchState } from './watch-state.ts';

/** How long upgraded members may wait for the others during a rolling refresh before the refresh counts as stuck. */
export const REFRESH_GRACE_MS = 10 * 60_000;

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
  const alerted = reportAlerts(state, pass);
  return withWarnings(withAllClear(alerted, pass), pass);
}

function listConditions(assessment: Assessment, observed: Assessment): readonly Condition[] {
  const warnings = assessment.warnings.filter((warning) => !isSymptom(warning, observed));
  return [...listAlertConditions(assessment), ...warnings.flatMap(({ conditions }) => conditions)];
}

/** Whether a second probe has shown the notice. A flapping alert needs none, because it may be gone again by then. */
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

/** Whether a warning only describes an outage or a refresh that is in progress. */
function isSymptom({ kind, members }: Alert, { outages, rolling }: Assessment): boolean {
  const isExpected = getFindingTraits(kind).rolling === true;
  if (isExpected && rolling !== null) return true;
  return (isExpected || !isAdvisory(kind)) && members.length > 0 && members.every((one) => outages.includes(one));
}
