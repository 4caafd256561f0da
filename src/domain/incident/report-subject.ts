/**
 * The format-independent content of a timeline export: entries in chronological order, their runs and incident, the
 * members, and the members' states before the first entry. Anything on which two export formats could disagree is
 * decided here or in `swimlanes.ts`.
 */
import { EMPTY_INCIDENT_RECORD, type IncidentRecord } from './incident-record.ts';
import type { Incident } from './incident.ts';
import { listProblemRows, sortByHarm, type ProblemRow } from './problem-rows.ts';
import { readTimelineRecord } from './timeline-record.ts';
import { MINUTE_MS } from '../time/units.ts';
import type { RunInstanceRecord } from '../run/instance-record.ts';
import { listRunDowntimes } from './run-downtimes.ts';
import type { Run } from '../run/run.ts';
import type { MemberState } from '../cluster/member-state.ts';
import { getStepTraits } from '../plan/step-table.ts';
import { getStepKind, hasActed } from '../run/steps.ts';
import type { ChainLink } from '../timeline/timeline-chain.ts';
import { orderTimeline, type OrderedEntry } from '../timeline/timeline-order.ts';
import { getReportedState, type TimelineEntry } from '../timeline/timeline.ts';

export type ReportSubjectKind = 'incident' | 'run' | 'cluster' | 'everything';

export interface ReportSubjectInput {
  readonly kind: ReportSubjectKind;
  /** An incident ID, a run ID, a cluster name or `everything`. */
  readonly name: string;
  /** Null if the export covers several clusters. */
  readonly cluster: string | null;
  /** When the export was generated (epoch ms). */
  readonly madeAt: number;
  /** For example `Lockstep 0.1.0`. */
  readonly generator: string;
  /** In any order. */
  readonly entries: readonly TimelineEntry[];
  /** In configuration order. Members that appear only in entries are appended. */
  readonly members: readonly string[];
  /** The runs that the entries refer to, in any order. */
  readonly runs: readonly Run[];
  /** The runs of the day before an incident, in any order. They are not part of the export. */
  readonly precedingRuns?: readonly Run[] | undefined;
  readonly incident: Incident | null;
  /** The head of the timeline's whole hash chain at export time. Null if the timeline is empty. */
  readonly head: ChainLink | null;
  /**
   * The timeline entries that report member states or gaps between probes in the exported clusters, in any order. They
   * may include entries that are not in `entries`.
   */
  readonly states: readonly TimelineEntry[];
  /** When the cluster was last probed (epoch ms). Without it, a member's last state is known only for its entry. */
  readonly lastProbeAt?: number | undefined;
  /** What the incident owns. Without it, that is read from the entries. */
  readonly record?: IncidentRecord | undefined;
  /** What the run has measured, if the export is about one that evacuates or restores. */
  readonly instanceRecord?: RunInstanceRecord | undefined;
}

/** Epoch ms, inclusive at both ends. */
export interface TimeRange {
  readonly from: number;
  readonly to: number;
}

export interface ReportSubject extends Omit<ReportSubjectInput, 'entries' | 'states'> {
  /** The run that the export is about. */
  readonly run: Run | null;
  readonly record: IncidentRecord;
  /** In the order of their start. */
  readonly problems: readonly ProblemRow[];
  /** When the first of an incident's own problems was found. Null unless it has a stored record with any. */
  readonly onset: number | null;
  /** The time up to which an open problem counts: the resolution, or else the last probe. */
  readonly knownUntil: number;
  readonly entries: readonly OrderedEntry[];
  /** In chronological order, without duplicates. */
  readonly states: readonly TimelineEntry[];
  /** The periods in which a cluster was not probed, oldest first. */
  readonly gaps: readonly TimeRange[];
  /**
   * From the first event to the last, or to the export time if the incident or run is still in progress. That of a
   * run is the time in which it ran. Null if there are no entries.
   */
  readonly range: TimeRange | null;
}

/** What was recorded this shortly before an incident's onset can belong to it. */
export const ONSET_MARGIN_MS = 2 * MINUTE_MS;

export function createReportSubject(input: ReportSubjectInput): ReportSubject {
  const entries = orderTimeline(input.entries);
  const all = orderTimeline([...input.states, ...markStops(input)]).map(({ entry }) => entry);
  const runs = [...input.runs].sort((a, b) => a.createdAt - b.createdAt || compare(a.id, b.id));
  const run = input.kind === 'run' ? (runs.find(({ id }) => id === input.name) ?? null) : null;
  const instances = listRunDowntimes(input.instanceRecord ?? { changes: [] });
  const record = run === null ? readRecord(input) : { ...EMPTY_INCIDENT_RECORD, instances };
  const probedAt = input.instanceRecord?.probedAt ?? input.lastProbeAt ?? input.madeAt;
  const knownUntil = Math.min(input.incident?.resolved?.at ?? Infinity, probedAt);
  // What happened while a run waited for its start is not the run's.
  const states = run?.startedAt === null ? [] : all.filter((entry) => getReportedState(entry) !== null);
  return {
    ...input,
    entries,
    record,
    problems: listProblemRows(record, runs, knownUntil),
    onset: findOnset(record),
    knownUntil,
    states,
    run,
    gaps: all
      .flatMap(({ kind, since, happenedAt }) =>
        kind === 'not-seen' ? [{ from: since ?? happenedAt, to: happenedAt }] : [],
      )
      .toSorted((a, b) => a.from - b.from),
    members: listMembers(input),
    runs,
    range:
      run?.startedAt == null ? getTimeRange(input, entries) : { from: run.startedAt, to: run.endedAt ?? input.madeAt },
  };
}

/**
 * A reboot can fall between two probes, so its member counts as stopped from when the step was sent. If the report's run
 * has not succeeded, any other stop leaves its member's state unknown until a step or a probe shows it.
 */
function markStops({ kind, entries, runs }: ReportSubjectInput): readonly TimelineEntry[] {
  const states = new Map<string, MemberState>();
  for (const run of runs) {
    for (const step of run.steps.filter(({ takenBy }) => takenBy === undefined)) {
      const key = `${step.member} ${step.startedAt}`;
      const stepKind = getStepKind(step);
      if (stepKind === 'reboot' && hasActed(step)) states.set(key, 'stopped');
      else if (kind === 'run' && run.state !== 'succeeded' && getStepTraits(stepKind).stopsDaemon)
        states.set(key, 'unknown');
    }
  }
  return entries.map((entry) => {
    const state = entry.kind === 'step-started' ? states.get(`${entry.member} ${entry.happenedAt}`) : undefined;
    return state === undefined ? entry : { ...entry, kind: 'member-state', state };
  });
}

function readRecord({ record, entries }: ReportSubjectInput): IncidentRecord {
  return record ?? readTimelineRecord(entries.toSorted((a, b) => a.sequence - b.sequence));
}

function findOnset({ problems, isFromTimeline }: IncidentRecord): number | null {
  if (isFromTimeline === true || problems.length === 0) return null;
  return problems.reduce((first, { from }) => Math.min(first, from), Infinity);
}

/** The problem that did the most harm comes first. */
export function listWorstProblems({ problems, members, knownUntil }: ReportSubject): readonly ProblemRow[] {
  return sortByHarm(problems, members.length, knownUntil);
}

function listMembers({ members, entries }: ReportSubjectInput): readonly string[] {
  const mentioned = entries.flatMap(({ member }) => (member === null ? [] : [member as string]));
  const configured = new Set(members);
  return [...members, ...[...new Set(mentioned)].filter((name) => !configured.has(name)).sort(compare)];
}

function getTimeRange(input: ReportSubjectInput, entries: readonly OrderedEntry[]): TimeRange | null {
  const first = entries[0]?.entry;
  const last = entries.findLast(({ entry }) => !isAboutReport(entry))?.entry;
  if (first === undefined || last === undefined) return null;
  const to = isOngoing(input) ? Math.max(last.happenedAt, input.madeAt) : last.happenedAt;
  return { from: first.happenedAt, to };
}

/** The report itself can be written days later. */
function isAboutReport({ kind, says: [payload] = [] }: TimelineEntry): boolean {
  return kind === 'note' && payload !== undefined && 'incident' in payload;
}

function isOngoing({ kind, incident, runs }: ReportSubjectInput): boolean {
  if (kind === 'incident') return incident !== null && incident.state !== 'resolved';
  return kind === 'run' && runs.some(({ endedAt }) => endedAt === null);
}

/** Compares by code unit, so that the order does not depend on the locale. */
function compare(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
