/** The report's table of what happened and who did what. */
import { groupBy } from '../../domain/common/group-by.ts';
import { findStart, listEarlierRuns, listEvacuations } from '../../domain/incident/post-mortem.ts';
import {
  createStartFinder,
  getReadingAgeMs,
  listProblemSeries,
  type ProblemSeries,
} from '../../domain/incident/problem-series.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import { buildSwimlanes, findOutages, isDowntime } from '../../domain/incident/swimlanes.ts';
import { listUnplannedOutages, type UnplannedOutage } from '../../domain/incident/unplanned-outages.ts';
import type { StepKind } from '../../domain/plan/step-kinds.ts';
import { hasActed, listRunSteps } from '../../domain/run/steps.ts';
import type { OrderedEntry } from '../../domain/timeline/timeline-order.ts';
import { type TimelineEntry, type TimelineKind, isByLockstep } from '../../domain/timeline/timeline.ts';
import { inflect, listAll } from '../../text/grammar.ts';
import { formatMinutes } from '../../text/time.ts';
import { formatRunAction } from '../cards/values.ts';
import { END_REASONS } from '../probe-changes.ts';
import { listStoryEvents } from '../story/events.ts';
import { type Block, remark, table } from './blocks.ts';
import { formatActor, formatTimestamp } from './common.ts';
import { isOutageCertain } from './impact.ts';
import { selectKeyEvents } from './key-events.ts';
import { formatRowTitle, shortenTitle } from './problems.ts';
import { formatMinuteRange, isWithinAMinute } from './rounding.ts';

const COLUMNS = ['Time', 'Event'];
const MAX_PROBLEMS = 10;
/** Half of them are the first, and half the last. */
const MAX_ACTIONS = 24;

interface Event {
  readonly from: number;
  /** Null if it has not ended. */
  readonly to: number | null;
  readonly text: string;
}

/** The problems come from the incident's record, which has the final evidence, and not from the alerts. */
export function buildEventTable(subject: ReportSubject): readonly Block[] {
  const { incident, run } = subject;
  const start = incident === null ? (run?.startedAt ?? run?.createdAt ?? 0) : findStart(subject, incident);
  const problems = listProblemSeries(subject);
  const actions = listActions(subject);
  const shownActions = actions.filter((_, index) => Math.min(index, actions.length - 1 - index) < MAX_ACTIONS / 2);
  const events = [
    ...listLeadUp(subject),
    ...shownActions,
    ...listHostEvents(subject),
    ...listUnplannedOutages(subject).map(describeUnplannedOutage),
    ...listQuorumLosses(subject),
    ...problems.slice(0, MAX_PROBLEMS).map(describeProblem),
  ];
  const omitted = actions.length - shownActions.length + Math.max(0, problems.length - MAX_PROBLEMS);
  const rows = events
    .toSorted((a, b) => a.from - b.from)
    .map(({ from, to, text }) => [formatMinuteRange(from, to, start), text]);
  return [...table(COLUMNS, rows), ...remarkOmitted(omitted), ...remark(formatAccuracy(subject))];
}

export function buildKeyEventTable(subject: ReportSubject): readonly Block[] {
  const { events, omitted } = selectKeyEvents(subject);
  const rows = events.map(({ at, line }) => [formatTimestamp(at, subject), line]);
  return [...table(COLUMNS, rows), ...remarkOmitted(omitted)];
}

function remarkOmitted(count: number): readonly Block[] {
  return remark(count === 0 ? null : `${count} more ${inflect(count, 'event is', 'events are')} in the full log.`);
}

function describeProblem({ first, last, rows }: ProblemSeries): Event {
  const { end, run } = last;
  const remarks = [
    ...(rows.length > 1 ? [`${rows.length} times`] : []),
    ...(run === null ? [] : [`ended by ${formatRunAction(run, 'ongoing')}`]),
    ...(end === null || end.reason === 'cleared' || run !== null ? [] : [PROBLEM_ENDS[end.reason]]),
  ];
  const title = formatRowTitle({ ...first, title: shortenTitle(first.title) });
  return {
    from: first.from,
    to: end?.at ?? null,
    text: remarks.length === 0 ? title : `${title} (${remarks.join(', ')})`,
  };
}

const PROBLEM_ENDS = { ...END_REASONS, accepted: 'accepted, not fixed', eased: 'then only a warning' };

/** A lost quorum that other problems explain has no row, but it is how they took the API down. */
function listQuorumLosses(subject: ReportSubject): readonly Event[] {
  const { problems, record } = subject;
  if (problems.length === 0 || problems.some(({ kind }) => kind === 'quorum-lost')) return [];
  const lanes = buildSwimlanes(subject);
  const outages = findOutages(lanes).filter(({ whole }) => whole);
  const losses = record.problems.filter(
    ({ kind, from, end }) =>
      kind === 'quorum-lost' && outages.some((outage) => from < outage.to && (end?.at ?? Infinity) > outage.from),
  );
  const text = isOutageCertain(subject, lanes, outages)
    ? 'The cluster has no quorum'
    : 'The members that Lockstep can reach have no quorum';
  return losses.slice(0, MAX_PROBLEMS).map(({ from, end }) => ({ from, to: end?.at ?? from, text }));
}

/** These runs began before the incident, so its timeline does not have their start. */
function listLeadUp(subject: ReportSubject): readonly Event[] {
  const { incident, entries } = subject;
  if (incident === null) return [];
  const told = new Set(entries.flatMap(({ entry }) => (entry.kind === 'approval-asked' ? entry.run : [])));
  const runs = [...listEvacuations(subject, incident), ...listEarlierRuns(subject, incident)];
  return runs
    .filter(({ id }) => !told.has(id))
    .map((run) => {
      const action =
        run.state === 'succeeded' && (run.endedAt ?? Infinity) <= findStart(subject, incident)
          ? formatRunAction(run, 'past')
          : `began to ${formatRunAction(run, 'base')}`;
      const reason = run.reason === null ? '' : `: “${run.reason}”`;
      const from = run.startedAt ?? run.createdAt;
      return { from, to: from, text: `${formatActor(run.requesterDescribedAs)} ${action}${reason}` };
    });
}

const HOST_ACTIONS: Readonly<Partial<Record<StepKind, string>>> = {
  'install-updates': 'updated',
  'install-staged': 'upgraded',
  evacuate: 'evacuated',
  reboot: 'rebooted',
  restore: 'restored',
};

/** Has one event for each member on which the run has changed something. */
function listHostEvents({ run }: ReportSubject): readonly Event[] {
  const steps =
    run === null ? [] : listRunSteps(run).filter(({ call, record }) => call.kind in HOST_ACTIONS && hasActed(record));
  return groupBy(steps, ({ member }) => member).flatMap((own) => {
    const [first, last] = [own[0], own.at(-1)];
    if (first?.record.startedAt == null || last === undefined) return [];
    const actions = listAll(own.flatMap(({ call }) => HOST_ACTIONS[call.kind] ?? []));
    return { from: first.record.startedAt, to: last.record.endedAt, text: `${first.member} was ${actions}` };
  });
}

function describeUnplannedOutage({ member, state, from, to }: UnplannedOutage): Event {
  const what = state === 'unreachable' ? 'unreachable' : 'out of service';
  return { from, to, text: `${member} was ${what}, which was not planned` };
}

const RUN_KINDS: ReadonlySet<TimelineKind> = new Set([
  'revision-changed',
  'approval-asked',
  'approval-given',
  'rejected',
  'expired',
  'run-paused',
  'run-resumed',
  'run-stale',
  'run-ended',
  'incident-reopened',
]);
const USER_KINDS: ReadonlySet<TimelineKind> = new Set([
  'incident-opened',
  'incident-acknowledged',
  'incident-mitigated',
  'incident-resolved',
]);

function isAction({ entry, correctedBy }: OrderedEntry): boolean {
  const { kind, says } = entry;
  if (RUN_KINDS.has(kind)) return true;
  if (isByLockstep(entry)) return false;
  return USER_KINDS.has(kind) || (kind === 'note' && says === undefined && correctedBy.length === 0);
}

function listActions(subject: ReportSubject): readonly Event[] {
  const entries = subject.entries.filter(isAction).map(({ entry }) => withoutRemarks(entry));
  return listStoryEvents(entries, subject.runs, 'report').map(({ at, line }) => ({ from: at, to: at, text: line }));
}

/** Leaves out a resolution's summary, with which the report begins, and what a run believed about other problems. */
function withoutRemarks(entry: TimelineEntry): TimelineEntry {
  const [payload, ...details] = entry.says ?? [];
  if (payload === undefined) return entry;
  if (payload.code === 'incident-resolved') return { ...entry, says: [{ ...payload, why: null }] };
  return { ...entry, says: [payload, ...details.filter(({ code }) => code !== 'not-in-step')] };
}

function formatAccuracy(subject: ReportSubject): string | null {
  const { problems } = subject;
  const [first] = problems;
  if (first === undefined) return null;
  const downtimes = buildSwimlanes(subject)
    .flatMap(({ segments }) => segments.filter(isDowntime))
    .toSorted((a, b) => a.from - b.from);
  const isStartKnown = downtimes[0]?.isStartObserved === true || createStartFinder(subject)(first) !== null;
  if (!isStartKnown) return 'No probe shows when the problem began, so it may be older than these times suggest.';
  const delayMs = [
    ...downtimes.flatMap(({ earliest, from, until, to, isEndObserved }) => [
      from - earliest,
      isEndObserved ? to - until : 0,
    ]),
    ...problems.map(({ end }) => (end === null ? 0 : end.at - end.lastSeenAt)),
    ...problems.map(({ kind }) => getReadingAgeMs(kind)),
  ].reduce((longest, delay) => Math.max(longest, delay), 0);
  return isWithinAMinute(delayMs)
    ? 'The times of problems come from probes, and are accurate to about a minute.'
    : `The times of problems come from probes, which saw some changes up to about ${formatMinutes(delayMs)} late.`;
}
