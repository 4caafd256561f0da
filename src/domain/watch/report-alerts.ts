/**
 * Decides when pending alerts are reported, and whether people are mentioned. They are not if the alerts only describe
 * an outage that they already know of.
 */
import { toProblemKey } from '../observation/known-problems.ts';
import type { OpenProblem, ProblemRecord } from '../problems/record.ts';
import { doesOwnDamage } from '../problems/sightings.ts';
import type { Assessment } from './assessment.ts';
import { isFlappingNow } from './notice-lifecycle.ts';
import type { StuckRefresh, WatchDecision, WatchNotification } from './notifications.ts';
import { fire, getStart, type Pass, selectDescribing } from './pass.ts';
import { listFiringAlerts, type Notice, type WatchState } from './watch-state.ts';

/** Once one pending alert is confirmed by a second probe, the others are reported with it. */
export function reportAlerts(state: WatchState, pass: Pass): WatchDecision {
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
    alerts: reported,
    steps: pass.awaitsRun ? [] : assessment.remediation.filter(({ isOptional }) => !isOptional),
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

/** Whether the notice warrants a mention. A symptom of a member's outage does not, unless it does damage of its own. */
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

function findStuckRefresh({ aheadSince }: WatchState, { rolling, at }: Assessment): StuckRefresh | null {
  if (rolling === null || aheadSince === null || rolling.waiting.length === 0) return null;
  return { ...rolling, forMs: at - aheadSince };
}
