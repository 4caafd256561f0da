/** How far a member's raft log reaches, as read from the files in `database/global`. */
import type { MemberName } from '../common/ids.ts';

export interface RaftPosition {
  /**
   * The highest term in the log, which can be lower than the member's current term. It is that of the last entry, unless
   * a quorum recovery has appended that entry, which always gets term 1.
   */
  readonly term: number;
  readonly index: number;
}

export type RaftDamage =
  /** The segment's content does not match its checksums, is cut off, or has an unknown format. */
  | 'corrupt'
  /** A closed segment has a different number of entries than its name says. */
  | 'entry-count'
  /** The entries before this segment are neither in another segment nor in a snapshot. */
  | 'gap';

export type RaftLog =
  | ({ readonly kind: 'intact' } & RaftPosition)
  /** There is no entry and no snapshot, as on a spare that never held the database. */
  | { readonly kind: 'empty' }
  | { readonly kind: 'damaged'; readonly file: string; readonly damage: RaftDamage }
  /** `text` is untrusted member output. */
  | { readonly kind: 'unknown'; readonly text: string };

/** Has an entry for each member that was asked. */
export type RaftLogObservation = readonly { readonly member: MemberName; readonly log: RaftLog }[];

/** Orders logs as raft does in an election. The result is positive if `one` is newer. */
export function compareRaftPositions(one: RaftPosition, other: RaftPosition): number {
  return one.term - other.term || one.index - other.index;
}
