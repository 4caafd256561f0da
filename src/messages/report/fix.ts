/**
 * "Fix" in a report's summary: who ran what, how each problem ended, and what is still open. A problem is referred to by
 * its members or its start, because "What happened" has its title.
 */
import { toVisibleLine } from '../../domain/common/escape-text.ts';
import { groupBy } from '../../domain/common/group-by.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import { listEarlierRuns } from '../../domain/incident/post-mortem.ts';
import type { ProblemRow } from '../../domain/incident/problem-rows.ts';
import { listProblemSeries, type ProblemSeries } from '../../domain/incident/problem-series.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import { buildSwimlanes, isDowntime, isLastSeenDown, type Swimlane } from '../../domain/incident/swimlanes.ts';
import { isRepair } from '../../domain/plan/plan.ts';
import { getEntryPayloads } from '../../domain/run/legacy-timeline-text.ts';
import type { Run, RunState } from '../../domain/run/run.ts';
import { MINUTE_MS } from '../../domain/time/units.ts';
import { isByLockstep } from '../../domain/timeline/timeline.ts';
import { capitalize, inflect, listAll, listTruncated, plural } from '../../text/grammar.ts';
import { formatRunAction } from '../cards/values.ts';
import { readRemaining } from '../incidents/endings.ts';
import { END_REASONS } from '../probe-changes.ts';
import { formatActor } from './common.ts';
import { findEndWords, formatNote, selectNotes, type TimedText } from './notes.ts';

interface Context {
  readonly subject: ReportSubject;
  readonly incident: Incident;
  readonly problems: readonly ProblemSeries[];
  /** The runs that have run during the incident, and the repairs that wait for their start. */
  readonly runs: readonly Run[];
  readonly formatTime: (at: number) => string;
}

const MAX_RUNS = 3;
const MAX_ENDS = 4;
const WITHOUT_REPAIR = 'without a repair through Lockstep';

/** What is still true has the time `Infinity`. */
export function listFixes(
  subject: ReportSubject,
  incident: Incident,
  formatTime: Context['formatTime'],
): readonly TimedText[] {
  const runs = subject.runs.filter(({ startedAt, endedAt, plan }) =>
    startedAt === null ? endedAt === null && isRepair(plan) : (endedAt ?? Infinity) >= incident.opened.at,
  );
  const context = { subject, incident, problems: listProblemSeries(subject), runs, formatTime };
  return [
    ...listRuns(context),
    ...listEndsWithoutRun(context),
    ...listIncidentEnd(context),
    ...listUnknownRepair(context),
    ...listOpen(context).map((text) => ({ at: Infinity, text })),
  ];
}

/** Returns a phrase such as `the problem on m2` or `the problems that began at 04:31`. */
function referTo(some: readonly ProblemSeries[], { problems, formatTime }: Context): string {
  const noun = inflect(some.length, 'the problem', 'the problems');
  const others = problems.filter((problem) => !some.includes(problem));
  if (others.length === 0) return noun;
  const members = new Set(some.flatMap((problem) => problem.members));
  const hasOwnMembers =
    some.every((problem) => problem.members.length > 0) &&
    !others.some((problem) => problem.members.some((member) => members.has(member)));
  if (hasOwnMembers) return `${noun} on ${listTruncated([...members].toSorted())}`;
  const starts = new Set(
    some.toSorted((a, b) => a.first.from - b.first.from).map(({ first }) => formatTime(first.from)),
  );
  const hasOwnStarts = !others.some(({ first }) => starts.has(formatTime(first.from)));
  if (hasOwnStarts) return `${noun} that began at ${listTruncated([...starts])}`;
  return `${some.length === 1 ? 'one' : some.length} of the ${problems.length} problems`;
}

function isCompleted({ state }: Run): boolean {
  return state === 'succeeded' || state === 'accepted';
}

function listRuns(context: Context): readonly TimedText[] {
  const { runs, problems } = context;
  const earlier = listEarlierRuns(context.subject, context.incident);
  const getTime = (run: Run): number =>
    earlier.includes(run) ? (run.endedAt ?? Infinity) : (run.startedAt ?? run.createdAt);
  const shown = runs.filter(
    (run, index) => index >= runs.length - MAX_RUNS || problems.some(({ last }) => last.run === run),
  );
  const items = shown.map((run) => ({ at: getTime(run), text: formatRun(run, context) }));
  const omitted = runs.filter((run) => !shown.includes(run));
  if (omitted[0] === undefined) return items;
  return [{ at: getTime(omitted[0]), text: `The details list ${plural(omitted.length, 'earlier run')}.` }, ...items];
}

/** How a run that has not succeeded is told, as in `Ada tried to …, but the run failed`. */
const UNFINISHED_RUNS: Readonly<Partial<Record<RunState, readonly [verb: string, link: string, outcome: string]>>> = {
  'awaiting-approval': ['asked', 'and the plan', 'is awaiting approval'],
  running: ['began', 'and the run', 'is still in progress'],
  paused: ['began', 'but the run', 'is paused'],
  accepted: ['began', 'and the run', 'was marked as complete without verification'],
  failed: ['tried', 'but the run', 'failed'],
  'rolled-back': ['tried', 'but the run', 'was rolled back'],
  aborted: ['tried', 'but the run', 'was aborted'],
};

function formatRun(run: Run, context: Context): string {
  const { subject, problems, formatTime } = context;
  const who = formatActor(run.requesterDescribedAs);
  const approval = formatApproval(run, subject);
  const startedAt = run.startedAt ?? run.createdAt;
  const fixed = problems.filter(({ last }) => last.run === run);
  const credit = fixed.length === 0 ? '' : ` That fixed ${referTo(fixed, context)}.`;
  // "What happened" says who began a run that was already in progress.
  if (listEarlierRuns(subject, context.incident).includes(run)) {
    const time = run.endedAt === null ? '' : ` at ${formatTime(run.endedAt)}`;
    const outcome = run.state === 'succeeded' ? 'was completed' : UNFINISHED_RUNS[run.state]?.[2];
    return `The run to ${formatRunAction(run, 'base')} ${outcome ?? 'ended'}${time}.${credit}`;
  }
  if (run.state !== 'succeeded') {
    const [verb, link, outcome] = UNFINISHED_RUNS[run.state] ?? ['asked', 'and the run', 'has not started'];
    const attempt = `${who} ${verb} to ${formatRunAction(run, 'base')} at ${formatTime(startedAt)}`;
    return `${attempt}${approval}, ${link} ${outcome}.${credit}`;
  }
  const endedAt = run.endedAt ?? startedAt;
  const when =
    endedAt - startedAt > 2 * MINUTE_MS
      ? `between ${formatTime(startedAt)} and ${formatTime(endedAt)}`
      : `at ${formatTime(startedAt)}`;
  const shortfall = fixed.length === 0 ? formatShortfall(run, context) : '';
  return `${who} ${formatRunAction(run, 'past')} ${when}${approval}${shortfall}.${credit}`;
}

/** Completes the sentence about a run that has succeeded, but has fixed no problem for good. */
function formatShortfall(run: Run, { subject, problems }: Context): string {
  if (subject.problems.some((row) => row.run === run)) return ', but the problem returned';
  if (problems.length === 0 || subject.record.isFromTimeline === true) return '';
  return `, but that fixed ${problems.length === 1 ? 'nothing' : 'none of the problems'}`;
}

function formatApproval(run: Run, { entries }: ReportSubject): string {
  const approvals = [
    ...run.approvals.filter(({ decision }) => decision === 'approve'),
    ...entries.flatMap(({ entry }) =>
      (entry.run === run.id ? getEntryPayloads(entry) : []).flatMap((payload) =>
        'glass' in payload ? [{ describedAs: entry.actor, reason: payload.glass }] : [],
      ),
    ),
  ];
  const phrases = approvals.map(
    ({ describedAs, reason }) => `${formatActor(describedAs)}'s ${reason === null ? '' : 'break-glass '}approval`,
  );
  return phrases.length === 0 ? '' : `, with ${listAll([...new Set(phrases)])}`;
}

function listEndsWithoutRun(context: Context): readonly TimedText[] {
  const ended = context.problems.filter(
    ({ last }) => last.end !== null && last.run === null && !hasGivenWay(last, context.subject.problems),
  );
  const groups = groupBy(ended, ({ last: { end } }) => `${end?.reason} ${context.formatTime(end?.at ?? 0)}`);
  const lanes = buildSwimlanes(context.subject);
  const items = groups.slice(0, MAX_ENDS).flatMap((group) => describeEnd(group, lanes, context));
  const omitted = groups.slice(MAX_ENDS).flat();
  if (omitted.length === 0) return items;
  const at = omitted.reduce((latest, { last }) => Math.max(latest, last.end?.at ?? 0), 0);
  return [...items, { at, text: `The details show the end of ${plural(omitted.length, 'more problem')}.` }];
}

/** Whether the probe that no longer found the problem found another one on all of its members, so that nothing was fixed. */
function hasGivenWay({ members, end }: ProblemRow, rows: readonly ProblemRow[]): boolean {
  if (end?.reason !== 'cleared' || members.length === 0) return false;
  return rows.some((next) => next.from === end.at && members.every((member) => next.members.includes(member)));
}

/** The problems of `group` have ended in the same minute, and for the same reason. */
function describeEnd(
  group: readonly ProblemSeries[],
  lanes: readonly Swimlane[],
  context: Context,
): readonly TimedText[] {
  const { subject, runs, formatTime } = context;
  const end = group[0]?.last.end;
  if (end == null) return [];
  const { at, reason } = end;
  const time = formatTime(at);
  const which = capitalize(referTo(group, context));
  const were = inflect(group.length, 'was', 'were');
  if (reason === 'accepted') return [{ at, text: `${which} ${were} accepted at ${time}, and not fixed.` }];
  if (reason === 'eased') return [{ at, text: `${which} eased to a warning at ${time}.` }];
  if (reason !== 'cleared') return [{ at, text: `${which} ${were} closed at ${time} (${END_REASONS[reason]}).` }];
  const returned = listReturnedMembers(group, lanes, at);
  const event = returned.length > 0 ? `${listTruncated(returned)} came back` : `${which} ended`;
  // Next to a run, the end would be read as its result. An old timeline does not show whether it was.
  const isRunCleared = runs.length > 0 && !(subject.record.isFromTimeline === true && runs.some(isCompleted));
  return [{ at, text: `${event} at ${time}${isRunCleared ? `, ${WITHOUT_REPAIR}` : ''}.` }];
}

/** Returns the members of these problems, if all of them came online at about that time, and are not down again. */
function listReturnedMembers(
  group: readonly ProblemSeries[],
  lanes: readonly Swimlane[],
  at: number,
): readonly string[] {
  const members = [...new Set(group.flatMap((problem) => problem.members))].toSorted();
  const hasReturned = ({ segments }: Swimlane): boolean =>
    segments.some(({ state, from }, index) => {
      const before = segments[index - 1];
      return state === 'serving' && Math.abs(from - at) < MINUTE_MS && before !== undefined && isDowntime(before);
    });
  const returned = new Set(
    lanes.filter((lane) => hasReturned(lane) && !isLastSeenDown(lane)).map(({ member }) => member),
  );
  const isAllBack =
    group.every((problem) => problem.members.length > 0) && members.every((member) => returned.has(member));
  return isAllBack ? members : [];
}

/** An end that monitoring has recorded is told only if no problem and no run tells it. */
function listIncidentEnd({ subject, incident, problems, runs, formatTime }: Context): readonly TimedText[] {
  const deeds = { mitigated: 'marked the incident as mitigated', resolved: 'resolved the incident' };
  const byPeople = (['mitigated', 'resolved'] as const).flatMap((state) => {
    const moment = incident[state];
    if (moment === null || moment.by === 'lockstep') return [];
    const words = findEndWords(subject, state);
    const [lead, time] = [`${formatActor(moment.by)} ${deeds[state]}`, formatTime(moment.at)];
    return { at: moment.at, text: words === null ? `${lead} at ${time}.` : formatNote({ lead, words }, time) };
  });
  const end = incident.mitigated ?? incident.resolved;
  const since = subject.entries.findLast(({ entry }) => entry.kind === 'incident-reopened')?.entry.happenedAt ?? 0;
  const hasRepair = runs.some((run) => isCompleted(run) && (run.endedAt ?? 0) >= since);
  if (end === null || problems.length > 0 || hasRepair) return byPeople;
  const text =
    end.by === 'lockstep'
      ? `Monitoring saw the problem end at ${formatTime(end.at)}, ${WITHOUT_REPAIR}.`
      : `The incident ended ${WITHOUT_REPAIR}.`;
  return [...byPeople, { at: end.at, text }];
}

/** Says so if problems have gone away, and neither a run nor a person tells why. */
function listUnknownRepair({ subject, incident, problems, runs }: Context): readonly TimedText[] {
  const ends = problems.flatMap(({ last: { end } }) => (end?.reason === 'cleared' ? end.at : []));
  const isExplained = (state: 'mitigated' | 'resolved'): boolean =>
    incident[state]?.by !== 'lockstep' && findEndWords(subject, state) !== null;
  const hasWords = selectNotes(subject).notes.length > 0 || isExplained('mitigated') || isExplained('resolved');
  if (ends.length === 0 || runs.length > 0 || hasWords) return [];
  return [{ at: ends.reduce((latest, at) => Math.max(latest, at)), text: 'No repair was recorded.' }];
}

function listOpen(context: Context): readonly string[] {
  const { subject, incident, problems } = context;
  const open = problems.filter(({ last }) => last.end === null);
  if (open.length === 0) {
    if (incident.resolved !== null) return listRemaining(context);
    return [incident.mitigated === null ? 'The incident is still open.' : 'The incident is not resolved yet.'];
  }
  const which = referTo(open, context);
  if (incident.resolved === null) return [`${capitalize(which)} ${inflect(open.length, 'is', 'are')} not fixed yet.`];
  if (subject.record.isFromTimeline === true) return [`The timeline does not show the end of ${which}.`];
  return [`${capitalize(which)} ${inflect(open.length, 'was', 'were')} still open when the incident was resolved.`];
}

/** The cluster can have other problems than the incident's, so the end of those is no all-clear. */
function listRemaining({ subject }: Context): readonly string[] {
  const entry = subject.entries.findLast((each) => each.entry.kind === 'incident-resolved')?.entry;
  const titles =
    entry !== undefined && isByLockstep(entry) ? readRemaining(findEndWords(subject, 'resolved') ?? '') : [];
  return titles.length === 0 ? [] : [`Still open when the incident was resolved: ${toVisibleLine(titles.join('; '))}.`];
}
