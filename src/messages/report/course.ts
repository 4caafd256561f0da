/** "What happened" in a report's summary: the problems, and what led up to them. Each title is a sentence of its own. */
import { toVisibleLine } from '../../domain/common/escape-text.ts';
import { groupBy } from '../../domain/common/group-by.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import { listCauses, listEarlierRuns, listEvacuations, mayExplainIncident } from '../../domain/incident/post-mortem.ts';
import type { ProblemRow } from '../../domain/incident/problem-rows.ts';
import { listWorstProblems, type ReportSubject } from '../../domain/incident/report-subject.ts';
import { buildSwimlanes, findOutages } from '../../domain/incident/swimlanes.ts';
import type { Run } from '../../domain/run/run.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import { listTruncated, plural } from '../../text/grammar.ts';
import { formatRunAction } from '../cards/values.ts';
import { formatSharedRevisionChange } from '../probe-changes.ts';
import { formatActor } from './common.ts';
import { isOutageCertain } from './impact.ts';
import { formatNote, type TimedText } from './notes.ts';
import { shortenTitle } from './problems.ts';

const MAX_PROBLEMS = 5;

type TimeFormatter = (at: number) => string;

export function listCourse(
  subject: ReportSubject,
  incident: Incident,
  formatTime: TimeFormatter,
): readonly TimedText[] {
  const problems = subject.problems.length > 0 ? listProblems(subject, formatTime) : listUnnamedFindings(subject);
  return [
    ...listEvacuations(subject, incident).map((run) => ({
      at: run.endedAt ?? run.createdAt,
      text: formatEvacuation(run),
    })),
    ...listEarlierRuns(subject, incident).map((run) => ({
      at: run.startedAt ?? run.createdAt,
      text: `${formatActor(run.requesterDescribedAs)} began to ${formatRunAction(run, 'base')}.`,
    })),
    ...listRevisionChange(subject),
    ...problems,
    ...listQuorumLoss(subject),
    ...listOpening(subject, incident, problems),
    ...listReopening(subject, incident),
  ];
}

function formatEvacuation(run: Run): string {
  const lead = `${formatActor(run.requesterDescribedAs)} ${formatRunAction(run, 'past')}`;
  return run.reason === null ? `${lead}.` : formatNote({ lead, words: run.reason }, null);
}

function listProblems(subject: ReportSubject, formatTime: TimeFormatter): readonly TimedText[] {
  const byTitle = groupBy(listWorstProblems(subject), ({ title }) => shortenTitle(title));
  const items = byTitle.flatMap((alike, rank) => {
    const details = rank === 0 ? findDetails(subject, alike) : '';
    const ordered = alike.toSorted((a, b) => a.from - b.from);
    const byMembers = groupBy(ordered, ({ members }) => members.join());
    // Members that began with the same problem at another time are named, so that the sentences differ.
    const byStart = groupBy(byMembers, ([first]) => formatTime(first?.from ?? 0));
    return byStart.flatMap((group) => {
      const members = [...new Set(group.flat().flatMap((row) => row.members))];
      const scope = byStart.length > 1 && members.length > 0 ? ` (${listTruncated(members)})` : '';
      return describeProblem(group[0] ?? [], scope || details, formatTime);
    });
  });
  const omitted = items.slice(MAX_PROBLEMS);
  if (omitted.length === 0) return items;
  const at = omitted.reduce((first, item) => Math.min(first, item.at), Infinity);
  const text = `The details list ${plural(omitted.length, 'smaller problem')} from this time on.`;
  return [...items.slice(0, MAX_PROBLEMS), { at, text }];
}

/** A lost quorum that other problems explain has no row, but it is how they took the API down. */
function listQuorumLoss(subject: ReportSubject): readonly TimedText[] {
  const { problems, record } = subject;
  if (problems.length === 0 || problems.some(({ kind }) => kind === 'quorum-lost')) return [];
  const lanes = buildSwimlanes(subject);
  const outages = findOutages(lanes).filter(({ whole }) => whole);
  const loss = record.problems.find(
    ({ kind, from, end }) =>
      kind === 'quorum-lost' && outages.some((outage) => from < outage.to && (end?.at ?? Infinity) > outage.from),
  );
  if (loss === undefined) return [];
  const text = isOutageCertain(subject, lanes, outages)
    ? 'The cluster lost its quorum.'
    : 'The members that Lockstep could reach lost their quorum.';
  return [{ at: loss.from, text }];
}

const MAX_DETAILS_LENGTH = 170;

/**
 * Returns what followed the problem's name when it appeared, such as `: 1 MiB of 200 MiB free`. A quoted error is
 * evidence, and stays in the folded part.
 */
function findDetails({ entries }: ReportSubject, [row, repetition]: readonly ProblemRow[]): string {
  if (row === undefined || repetition !== undefined) return '';
  const name = shortenTitle(row.title);
  // The long title of an older release can include a forecast.
  if (name !== row.title) return '';
  const appeared = entries.find(({ entry }) => entry.kind === 'finding-appeared' && entry.text.startsWith(`${name}: `));
  const details = toVisibleLine(appeared?.entry.text.slice(name.length) ?? '').replace(/\.$/, '');
  return details.length <= MAX_DETAILS_LENGTH && !details.includes('“') ? details : '';
}

/** `rows` have one title, and are in the order of their start. */
function describeProblem(rows: readonly ProblemRow[], scope: string, formatTime: TimeFormatter): readonly TimedText[] {
  const [first, last] = [rows[0], rows.at(-1)];
  if (first === undefined || last === undefined) return [];
  const count = new Set(rows.map(({ from }) => from)).size;
  const times = count === 1 ? '' : ` (${formatTimes(count)}, most recently at ${formatTime(last.from)})`;
  return [{ at: first.from, text: `${shortenTitle(first.title)}${scope}${times}.` }];
}

function formatTimes(count: number): string {
  return count === 2 ? 'twice' : `${count} times`;
}

/** The first versions of Lockstep did not record which finding an entry is about. */
function listUnnamedFindings(subject: ReportSubject): readonly TimedText[] {
  const causes = listCauses(subject).filter(mayExplainIncident);
  const later = subject.entries.map(({ entry }) => entry).filter(mayExplainIncident);
  const items = (causes.length > 0 ? causes : later.slice(0, 1)).map(({ happenedAt, text }) => ({
    at: happenedAt,
    text: `${shortenTitle(text)}.`,
  }));
  return groupBy(items, ({ text }) => text)
    .flatMap(([first]) => first ?? [])
    .slice(0, MAX_PROBLEMS);
}

function listRevisionChange(subject: ReportSubject): readonly TimedText[] {
  const [change, ...changes] = listCauses(subject).filter(({ kind }) => kind === 'revision-changed');
  if (change === undefined) return [];
  const describe = (entry: TimelineEntry): string => formatSharedRevisionChange([], entry);
  const alike = listEntryMembers([change, ...changes.filter((one) => describe(one) === describe(change))]);
  const others = listEntryMembers(changes).filter((member) => !alike.includes(member));
  const also = others.length === 0 ? '' : ` The revision also changed on ${listTruncated(others)}.`;
  return [{ at: change.happenedAt, text: `${toVisibleLine(formatSharedRevisionChange(alike, change))}.${also}` }];
}

function listEntryMembers(entries: readonly TimelineEntry[]): readonly string[] {
  return [...new Set(entries.flatMap(({ member }) => member ?? []))];
}

/** An opening that merely follows from a problem is left out. */
function listOpening(
  { record }: ReportSubject,
  { opened, origin }: Incident,
  problems: readonly TimedText[],
): readonly TimedText[] {
  // A symptom can open the incident shortly before its cause is known.
  const isExplained =
    problems.some(({ at }) => at <= opened.at) || record.problems.some(({ from }) => from <= opened.at);
  if (isExplained && origin !== 'person') return [];
  const cause = isExplained ? '' : ' No finding from before that time explains it.';
  return [{ at: opened.at, text: `${formatActor(opened.by)} opened the incident.${cause}` }];
}

function listReopening({ entries }: ReportSubject, { reopens }: Incident): readonly TimedText[] {
  const last = entries.findLast(({ entry }) => entry.kind === 'incident-reopened')?.entry;
  if (last === undefined) return [];
  const text = `The incident was reopened${reopens > 1 ? ` (${formatTimes(reopens)} in all)` : ''}.`;
  return [{ at: last.happenedAt, text }];
}
