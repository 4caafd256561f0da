/**
 * Selects the lead-up of an incident: timeline entries that were recorded before it was opened but belong in its
 * timeline. These entries keep their position and hash. The entry that opens the incident lists them, so the hash chain
 * covers the link.
 *
 * The lead-up is everything recorded since the problem began, or since the last resolution if that is later. If the
 * cause is known, it also includes the entry that first reported the cause, regardless of its age.
 */
import { type FindingKind, isAdvisory, getProblemTraits } from '../finding/finding-kinds.ts';
import type { IncidentId } from '../common/ids.ts';
import { isHealthyKind } from '../finding/finding.ts';
import { DAY_MS } from '../time/units.ts';
import { getReportedState, type TimelineEntry } from '../timeline/timeline.ts';
import { hasImpact, NO_IMPACT } from '../cluster/impact.ts';
import { findImpact } from './incident-impact.ts';
import { isDownState } from './swimlanes.ts';

/** What the caller that opens an incident knows about its cause. */
export interface IncidentCause {
  /** The findings for which the incident is opened. */
  readonly findings: readonly FindingKind[];
  /** When the problem was first observed (epoch ms), or null if unknown. */
  readonly since: number | null;
  /** The cluster's headline, if the caller has one. */
  readonly headline?: string;
}

export interface IncidentOpening {
  readonly incident: IncidentId;
  /** Epoch ms. */
  readonly at: number;
  /** Null if a user opens the incident. Every active finding except advisories then counts as a cause. */
  readonly because: IncidentCause | null;
}

/**
 * Timeline entries older than this are assumed to be unrelated to a new incident or to describe a long-standing
 * condition.
 */
export const MAX_LEAD_UP_MS = DAY_MS;
const MAX_LEAD_UP_ENTRIES = 200;

/**
 * Returns the sequence numbers of the timeline entries that led up to the incident, oldest first. `entries` must be the
 * cluster's entries in sequence order.
 */
export function findLeadUp(entries: readonly TimelineEntry[], opening: IncidentOpening): readonly number[] {
  const { because } = opening;
  const isCause = (kind: FindingKind): boolean =>
    because === null ? !isAdvisory(kind) : because.findings.includes(kind);
  const { active, began } = findActiveProblems(entries, isCause);
  const isRecent = ({ recordedAt }: TimelineEntry): boolean => opening.at - recordedAt <= MAX_LEAD_UP_MS;
  const lastEnd = entries.findLast(({ kind }) => kind === 'incident-resolved')?.sequence ?? 0;
  const isSinceOnset = ({ sequence, recordedAt }: TimelineEntry): boolean =>
    (began !== null && sequence >= Math.max(began, lastEnd)) || (because?.since != null && recordedAt >= because.since);
  const isKnownCause = ({ kind }: TimelineEntry): boolean => because !== null && kind === 'finding-appeared';
  const impact = entries.findLast((entry) => findImpact(entry) !== undefined);
  const isOngoingImpact = (entry: TimelineEntry): boolean =>
    entry === impact && hasImpact(findImpact(entry) ?? NO_IMPACT);
  return entries
    .filter((entry) => {
      if (entry.incident === opening.incident) return false;
      if (isOngoingImpact(entry)) return true;
      if (active.has(entry)) return isRecent(entry) || isKnownCause(entry);
      return entry.incident === null && isRecent(entry) && isSinceOnset(entry);
    })
    .slice(-MAX_LEAD_UP_ENTRIES)
    .map(({ sequence }) => sequence);
}

interface ActiveProblems {
  /** The timeline entries that report problems that are still active. */
  readonly active: ReadonlySet<TimelineEntry>;
  /**
   * Sequence number of the first timeline entry of the probe that first observed the problem. Null if there is no
   * active problem.
   */
  readonly began: number | null;
}

function findActiveProblems(
  entries: readonly TimelineEntry[],
  isCause: (kind: FindingKind) => boolean,
): ActiveProblems {
  const active = new Map<string, TimelineEntry>();
  let began: number | null = null;
  for (const batch of groupByProbe(entries)) {
    for (const entry of batch) applyEntry(active, entry, isCause);
    if (active.size === 0) began = null;
    else began ??= batch[0]?.sequence ?? null;
  }
  return { active: new Set(active.values()), began };
}

/**
 * Groups timeline entries that were written in the same transaction. If one probe clears a finding and reports another,
 * the cluster was not healthy in between.
 */
function groupByProbe(entries: readonly TimelineEntry[]): readonly (readonly TimelineEntry[])[] {
  const batches: TimelineEntry[][] = [];
  for (const entry of entries) {
    const batch = batches.at(-1);
    if (batch?.[0]?.recordedAt === entry.recordedAt) batch.push(entry);
    else batches.push([entry]);
  }
  return batches;
}

function applyEntry(
  active: Map<string, TimelineEntry>,
  entry: TimelineEntry,
  isCause: (kind: FindingKind) => boolean,
): void {
  const { kind, member, finding, members = [] } = entry;
  const state = getReportedState(entry);
  if (state !== null) {
    if (isDownState(state)) active.set(`member ${member}`, entry);
    else active.delete(`member ${member}`);
  }
  // A finding about a member that was removed never clears.
  if (isHealthyKind(finding)) for (const [key, one] of active) if (one.kind === 'finding-appeared') active.delete(key);
  if (finding === undefined || isHealthyKind(finding)) return;
  // A finding can clear on one member at a time.
  for (const name of members.length === 0 || getProblemTraits(finding).isClusterWide ? [''] : members) {
    if (kind === 'finding-cleared') active.delete(`${finding}@${name}`);
    if (kind === 'finding-appeared' && isCause(finding)) active.set(`${finding}@${name}`, entry);
  }
}
