/** What the timeline says of looks: what changed since the one before. */
import { formatDuration } from './time.ts';
import type { MemberState } from '../domain/timeline/timeline.ts';

const MEMBER_STATE_MESSAGES: Readonly<Record<MemberState, string>> = {
  serving: 'serves',
  waiting: 'waits for the others',
  'crash-looping': 'starts and fails again and again',
  stopped: 'is stopped',
  patched: 'has a correction waiting for its next start',
  unreachable: 'does not answer',
  unknown: 'is in a state that the facts do not tell',
};

export function formatMemberStateChange(member: string, state: MemberState): string {
  return `${member} ${MEMBER_STATE_MESSAGES[state]}.`;
}

interface InstalledRevision {
  readonly revision: string;
  readonly version: string | null;
}

export function formatRevisionChange(member: string, from: InstalledRevision, to: InstalledRevision): string {
  return `${member} went from ${formatInstalledRevision(from)} to ${formatInstalledRevision(to)}.`;
}

function formatInstalledRevision({ revision, version }: InstalledRevision): string {
  return version === null ? `revision ${revision}` : `${version} (revision ${revision})`;
}

export function formatProbeGap(cluster: string, forMs: number): string {
  return `Nobody looked at ${cluster} for ${formatDuration(forMs)}: what was so in between is not known.`;
}

/** `title`: what the finding was called then. */
export function formatFindingCleared(title: string): string {
  return `No longer so: ${title}`;
}
