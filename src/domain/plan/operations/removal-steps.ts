/** The steps of the operation `remove`, with their parameters. `rowId` is the dead member's row in the nodes table. */
import type { RunId } from '../../common/ids.ts';

/** The most instances that one `rescue-instances` step accepts. */
export const MAX_RESCUED_INSTANCES = 2000;

export type RemovalStepParams =
  /** Save an SQL dump of the global database in the run's directory. */
  | { readonly kind: 'dump-database'; readonly run: RunId }
  /**
   * Move these instances, by ID, from the dead member to the step's member, and start those in `start`. The backup
   * records of those in `withBackups` are deleted first.
   */
  | {
      readonly kind: 'rescue-instances';
      readonly run: RunId;
      readonly rowId: number;
      readonly instances: readonly number[];
      readonly start: readonly number[];
      readonly withBackups: readonly number[];
      /** Set if the plan expects the dead member's host to refuse connections. */
      readonly host?: 'fenced' | 'rejecting';
      readonly waitS: number;
    }
  /** Remove the member by force, provided that the records which this deletes have the hash `recordsSha256`. */
  | {
      readonly kind: 'remove-member';
      readonly run: RunId;
      readonly rowId: number;
      readonly recordsSha256: string;
      readonly waitS: number;
    }
  /** Delete the row of a failed join, provided that it is still pending and owns no records. */
  | { readonly kind: 'delete-pending-row'; readonly run: RunId; readonly rowId: number }
  /** Remove an address without a row from the raft configuration, and wait up to `waitS` until the member knows it. */
  | { readonly kind: 'remove-raft-entry'; readonly address: string; readonly waitS: number };
