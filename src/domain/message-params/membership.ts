/** What findings about membership say: who belongs to the cluster, and who is who. */
import type { MemberName } from '../common/ids.ts';
import type { Nothing } from './nothing.ts';

/** One thing in which configuration, table and hosts do not fit. */
export type Misfit =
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

export interface MembershipSays {
  'lxd-missing': Nothing;
  'not-a-snap': Nothing;
  'not-clustered':
    | { readonly of: 'alone' }
    /** The cluster still has its row: LXD was installed again there. */
    | { readonly of: 'empty'; readonly serving: readonly MemberName[] };
  /** Those of them that do not serve. */
  'member-evacuated': { readonly stuck: readonly MemberName[] };
  'member-pending': Nothing;
  'inventory-mismatch': { readonly misfits: readonly Misfit[]; readonly isOldCopy: boolean };
  'own-row-missing': Nothing;
  'raft-node-left-over': { readonly addresses: readonly string[]; readonly hasVote: boolean };
  /** What their daemons still call themselves. */
  'name-outdated': { readonly oldNames: readonly string[] };
  'dead-row-blocks': {
    readonly recorded: readonly number[];
    readonly extensions: number;
    readonly held: readonly MemberName[];
    /** Who meets that row fails; else it waits. */
    readonly isFatal: boolean;
    readonly mayBeGivenUp: boolean;
  };
}
