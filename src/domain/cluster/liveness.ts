/**
 * Whether a member is up. Each predicate is true only on evidence, so for a member that could not be probed, both
 * `isReady` and `isDown` are false. Whether the cluster hears a member is a separate question: see `Heartbeat`.
 */
import { hasLiveRead } from './freshness.ts';
import type { PlacedMember } from './history.ts';
import type { ClusterMember } from './raft.ts';

type Daemon = Pick<ClusterMember, 'phase'>;

/** Whether the daemon reports that it is ready. It keeps doing so after it has lost the quorum. */
export function isReady({ phase }: Daemon): boolean {
  return phase === 'serving';
}

/** Whether the daemon is ready or waits. In both phases it takes part in raft and answers heartbeats. */
export function isRunning({ phase }: Daemon): boolean {
  return phase === 'serving' || phase === 'waiting';
}

/** Whether the daemon is known not to be ready. */
export function isDown({ phase }: Daemon): boolean {
  return phase !== 'serving' && phase !== 'unknown';
}

/** Whether the daemon is ready and a database answers it, of whichever history. */
export function servesDatabase(member: ClusterMember): boolean {
  return isReady(member) && hasLiveRead(member);
}

/** Whether the daemon is ready and the cluster's own database answers it. */
export function isOnline(member: PlacedMember): boolean {
  return member.history === 'current' && servesDatabase(member);
}

/** Whether any member is online. */
export function hasDatabase({ members }: { readonly members: readonly PlacedMember[] }): boolean {
  return members.some(isOnline);
}
