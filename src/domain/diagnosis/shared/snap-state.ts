/** Reads the state of a member's snap: its changes, its last refresh and the channel that it tracks. */
import { toSingleLine } from '../../common/truncate.ts';
import type { Evidence } from '../../finding/finding.ts';
import type { MemberFacts, SnapChange } from '../../observation/observation.ts';
import type { ReachableMember } from '../diagnosis-context.ts';
import { snapEvidence } from './rule-helpers.ts';

/**
 * Statuses of a snapd change that is in progress. `Wait` is excluded: such a change is finished except for a host
 * reboot.
 */
const IN_PROGRESS: ReadonlySet<string> = new Set(['Do', 'Doing', 'Undo', 'Undoing', 'Abort']);

/**
 * Returns whether a snapd change affects or may affect LXD. A general refresh does not list its snaps in the summary.
 */
export function affectsLxd({ summary }: SnapChange): boolean {
  return /\blxd\b/i.test(summary) || !/"[^"]+"/.test(summary);
}

export function listActiveChanges(node: ReachableMember): readonly SnapChange[] {
  return (node.facts.changes ?? []).filter((change) => IN_PROGRESS.has(change.status) && affectsLxd(change));
}

export function hasActiveChange(node: ReachableMember): boolean {
  return listActiveChanges(node).length > 0;
}

/** Returns whether LXD was stopped by a snapd change that is in progress, rather than by an operator. */
export function isStoppedByRefresh(node: ReachableMember): boolean {
  // snapd removes the units while it switches revisions.
  const isStopped =
    node.phase === 'stopped' || (node.phase === 'unknown' && node.facts.unit === null && node.facts.process === null);
  return isStopped && hasActiveChange(node);
}

/** A refresh takes about this long to get to the start of LXD, so until then a daemon that is down does not block it. */
const NEW_CHANGE_MS = 60_000;

/** Whether the change has only just begun. Without snapd's API, its start is known to the minute, and only in UTC. */
export function isNewChange({ begun, spawn }: SnapChange, now: number): boolean {
  if (begun != null) return now - begun < NEW_CHANGE_MS;
  return [now, now - NEW_CHANGE_MS].some((at) => spawn === `today at ${new Date(at).toISOString().slice(11, 16)} UTC`);
}

/**
 * Returns the last refresh or install of LXD if it failed. snapd has then restored the previous revision, and the next
 * attempt may fail too.
 */
export function findFailedRefresh(facts: Pick<MemberFacts, 'changes'>): SnapChange | null {
  const last = findLastRefresh(facts);
  return last?.status === 'Error' || last?.status === 'Undone' ? last : null;
}

export function findLastRefresh({ changes }: Pick<MemberFacts, 'changes'>): SnapChange | null {
  const isRefresh = ({ summary }: SnapChange): boolean => /^(?:auto-)?refresh\b|^install\b/i.test(summary);
  return (changes ?? []).findLast((change) => isRefresh(change) && affectsLxd(change)) ?? null;
}

export function changeEvidence(node: ReachableMember, { id, status, summary }: SnapChange): Evidence {
  return snapEvidence(node, { shows: 'change', id, status, text: summary });
}

/**
 * Returns false for a locally installed snap (a revision such as `x1`), which the snap store does not know and never
 * refreshes automatically.
 */
export function isFromSnapStore({ facts }: ReachableMember): boolean {
  return facts.snap?.revision.startsWith('x') !== true;
}

/**
 * Returns the distinct channels that the members track, each on a single line. The values are untrusted member output.
 */
export function listTrackedChannels(nodes: readonly ReachableMember[]): readonly string[] {
  return [...new Set(nodes.flatMap((node) => node.facts.snap?.tracking ?? []))].map(toSingleLine);
}
