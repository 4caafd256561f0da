/**
 * Whether a member is up. Each predicate is true only on evidence, so for a member that could not be probed, both
 * `isReady` and `isDown` are false. Whether the cluster hears a member is a separate question: see `Heartbeat`.
 */
import type { DaemonPhase } from '../observation/observation.ts';
import { hasLiveRead } from './freshness.ts';
import type { PlacedMember } from './history.ts';
import type { ClusterMember } from './raft.ts';

type Daemon = Pick<ClusterMember, 'phase'>;

/** As much of `MemberAssessment` as says whether the member works. */
type Assessed = Daemon & { readonly lacksDatabase?: true; readonly isSilent?: true };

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

/** Whether the daemon is ready, but gets no answer from the database. On an overloaded host, a timeout does not show that. */
export function lacksDatabase(member: ClusterMember): boolean {
  const { facts } = member;
  if (facts === null || !isReady(member) || hasLiveRead(member) || facts.overload !== undefined) return false;
  return facts.failedParts.some(({ part, reason }) => part === 'global' && ['timed-out', 'failed'].includes(reason));
}

/** Whether the member is known not to work: its daemon is down or has no database, or the cluster considers it offline. */
export function isOutOfService(member: Assessed): boolean {
  return isDown(member) || member.lacksDatabase === true || member.isSilent === true;
}

/** Returns the phase as people and scripts see it. A ready daemon without a database is waiting for one. */
export function getShownPhase({ phase, lacksDatabase: isWaiting }: Assessed): DaemonPhase {
  return isWaiting === true ? 'waiting' : phase;
}

/** Whether the daemon is ready and the cluster's own database answers it. */
export function isOnline(member: PlacedMember): boolean {
  return member.history === 'current' && servesDatabase(member);
}

/** Whether any member is online. */
export function hasDatabase({ members }: { readonly members: readonly PlacedMember[] }): boolean {
  return members.some(isOnline);
}
