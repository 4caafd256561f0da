/**
 * What each member did over time, and from that when the cluster was out: the values behind the picture and the impact. Pure.
 * A look sees a state, not the moment at which it began: that lies between the last look that saw something else (`since`) and
 * this one, and both ends stay in the value.
 */
import { toldState, type MemberState, type TimelineEntry } from './timeline.ts';
import type { ReportSubject, TimeRange } from './subject.ts';

export interface Segment {
  readonly state: MemberState;
  /** First moment, ms UTC, at which it was seen so. */
  readonly from: number;
  /** Last moment at which it was seen not to be so yet; equal to `from` where nothing was seen before, or the moment is known. */
  readonly earliest: number;
  /** When something else was seen, or the end of the range. */
  readonly to: number;
  /** Entry that tells it. */
  readonly sequence: number;
}

export interface Lane {
  readonly cluster: string | null;
  readonly member: string;
  /** Oldest first, without overlaps; nothing before the first look. */
  readonly segments: readonly Segment[];
}

/** What is not serving, each of which somebody has to wait for. `unknown` is neither. */
const OUT: ReadonlySet<MemberState> = new Set(['waiting', 'crash-looping', 'stopped', 'patched', 'unreachable']);

function isOut(state: MemberState): boolean {
  return OUT.has(state);
}

/** One lane per member, those without any known state included. */
export function lanesOf(subject: ReportSubject): readonly Lane[] {
  const { range, members, states, cluster } = subject;
  const byMember = new Map<string, TimelineEntry[]>();
  for (const entry of states) {
    const key = `${entry.cluster ?? ''}/${entry.member ?? ''}`;
    const there = byMember.get(key);
    if (there === undefined) byMember.set(key, [entry]);
    else there.push(entry);
  }
  if (cluster !== null)
    return members.map((member) => laneOf(cluster, member, byMember.get(`${cluster}/${member}`), range));
  return [...byMember.values()].flatMap((entries) => {
    const [first] = entries;
    return first?.member == null ? [] : [laneOf(first.cluster, first.member, entries, range)];
  });
}

function laneOf(
  cluster: string | null,
  member: string,
  entries: readonly TimelineEntry[] | undefined,
  range: TimeRange | null,
): Lane {
  if (range === null || entries === undefined) return { cluster, member, segments: [] };
  const segments: Segment[] = [];
  const changes = changesIn(entries).filter(({ happenedAt }) => happenedAt <= range.to);
  for (const [at, { state, happenedAt, since, sequence }] of changes.entries()) {
    const to = changes[at + 1]?.happenedAt ?? range.to;
    if (to < range.from || (to === range.from && happenedAt < range.from)) continue;
    const from = Math.max(happenedAt, range.from);
    const known = segments.at(-1)?.from ?? range.from;
    const earliest = Math.max(Math.min(since ?? from, from), Math.min(known, from));
    segments.push({ state, from, earliest, to, sequence });
  }
  return { cluster, member, segments };
}

/** What a step saw, the next look sees again: the first of them tells when it began. */
function changesIn(entries: readonly TimelineEntry[]): readonly (TimelineEntry & { readonly state: MemberState })[] {
  let before: MemberState | null = null;
  return entries.flatMap((entry) => {
    const state = toldState(entry);
    if (state === null || state === before) return [];
    before = state;
    return [{ ...entry, state }];
  });
}

/** As with a segment, its ends are known only as well as somebody looked: it lasted from `from` to `until` at least. */
export interface Outage extends TimeRange {
  /** Last moment at which it had not begun yet. */
  readonly earliest: number;
  /** Last moment at which it was still so; it ended between this and `to`. */
  readonly until: number;
  /** No member whose state is known serves. */
  readonly whole: boolean;
}

/** Times in which at least one member was seen not to serve, cut where it begins or ends to be all of them. */
export function outagesOf(lanes: readonly Lane[]): readonly Outage[] {
  const found: Outage[] = [];
  for (const { from, to, earliest, until, out, known } of sweep(lanes)) {
    if (out === 0) continue;
    const whole = out === known;
    const before = found.at(-1);
    if (before !== undefined && before.to === from && before.whole === whole)
      found[found.length - 1] = { ...before, to, until };
    else found.push({ from, to, earliest, until, whole });
  }
  return found;
}

interface Slice extends Omit<Outage, 'whole'> {
  readonly out: number;
  readonly known: number;
}

interface Turn {
  /** Since when what turns here may have been so. */
  readonly earliest: number;
  readonly out: number;
  readonly known: number;
}

function sweep(lanes: readonly Lane[]): readonly Slice[] {
  const turns = new Map<number, Turn>();
  const turn = (at: number, earliest: number, out: number, known: number): void => {
    const there = turns.get(at) ?? { earliest, out: 0, known: 0 };
    turns.set(at, {
      earliest: Math.min(there.earliest, earliest),
      out: there.out + out,
      known: there.known + known,
    });
  };
  for (const { segments } of lanes) {
    for (const [index, { state, from, earliest, to }] of segments.entries()) {
      if (state === 'unknown') continue;
      turn(from, earliest, isOut(state) ? 1 : 0, 1);
      turn(to, segments[index + 1]?.earliest ?? to, isOut(state) ? -1 : 0, -1);
    }
  }
  const moments = [...turns.entries()].sort(([a], [b]) => a - b);
  let [out, known] = [0, 0];
  return moments.flatMap(([from, begin], index) => {
    out += begin.out;
    known += begin.known;
    const [to, end] = moments[index + 1] ?? [];
    if (to === undefined || end === undefined) return [];
    return [{ from, to, earliest: begin.earliest, until: Math.max(from, end.earliest), out, known }];
  });
}

/** How long something lasted, ms: no shorter, and no longer. Both are the same where its beginning and its end are known. */
export interface Length {
  readonly least: number;
  readonly most: number;
}

export function lengthOf(outages: readonly Pick<Outage, 'from' | 'to' | 'earliest' | 'until'>[]): Length {
  let [least, most] = [0, 0];
  for (const { from, to, earliest, until } of joined(outages)) {
    least += Math.max(0, until - from);
    most += to - earliest;
  }
  return { least, most };
}

/** What follows without a break is one: what is not known of the moment between them is no part of its length. */
function joined<T extends Pick<Outage, 'from' | 'to' | 'until'>>(ranges: readonly T[]): readonly T[] {
  const found: T[] = [];
  for (const range of ranges) {
    const before = found.at(-1);
    if (before?.to === range.from) found[found.length - 1] = { ...before, to: range.to, until: range.until };
    else found.push(range);
  }
  return found;
}

/** How long that member was seen not to serve. */
export function outOf({ segments }: Lane): Length {
  return lengthOf(
    segments.flatMap((segment, index) =>
      isOut(segment.state) ? [{ ...segment, until: segments[index + 1]?.earliest ?? segment.to }] : [],
    ),
  );
}
