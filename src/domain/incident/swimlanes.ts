/**
 * Computes each member's state over time and, from that, the cluster's outages, for the timeline chart and the impact
 * summary. A probe observes a state but not when it began. The change happened between the last probe that saw the
 * previous state (`since`) and the probe that saw the new one, so both bounds are kept. Without a probe on one side,
 * there is only a lower bound.
 */
import { getReportedState, type TimelineEntry } from '../timeline/timeline.ts';
import type { MemberState } from '../cluster/member-state.ts';
import { getStepKind, hasActed } from '../run/steps.ts';
import type { DurationRange } from '../time/units.ts';
import { ONSET_MARGIN_MS, type ReportSubject, type TimeRange } from './report-subject.ts';

/** Whether a different, known state was observed before and after a period, within the report's time range. */
interface ObservedEnds {
  readonly isStartObserved: boolean;
  readonly isEndObserved: boolean;
}

export interface StateSegment extends ObservedEnds {
  readonly state: MemberState;
  /** When the state was first observed (epoch ms). */
  readonly from: number;
  /**
   * When the previous state was last observed. Equal to `from` if there is no earlier observation or the exact time is
   * known.
   */
  readonly earliest: number;
  /** When the state was last observed. */
  readonly until: number;
  /** When a different state was observed, or the end of the report's time range. */
  readonly to: number;
  /** The sequence number of the timeline entry that reports the state. */
  readonly sequence: number;
  /** The member has none of the incident's problems, and was in this state before it began or for a planned reboot. */
  readonly isUnrelated?: true;
}

export interface Swimlane {
  readonly cluster: string | null;
  readonly member: string;
  /** Oldest first and non-overlapping. There is no segment before the first probe. */
  readonly segments: readonly StateSegment[];
}

/** The states that count as downtime. `unknown` counts as neither downtime nor uptime. */
const DOWN_STATES: ReadonlySet<MemberState> = new Set([
  'waiting',
  'crash-looping',
  'stopped',
  'patched',
  'unreachable',
]);

export function isDownState(state: MemberState): boolean {
  return DOWN_STATES.has(state);
}

export function isDowntime({ state, isUnrelated }: StateSegment): boolean {
  return isDownState(state) && isUnrelated !== true;
}

/** Builds one swimlane per member, including members without any known state. */
export function buildSwimlanes(subject: ReportSubject): readonly Swimlane[] {
  const { members, states, cluster } = subject;
  const byMember = new Map<string, TimelineEntry[]>();
  for (const entry of states) {
    const key = `${entry.cluster ?? ''}/${entry.member ?? ''}`;
    const existing = byMember.get(key);
    if (existing === undefined) byMember.set(key, [entry]);
    else existing.push(entry);
  }
  if (cluster !== null)
    return members.map((member) => buildSwimlane(cluster, member, byMember.get(`${cluster}/${member}`), subject));
  return [...byMember.values()].flatMap((entries) => {
    const [first] = entries;
    return first?.member == null ? [] : [buildSwimlane(first.cluster, first.member, entries, subject)];
  });
}

function buildSwimlane(
  cluster: string | null,
  member: string,
  entries: readonly TimelineEntry[] | undefined,
  { kind, range: whole, lastProbeAt, onset, record, runs }: ReportSubject,
): Swimlane {
  if (whole === null || entries === undefined) return { cluster, member, segments: [] };
  // An incident's timeline also has the older findings that were open, but their downtime is not the incident's.
  const range = { ...whole, from: Math.min(whole.to, Math.max(whole.from, (onset ?? -Infinity) - ONSET_MARGIN_MS)) };
  const isAffected = onset === null || record.problems.some((problem) => problem.member === member);
  const reboots = runs
    .flatMap(({ steps }) => steps)
    .filter((step) => step.member === member && getStepKind(step) === 'reboot' && hasActed(step));
  const segments: StateSegment[] = [];
  const changes = listStateChanges(entries);
  for (const [at, { state, happenedAt, since, sequence }] of changes.entries()) {
    if (happenedAt > range.to) break;
    const next = changes[at + 1];
    const to = Math.min(next?.happenedAt ?? range.to, range.to);
    if (to < range.from || (to === range.from && happenedAt < range.from)) continue;
    // Older downtime counts from the onset. A member that was online stays so, or another's early stop would look like a full outage.
    const countedFrom = isDownState(state) ? Math.max(range.from, onset ?? range.from) : range.from;
    const from = happenedAt >= range.from ? happenedAt : Math.min(to, countedFrom);
    // An incident's range begins with the probe that found the fault, and the probe before that bounds its start.
    const bound = kind === 'incident' && happenedAt >= range.from ? Number.NEGATIVE_INFINITY : range.from;
    const known = Math.min(segments.at(-1)?.from ?? bound, kind === 'incident' ? bound : Infinity);
    const earliest = Math.max(Math.min(since ?? from, from), Math.min(known, from));
    const lastSeenAt = next === undefined ? (lastProbeAt ?? from) : (next.since ?? next.happenedAt);
    const until = Math.max(from, Math.min(lastSeenAt, to));
    // A run begins with a probe of all members, so a later change has happened during the run.
    const lastSeenBefore = kind === 'run' ? happenedAt : (since ?? happenedAt);
    const isStartObserved = (changes[at - 1]?.state ?? 'unknown') !== 'unknown' && lastSeenBefore >= bound;
    const isEndObserved = next !== undefined && next.state !== 'unknown' && next.happenedAt <= range.to;
    const segment = { state, from, earliest, until, to, sequence, isStartObserved, isEndObserved };
    const isPlanned = reboots.some(({ startedAt, endedAt }) => (startedAt ?? to) < to && (endedAt ?? from) >= from);
    const isUnrelated = !isAffected && isDownState(state) && (happenedAt < range.from || isPlanned);
    segments.push(isUnrelated ? { ...segment, isUnrelated } : segment);
  }
  return { cluster, member, segments };
}

/**
 * Returns only the timeline entries that change a member's state. A run's step and the next probe may report the same
 * state, and the first report marks its start.
 */
function listStateChanges(
  entries: readonly TimelineEntry[],
): readonly (TimelineEntry & { readonly state: MemberState })[] {
  let previous: MemberState | null = null;
  return entries.flatMap((entry) => {
    const state = getReportedState(entry);
    if (state === null || state === previous) return [];
    previous = state;
    return [{ ...entry, state }];
  });
}

/** A period of downtime. Its bounds are only as precise as the probes: it lasted at least from `from` to `until`. */
export interface Outage extends TimeRange, ObservedEnds {
  /** The last time at which the outage was observed not to have started. */
  readonly earliest: number;
  /** The last time at which the outage was still observed. It ended between this time and `to`. */
  readonly until: number;
  /** Whether all members with a known state were offline. */
  readonly whole: boolean;
}

/**
 * Returns the periods in which at least one member was offline. A period is split wherever a partial outage becomes a
 * full outage, or the reverse.
 */
export function findOutages(lanes: readonly Swimlane[]): readonly Outage[] {
  const slices = sweep(lanes).flatMap(({ out, known, ...slice }) =>
    out === 0 ? [] : [{ ...slice, whole: out === known }],
  );
  return mergeAdjacent(slices, (one, next) => one.whole === next.whole);
}

type Period = Omit<Outage, 'whole'>;

interface Slice extends Period {
  readonly out: number;
  readonly known: number;
}

interface Transition {
  /** The earliest time at which this change of member state can have happened. */
  readonly earliest: number;
  readonly isObserved: boolean;
  readonly out: number;
  readonly known: number;
}

/** A state that is unknown between two known ones only widens the time within which the member changed. */
function bridgeUnknown(segments: readonly StateSegment[]): readonly StateSegment[] {
  const isBridged = (index: number): boolean => {
    const [before, gap, after] = [segments[index - 1], segments[index], segments[index + 1]];
    if (before === undefined || after === undefined || gap?.state !== 'unknown') return false;
    return isDownState(before.state) || isDownState(after.state);
  };
  return segments.flatMap((segment, index) => {
    if (isBridged(index)) return [];
    const [before, after] = [segments[index - 2], segments[index + 2]];
    return {
      ...segment,
      ...(isBridged(index - 1) && before !== undefined && { earliest: before.until, isStartObserved: true }),
      ...(isBridged(index + 1) && after !== undefined && { to: after.from, isEndObserved: true }),
    };
  });
}

function sweep(lanes: readonly Swimlane[]): readonly Slice[] {
  const transitions = new Map<number, Transition>();
  const addTransition = (at: number, { earliest, isObserved, out, known }: Transition): void => {
    const existing = transitions.get(at) ?? { earliest, isObserved, out: 0, known: 0 };
    transitions.set(at, {
      earliest: Math.min(existing.earliest, earliest),
      isObserved: existing.isObserved && isObserved,
      out: existing.out + out,
      known: existing.known + known,
    });
  };
  for (const { segments } of lanes) {
    for (const { state, from, earliest, until, to, isStartObserved, isEndObserved, isUnrelated } of bridgeUnknown(
      segments,
    )) {
      if (state === 'unknown' || isUnrelated) continue;
      // Only a member that is down can make an outage longer than it was observed to be.
      const out = isDownState(state) ? 1 : 0;
      addTransition(from, { earliest, isObserved: isStartObserved || out === 0, out, known: 1 });
      const lastSeenAt = out === 0 && !isEndObserved ? to : until;
      addTransition(to, { earliest: lastSeenAt, isObserved: isEndObserved || out === 0, out: -out, known: -1 });
    }
  }
  const sorted = [...transitions.entries()].sort(([a], [b]) => a - b);
  let [out, known] = [0, 0];
  return sorted.flatMap(([from, begin], index) => {
    out += begin.out;
    known += begin.known;
    const [to, end] = sorted[index + 1] ?? [];
    if (to === undefined || end === undefined) return [];
    const ends = { isStartObserved: begin.isObserved, isEndObserved: end.isObserved };
    return [{ ...ends, from, to, earliest: begin.earliest, until: Math.max(from, end.earliest), out, known }];
  });
}

/** The lower bound leaves out the `gaps`, in which the outage may have been interrupted. */
export function getOutageDuration(outages: readonly Period[], gaps: readonly TimeRange[] = []): DurationRange {
  let [min, max] = [0, 0];
  for (const { from, to, earliest, until, isStartObserved, isEndObserved } of mergeAdjacent(outages)) {
    min += Math.max(0, until - from - measureGaps(gaps, { from, to: until }));
    max += isStartObserved && isEndObserved ? to - earliest : Infinity;
  }
  return { least: min, most: max };
}

/** Returns how much of the range the gaps cover. They are sorted by their start, and those of two clusters can overlap. */
export function measureGaps(gaps: readonly TimeRange[], range: TimeRange): number {
  let [total, at] = [0, range.from];
  for (const { from, to } of gaps) {
    total += Math.max(0, Math.min(to, range.to) - Math.max(from, at));
    at = Math.max(at, to);
  }
  return total;
}

/** Merges adjacent ranges, so that the uncertainty at their boundary is not counted. */
function mergeAdjacent<T extends Period>(
  ranges: readonly T[],
  isAlike: (one: T, next: T) => boolean = () => true,
): readonly T[] {
  const result: T[] = [];
  for (const range of ranges) {
    const previous = result.at(-1);
    const { from, to, until, isEndObserved } = range;
    if (previous?.to === from && isAlike(previous, range))
      result[result.length - 1] = { ...previous, to, until, isEndObserved };
    else result.push(range);
  }
  return result;
}

/** Returns how long the member was observed to be offline. */
export function getMemberDowntime({ segments }: Swimlane, gaps: readonly TimeRange[] = []): DurationRange {
  return getOutageDuration(bridgeUnknown(segments).filter(isDowntime), gaps);
}
