/** Groups the rows of a problem that has returned, and measures them between the probes that bound them. */
import { groupBy } from '../common/group-by.ts';
import { POOL_INTERVAL_MS } from '../observation/storage-facts.ts';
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

/** Returns how old a probe's reading of this kind of problem can be. Not every probe measures the storage pools. */
export function getReadingAgeMs(kind: string | undefined): number {
  return kind === 'space-low' || kind === 'pool-degraded' ? POOL_INTERVAL_MS : 0;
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
  return ({ kind, from }) => {
    const lastProbeAt = starts.get(`${kind} ${from}`);
    return lastProbeAt === undefined ? null : lastProbeAt - getReadingAgeMs(kind);
  };
}

/** Returns for how long at least one of the rows was open. They are in the order of their start. */
export function measureRows(
  subject: ReportSubject,
  rows: readonly ProblemRow[],
  findStart: ReturnType<typeof createStartFinder> = createStartFinder(subject),
): DurationRange {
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
