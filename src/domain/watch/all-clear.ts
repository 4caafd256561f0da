/**
 * Decides when people hear that an incident is mitigated or over, or that a part of it has ended while other alerts
 * fire. Whether it is over is `judgeIncident`'s answer.
 */
import { assertNever } from '../common/assert-never.ts';
import { type IncidentVerdict, judgeIncident, warrantsIncident } from '../incident/incident-record.ts';
import { toProblemKey } from '../observation/known-problems.ts';
import { listAccepted } from '../problems/acceptance.ts';
import { summarizeImpact } from '../problems/instances.ts';
import { listProblemTitles, listUndoneWork } from '../problems/record.ts';
import { isSymptom } from '../problems/symptoms.ts';
import type { WatchDecision, WatchNotification } from './notifications.ts';
import type { Pass } from './pass.ts';
import { listFiringAlerts, type Notice, type WatchState } from './watch-state.ts';

type AllClear = Extract<WatchNotification, { readonly kind: 'over' }>;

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

/** What a probe means for the end of the incident. */
type Ending =
  /** The incident goes on, or there is none whose end people wait for. */
  | 'ongoing'
  /** This is the first probe to show the end, and a second one has to confirm it. */
  | 'unconfirmed'
  /** The end is confirmed, but cannot be reported yet or has been already. */
  | 'held-back'
  | 'mitigated'
  | 'over';

/** The first case that applies decides. */
function classifyEnding({ state, notifications }: WatchDecision, verdict: IncidentVerdict, pass: Pass): Ending {
  const { incident, assessment } = pass;
  const owned = incident && new Set(incident.owned.problems.map(toProblemKey));
  const firing = listFiringAlerts(state).filter((notice) => owned?.has(toProblemKey(notice)) ?? true);
  if (!awaitsAllClear(state, pass)) return 'ongoing';
  if (verdict.state === 'open' || assessment.rolling !== null || pass.holdsIncident) return 'ongoing';
  // A flapping alert is expected back, and an all-clear must not follow a new alert of the same probe.
  if (firing.some(({ isFlapping }) => isFlapping) || notifications.length > 0) return 'ongoing';
  if (state.goodSince === null) return 'unconfirmed';
  if (pass.isMuted || firing.length > 0) return 'held-back';
  if (verdict.state !== 'mitigated') return 'over';
  const isAlreadyReported = incident?.state === 'mitigated' && state.badSince === null;
  return isAlreadyReported ? 'held-back' : 'mitigated';
}

export function withAllClear(decision: WatchDecision, pass: Pass): WatchDecision {
  const { at, out, rolling, complete } = pass.assessment;
  const { badSince, lastGood } = decision.state;
  const goodSince = decision.state.goodSince ?? at;
  const isGood = out.length === 0 && rolling === null && complete;
  const state = { ...decision.state, lastGood: isGood ? at : lastGood, goodSince: null };
  const report = (notification: WatchNotification): WatchDecision => ({
    ...decision,
    state: { ...state, badSince: null },
    notifications: [notification],
  });
  const verdict = judge(pass);
  const ending = classifyEnding(decision, verdict, pass);
  switch (ending) {
    case 'ongoing':
      return { ...decision, state, notifications: [...listReturns(state, pass), ...decision.notifications] };
    case 'unconfirmed':
      return { ...decision, state: { ...state, goodSince }, again: true };
    case 'held-back':
      return { ...decision, state: { ...state, goodSince } };
    case 'mitigated':
      return report({
        kind: 'mitigated',
        impact: summarizeImpact({ instances: verdict.down, unlisted: [] }),
        undone: [...new Set(listUndoneWork(pass.record).map(({ title }) => title))],
        goodSince,
      });
    case 'over':
      return report({ kind: 'over', badSince, goodSince, ...describeRest(pass) });
    default:
      return assertNever(ending);
  }
}

function describeRest({ incident, record, assessment }: Pass): Omit<AllClear, 'kind' | 'badSince' | 'goodSince'> {
  const unrepaired = incident?.owned.problems.filter(({ end }) => end?.reason === 'accepted');
  const keys = new Set(unrepaired?.map(toProblemKey));
  const accepted = listAccepted(record.problems.filter((problem) => keys.has(toProblemKey(problem))));
  return {
    accepted: accepted.map(({ name }) => name),
    remaining: listProblemTitles(record),
    evacuated: record.problems.flatMap(({ kind, severity, member }) =>
      kind === 'member-evacuated' && severity === 'info' ? (member ?? []) : [],
    ),
    unchecked: assessment.unchecked,
  };
}

/** Reports what has ended while other alerts fire. A member under repair is left out, because its run reports its return. */
function listReturns(state: WatchState, pass: Pass): readonly WatchNotification[] {
  const { before, assessment, isMuted } = pass;
  if (isMuted || listFiringAlerts(state).length === 0) return [];
  const out = state.notices.filter((one) => one.kind === 'outage' && one.state !== 'resolved');
  const away = [...out.map(({ member }) => member), ...assessment.underRepair];
  const back = listFiringAlerts(before).filter(({ kind, member }) => kind === 'outage' && !away.includes(member));
  const ended = listEndedAlerts(state, pass);
  if (back.length + ended.length === 0) return [];
  const named = ended.filter((alert) => back.length === 0 || !isSymptom(alert));
  const remaining = listProblemTitles(pass.record);
  return [
    {
      kind: 'back',
      members: back.flatMap(({ member }) => member ?? []),
      // The same problem may last on other members.
      titles: [...new Set(named.flatMap(({ title }) => title ?? []))].filter((title) => !remaining.includes(title)),
      remaining,
      goodSince: [...back, ...ended].reduce((latest, { clearedAt }) => Math.max(latest, clearedAt ?? assessment.at), 0),
    },
  ];
}

/** Lists the reported alerts that have ended. One title can stand for several problems, all of which must have ended. */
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
