import type { MemberName } from '../common/ids.ts';
import type { NoParams } from './nothing.ts';

/** A mismatch between the configuration, the nodes table and the hosts. */
export type InventoryMismatch =
  | {
      readonly of:
        | 'same-host'
        | 'same-address'
        | 'other-name'
        | 'other-address'
        | 'no-row'
        | 'certificates'
        | 'other-certificate';
      readonly members: readonly MemberName[];
    }
  | { readonly of: 'unknown-rows'; readonly rows: number };

export interface MembershipFindingParams {
  'lxd-missing': NoParams;
  'not-a-snap': NoParams;
  'not-clustered':
    | { readonly of: 'alone' }
    /** LXD was reinstalled on the member, and the cluster still has its row. */
    | { readonly of: 'empty'; readonly serving: readonly MemberName[] };
  /** `stuck`: the evacuated members that are offline. */
  'member-evacuated': { readonly stuck: readonly MemberName[] };
  'member-pending': NoParams;
  'inventory-mismatch': { readonly misfits: readonly InventoryMismatch[]; readonly isOldCopy: boolean };
  'own-row-missing': NoParams;
  'raft-node-left-over': { readonly addresses: readonly string[]; readonly hasVote: boolean };
  /** `oldNames`: the names that the daemons still use. */
  'name-outdated': { readonly oldNames: readonly string[] };
  'dead-row-blocks': {
    readonly recorded: readonly number[];
    readonly extensions: number;
    readonly held: readonly MemberName[];
    /** Whether members that are blocked by the row fail to start, rather than wait. */
    readonly isFatal: boolean;
    readonly mayBeGivenUp: boolean;
  };
}
