/** What the timeline says of looks: what changed since the one before. */
import { describeDuration } from './spans.ts';
import type { MemberState } from '../domain/timeline/timeline.ts';

const STATES: Readonly<Record<MemberState, string>> = {
  serving: 'serves',
  waiting: 'waits for the others',
  'crash-looping': 'starts and fails again and again',
  stopped: 'is stopped',
  patched: 'has a correction waiting for its next start',
  unreachable: 'does not answer',
  unknown: 'is in a state that the facts do not tell',
};

export function memberStateWords(member: string, state: MemberState): string {
  return `${member} ${STATES[state]}.`;
}

interface Installed {
  readonly revision: string;
  readonly version: string | null;
}

export function revisionChangedWords(member: string, from: Installed, to: Installed): string {
  return `${member} went from ${installedWords(from)} to ${installedWords(to)}.`;
}

function installedWords({ revision, version }: Installed): string {
  return version === null ? `revision ${revision}` : `${version} (revision ${revision})`;
}

export function notSeenWords(cluster: string, forMs: number): string {
  return `Nobody looked at ${cluster} for ${describeDuration(forMs)}: what was so in between is not known.`;
}

/** `title`: what the finding was called then. */
export function noLongerWords(title: string): string {
  return `No longer so: ${title}`;
}
