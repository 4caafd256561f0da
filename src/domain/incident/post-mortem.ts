/** Derives the facts of a report: the incident's start, its causes and the detection time. */
import { getFindingTraits } from '../finding/finding-kinds.ts';
import { isHealthyKind } from '../finding/finding.ts';
import type { Run } from '../run/run.ts';
import type { TimelineEntry } from '../timeline/timeline.ts';
import type { Incident } from './incident.ts';
import { getReadingAgeMs } from './problem-series.ts';
import { ONSET_MARGIN_MS, type ReportSubject } from './report-subject.ts';
import type { DurationRange } from '../time/units.ts';

/** Whether the entry reports a finding that can explain an incident. */
export function mayExplainIncident({ kind, finding }: TimelineEntry): boolean {
  if (kind !== 'finding-appeared' || isHealthyKind(finding)) return false;
  return finding === undefined || getFindingTraits(finding).role !== 'advisory';
}

/** Lists the faults and revision changes that came before the incident was opened, or between its end and a reopening. */
export function listCauses({ entries }: ReportSubject): readonly TimelineEntry[] {
  const causes: TimelineEntry[] = [];
  let pending: TimelineEntry[] | null = [];
  for (const { entry } of entries) {
    if (mayExplainIncident(entry) || entry.kind === 'revision-changed') pending?.push(entry);
    if (entry.kind === 'incident-mitigated' || entry.kind === 'incident-resolved') pending ??= [];
    if (entry.kind !== 'incident-opened' && entry.kind !== 'incident-reopened') continue;
    causes.push(...(pending ?? []));
    pending = null;
  }
  return causes;
}

/** Returns the entry that found the first of the incident's problems, if that came before the opening. */
export function findFirstFault(subject: ReportSubject, openedAt: number): TimelineEntry | undefined {
  const { entries, onset, record } = subject;
  if (onset === null)
    return listCauses(subject).find((entry) => mayExplainIncident(entry) && entry.happenedAt <= openedAt);
  const isOwn = ({ kind, finding, members, recordedAt, happenedAt }: TimelineEntry): boolean =>
    kind === 'finding-appeared' &&
    record.problems.some(
      ({ kind: own, member }) =>
        own === finding && (member === null || members?.some((one) => one === member) !== false),
    ) &&
    recordedAt >= onset - ONSET_MARGIN_MS &&
    happenedAt <= openedAt;
  return entries.map(({ entry }) => entry).find(isOwn);
}

/** Returns when the first of the incident's problems was found, or when it was opened if that was earlier. */
export function findStart(subject: ReportSubject, { opened }: Incident): number {
  return Math.min(opened.at, subject.problems[0]?.from ?? findFirstFault(subject, opened.at)?.happenedAt ?? Infinity);
}

/** Lists the runs that were in progress when the incident's first problem began. They were not meant to repair it. */
export function listEarlierRuns(subject: ReportSubject, incident: Incident): readonly Run[] {
  if (subject.problems.length === 0) return [];
  const start = findStart(subject, incident);
  return subject.runs.filter(
    ({ startedAt, endedAt }) => startedAt !== null && startedAt < start && (endedAt ?? Infinity) >= incident.opened.at,
  );
}

/** Lists the evacuations that had emptied the members with a problem before it began, and that no restore had ended. */
export function listEvacuations(subject: ReportSubject, incident: Incident): readonly Run[] {
  const start = findStart(subject, incident);
  const moves = (subject.precedingRuns ?? [])
    .filter(
      ({ strategy, endedAt }) => (strategy === 'evacuate' || strategy === 'restore') && (endedAt ?? Infinity) <= start,
    )
    .toSorted((a, b) => a.createdAt - b.createdAt);
  const latest = subject.problems
    .flatMap(({ members }) => members)
    .flatMap((member) => moves.findLast(({ plan }) => plan.operation?.members.some((name) => name === member)) ?? []);
  return [...new Set(latest)].filter(({ strategy, state }) => strategy === 'evacuate' && state === 'succeeded');
}

/** Lists the members that these runs have removed, as `cluster/member`. */
export function listRemovedMembers(runs: readonly Run[]): readonly string[] {
  return runs.flatMap(({ state, strategy, cluster, plan }) =>
    state === 'succeeded' && strategy === 'remove'
      ? (plan.operation?.members ?? []).map((name) => `${cluster}/${name}`)
      : [],
  );
}

/** Returns how long the fault went unnoticed, or null if no probe came shortly before the one that found it. */
export function getDetectionTime({ states, gaps }: ReportSubject, fault: TimelineEntry): DurationRange | null {
  const { since, happenedAt, recordedAt } = fault;
  const wasProbed = since !== undefined || states.some((state) => state.recordedAt < recordedAt);
  if (!wasProbed || gaps.some(({ from, to }) => from < recordedAt && to >= happenedAt)) return null;
  // A finding can be dated by its latest evidence. The members' states of the same probe say when all was last well.
  const before = states.filter((state) => state.recordedAt === recordedAt).flatMap((state) => state.since ?? []);
  const lastWellAt = (since ?? Math.min(happenedAt, ...before)) - getReadingAgeMs(fault.finding);
  return { least: recordedAt - happenedAt, most: recordedAt - lastWellAt };
}
