/**
 * Reads a cluster's health from the timeline of Lockstep 0.4.0 and earlier, which kept no record of problems. Unobserved
 * time counts as unknown: between two probes with different results, before the first probe, and during gaps.
 */
import { getFindingTraits } from '../finding/finding-kinds.ts';
import { getReportedState, type TimelineEntry } from '../timeline/timeline.ts';
import type { MemberState } from '../cluster/member-state.ts';
import type { HealthPeriod } from '../problems/record.ts';

const DOWN_STATES: ReadonlySet<MemberState> = new Set(['waiting', 'crash-looping', 'stopped', 'patched']);

/** `until` is the time of that version's last probe. */
export function replayHealth(
  entries: readonly TimelineEntry[],
  members: readonly string[],
  until: number,
): readonly HealthPeriod[] {
  const periods: HealthPeriod[] = [];
  const replay: ReplayState = { states: new Map(), findings: new Set(), openGaps: 0 };
  const changes = listChanges(entries);
  for (const [index, { at, apply }] of changes.entries()) {
    apply(replay);
    const to = Math.min(until, changes[index + 1]?.at ?? until);
    if (to > at) appendPeriod(periods, { health: getHealth(replay, members), from: at, to });
  }
  return periods;
}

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

function getHealth({ states, findings, openGaps }: ReplayState, members: readonly string[]): HealthPeriod['health'] {
  const memberStates = members.map((member) => states.get(member) ?? 'unknown');
  if (openGaps > 0) return 'unknown';
  if (findings.size > 0 || memberStates.some((state) => DOWN_STATES.has(state))) return 'unhealthy';
  return memberStates.every((state) => state === 'serving') ? 'healthy' : 'unknown';
}

/** Returns the state changes in chronological order. Changes with the same time stay in recording order. */
function listChanges(entries: readonly TimelineEntry[]): readonly Change[] {
  const lastChangeAt = new Map<string, number>();
  const changes = withoutRepeats(entries).flatMap((entry) => {
    const entryChanges = toChanges(entry, lastChangeAt);
    const isRelevant = entryChanges.length > 0 || entry.kind === 'not-seen';
    return isRelevant && entry.since !== undefined && entry.since < entry.happenedAt
      ? [...entryChanges, ...buildObservationGap(entry.since, entry.happenedAt)]
      : entryChanges;
  });
  return changes.toSorted((a, b) => a.at - b.at);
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

function appendPeriod(periods: HealthPeriod[], period: HealthPeriod): void {
  const last = periods.at(-1);
  if (last?.health === period.health) periods[periods.length - 1] = { ...last, to: period.to };
  else periods.push(period);
}
