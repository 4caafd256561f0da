/** Resolves the names of snap channels. */
import type { ChannelHead } from './snap-updates.ts';

/** Snap risk levels, from the lowest risk to the highest. */
export const RISKS = ['stable', 'candidate', 'beta', 'edge'] as const;

/**
 * Returns the channel that a target names, or null if it names none. It is resolved as `snap` does: a bare risk level
 * uses the tracked track, and `latest` means `latest/stable`.
 */
export function parseChannel(to: string, tracking: string | null): string | null {
  const text = to.trim();
  if (text === 'latest') return 'latest/stable';
  if (!RISKS.some((risk) => risk === text)) return text.includes('/') ? text : null;
  const track = tracking?.split('/')[0];
  return track === undefined ? text : `${track}/${text}`;
}

/**
 * Returns the channel's current release. A channel without one follows the next safer channel of its track. Branches
 * are not listed, so a branch resolves to its channel.
 */
export function findChannelHead(heads: readonly ChannelHead[], channel: string): ChannelHead | null {
  const [track, risk] = channel.split('/');
  const followed = RISKS.slice(0, RISKS.findIndex((one) => one === risk) + 1).toReversed();
  return followed.flatMap((one) => heads.filter((head) => head.channel === `${track}/${one}`))[0] ?? null;
}
