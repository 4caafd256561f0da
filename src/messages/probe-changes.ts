/** Timeline entries for what changed between one probe and the next. */
import type { InstanceImpact } from '../domain/message-params/impact.ts';
import { formatImpact } from './impact.ts';
import { formatDuration } from '../text/time.ts';
import type { MemberState } from '../domain/timeline/timeline.ts';

const MEMBER_STATE_MESSAGES: Readonly<Record<MemberState, string>> = {
  serving: 'is online',
  waiting: 'is waiting for the other members',
  'crash-looping': 'is crash-looping',
  stopped: 'is stopped',
  patched: 'has a database patch pending for its next start',
  unreachable: 'is unreachable',
  unknown: 'is in an unknown state',
};

export function formatMemberStateChange(
  member: string,
  { state, finding }: { readonly state: MemberState; readonly finding?: 'quorum-lost' },
): string {
  return `${member} ${finding === undefined ? MEMBER_STATE_MESSAGES[state] : 'has no quorum'}.`;
}

interface InstalledRevision {
  readonly revision: string;
  readonly version: string | null;
}

export function formatRevisionChange(member: string, from: InstalledRevision, to: InstalledRevision): string {
  return `${member} changed from ${formatInstalledRevision(from)} to ${formatInstalledRevision(to)}.`;
}

function formatInstalledRevision({ revision, version }: InstalledRevision): string {
  return version === null ? `revision ${revision}` : `${version} (revision ${revision})`;
}

export function formatProbeGap(cluster: string, forMs: number): string {
  return `${cluster} was not probed for ${formatDuration(forMs)}, so its state during that time is unknown.`;
}

/** `title` is the title that the finding had when it was recorded. */
export function formatFindingCleared(title: string): string {
  return `Cleared: ${title}`;
}

export function formatImpactChange(impact: InstanceImpact): string {
  return formatImpact(impact) ?? 'No instance is known to be affected.';
}
