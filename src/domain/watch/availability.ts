/**
 * Computes availability from the timeline: how long the cluster was healthy, unhealthy or in an unknown state during a
 * period, and when members changed revision. Unobserved time counts as unknown: between two probes with different
 * results, before the first probe, after the last probe, and during gaps in monitoring.
 */
import { getFindingTraits } from '../finding/finding-kinds.ts';
import { getReportedState, type MemberState, type TimelineEntry } from '../timeline/timeline.ts';

interface Period {
  /** Epoch ms. */
  readonly from: number;
  readonly to: number;
}

export interface AvailabilityHistory {
  readonly healthyMs: number;
  readonly unhealthyMs: number;
  readonly unknownMs: number;
  /** Oldest first. */
  readonly outages: readonly Period[];
  /** Entries of kind `revision-changed`, oldest first. */
  readonly revisions: readonly TimelineEntry[];
}

export interface HistoryOptions extends Period {
  /** The time of the last probe (epoch ms), or null if there was none. */
  readonly lastProbeAt: number | null;
  readonly members: readonly string[];
}

const DOWN_STATES: ReadonlySet<MemberState> = new Set(['waiting', 'crash-looping', 'stopped', 'patched']);

export function computeHistory(entries: readonly TimelineEntry[], options: HistoryOptions): AvailabilityHistory {
  const { from, to } = options;
  const periods: Record<Health, Period[]> = { 'in-step': [], out: [], unknown: [] };
  const replay: ReplayState = { states: new Map(), findings: new Set(), openGaps: 0 };
  let at = from;
  for (const change of listChanges(entries, options)) {
    const until = Math.min(to, change.at);
    if (until > at) {
      appendPeriod(periods[getHealth(replay, options.members)], { from: at, to: until });
      at = until;
    }
    change.apply(replay);
  }
  if (to > at) appendPeriod(periods[getHealth(replay, options.members)], { from: at, to });
  return {
    healthyMs: sumDurations(periods['in-step']),
    unhealthyMs: sumDurations(periods.out),
    unknownMs: sumDurations(periods.unknown),
    outages: periods.out,
    revisions: entries.filter(
      ({ kind, happenedAt }) => kind === 'revision-changed' && happenedAt >= from && happenedAt <= to,
    ),
  };
}

/**
 * Returns the fraction of the observed time during which the cluster was healthy, from 0 to 1. Null if nothing was
 * observed.
 */
export function computeAvailability({ healthyMs, unhealthyMs }: AvailabilityHistory): number | null {
  return healthyMs + unhealthyMs === 0 ? null : healthyMs / (healthyMs + unhealthyMs);
}

type Health = 'in-step' | 'out' | 'unknown';

interface ReplayState {
  readonly states: Map<string, MemberState>;
  /** The keys of the active findings that make the cluster unhealthy. */
  readonly findings: Set<string>;
  /** The number of overlapping observation gaps. The state is unknown while this is above 0. */
  openGaps: number;
}

interface Change {
  readonly at: number;
  readonly apply: (replay: ReplayState) => void;
}

function getHealth({ states, findings, openGaps }: ReplayState, members: readonly string[]): Health {
  const memberStates = members.map((member) => states.get(member) ?? 'unknown');
  if (openGaps > 0) return 'unknown';
  if (findings.size > 0 || memberStates.some((state) => DOWN_STATES.has(state))) return 'out';
  return memberStates.every((state) => state === 'serving') ? 'in-step' : 'unknown';
}

/** Returns the state changes in chronological order. Changes with the same time stay in recording order. */
function listChanges(entries: readonly TimelineEntry[], { lastProbeAt }: HistoryOptions): readonly Change[] {
  const lastChangeAt = new Map<string, number>();
  const changes = withoutRepeats(entries).flatMap((entry) => {
    const entryChanges = toChanges(entry, lastChangeAt);
    const isRelevant = entryChanges.length > 0 || entry.kind === 'not-seen';
    return isRelevant && entry.since !== undefined && entry.since < entry.happenedAt
      ? [...entryChanges, ...buildObservationGap(entry.since, entry.happenedAt)]
      : entryChanges;
  });
  const finalGap = [
    { at: lastProbeAt ?? Number.NEGATIVE_INFINITY, apply: (replay: ReplayState): void => void (replay.openGaps += 1) },
  ];
  return [...changes, ...finalGap].toSorted((a, b) => a.at - b.at);
}

/**
 * Drops entries that repeat a member's state. The member is assumed to have stayed in that state, so they add no
 * observation gap.
 */
function withoutRepeats(entries: readonly TimelineEntry[]): readonly TimelineEntry[] {
  const previous = new Map<string | null, MemberState>();
  return entries.filter((entry) => {
    const state = getReportedState(entry);
    if (state === null) return true;
    const isNew = previous.get(entry.member) !== state;
    previous.set(entry.member, state);
    return isNew;
  });
}

function buildObservationGap(from: number, to: number): readonly Change[] {
  return [
    { at: from, apply: (replay) => void (replay.openGaps += 1) },
    { at: to, apply: (replay) => void (replay.openGaps -= 1) },
  ];
}

function toChanges(entry: TimelineEntry, lastChangeAt: Map<string, number>): readonly Change[] {
  const { kind, member, finding, members = [], happenedAt } = entry;
  const state = getReportedState(entry);
  if (member !== null && state !== null) {
    return [{ at: happenedAt, apply: ({ states }) => void states.set(member, state) }];
  }
  if (finding === undefined || getFindingTraits(finding).unhealthy !== true) return [];
  if (kind !== 'finding-appeared' && kind !== 'finding-cleared') return [];
  const key = `${finding}@${members.join(',')}`;
  // A finding can be dated by a log line that is older than the previous clearing of the same finding. Keep the changes
  // in order.
  const at = Math.max(happenedAt, lastChangeAt.get(key) ?? happenedAt);
  lastChangeAt.set(key, at);
  return [
    {
      at,
      apply: ({ findings }) => void (kind === 'finding-appeared' ? findings.add(key) : findings.delete(key)),
    },
  ];
}

function appendPeriod(periods: Period[], period: Period): void {
  const last = periods.at(-1);
  if (last?.to === period.from) periods[periods.length - 1] = { from: last.from, to: period.to };
  else periods.push(period);
}

function sumDurations(periods: readonly Period[]): number {
  return periods.reduce((sum, { from, to }) => sum + to - from, 0);
}
