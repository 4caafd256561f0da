/** Groups the rows of a problem that has returned, and measures them between the probes that bound them. */
import { groupBy } from '../common/group-by.ts';
import type { DurationRange } from '../time/units.ts';
import type { ProblemRow } from './problem-rows.ts';
import { listWorstProblems, type ReportSubject } from './report-subject.ts';
import { measureGaps } from './swimlanes.ts';

/** The occurrences of one problem of the same members. */
export interface ProblemSeries {
  readonly members: readonly string[];
  /** In the order of their start. */
  readonly rows: readonly ProblemRow[];
  readonly first: ProblemRow;
  readonly last: ProblemRow;
}

/** The problem that did the most harm comes first. */
export function listProblemSeries(subject: ReportSubject): readonly ProblemSeries[] {
  return groupBy(listWorstProblems(subject), ({ title, members }) => `${members.join()} ${title}`).flatMap((group) => {
    const rows = group.toSorted((a, b) => a.from - b.from);
    const [first, last] = [rows[0], rows.at(-1)];
    return first === undefined || last === undefined ? [] : { members: first.members, rows, first, last };
  });
}

/** Returns a function that gives the last time at which a row is known not to have begun, or null. */
export function createStartFinder({ record, entries }: ReportSubject): (row: ProblemRow) => number | null {
  const starts = new Map<string, number>();
  for (const { entry } of entries) {
    if (entry.kind === 'finding-appeared' && entry.since !== undefined)
      starts.set(`${entry.finding} ${entry.happenedAt}`, entry.since);
  }
  for (const { kind, from, after } of record.problems) {
    if (after !== undefined) starts.set(`${kind} ${from}`, after);
  }
  return ({ kind, from }) => starts.get(`${kind} ${from}`) ?? null;
}

/** Returns for how long at least one of the rows was open. They are in the order of their start. */
export function measureRows(subject: ReportSubject, rows: readonly ProblemRow[]): DurationRange {
  const findStart = createStartFinder(subject);
  let [least, most] = [0, 0];
  let [seenUntil, possibleUntil] = [-Infinity, -Infinity];
  for (const row of rows) {
    const seen = { from: Math.max(row.from, seenUntil), to: row.end?.lastSeenAt ?? subject.knownUntil };
    least += Math.max(0, seen.to - seen.from - measureGaps(subject.gaps, seen));
    seenUntil = Math.max(seenUntil, seen.to);
    // A problem that was accepted, or closed for another reason, may have gone on.
    const endedBy = row.end?.reason === 'cleared' ? row.end.at : Infinity;
    if (most !== Infinity) most += Math.max(0, endedBy - Math.max(findStart(row) ?? -Infinity, possibleUntil));
    possibleUntil = Math.max(possibleUntil, endedBy);
  }
  return { least, most };
}
