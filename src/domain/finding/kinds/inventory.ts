/** The kinds of findings about differences between the configuration, the nodes table and raft. */
import type { MemberName } from '../../common/ids.ts';
import type { KindTable } from '../kind-definition.ts';
import { FAULT } from '../problem-traits.ts';
import type { NoParams } from '../shared-params.ts';

export interface InventoryParams {
  'inventory-mismatch': { readonly misfits: readonly InventoryMismatch[]; readonly isOldCopy: boolean };
  'own-row-missing': NoParams;
  'raft-node-left-over': { readonly addresses: readonly string[]; readonly hasVote: boolean };
  /** `oldNames`: the names that the daemons still use. */
  'name-outdated': { readonly oldNames: readonly string[] };
}

/** A mismatch between the configuration, the nodes table and the hosts. */
export type InventoryMismatch =
  | {
      readonly of: 'same-host' | 'same-address' | 'other-address' | 'no-row' | 'separate-clusters' | 'other-cluster';
      readonly members: readonly MemberName[];
    }
  /** `name` is what the member calls itself. Untrusted member output. */
  | {
      readonly of: 'other-name';
      readonly members: readonly MemberName[];
      readonly name: string;
      readonly isRenamed?: true;
    }
  | { readonly of: 'unknown-rows'; readonly rows: readonly UnconfiguredMember[] };

/** A member that is in the nodes table but not in the configuration. The strings are untrusted member output. */
export interface UnconfiguredMember {
  readonly name: string;
  /** The cluster has had no heartbeat from it within the offline threshold. */
  readonly isOffline?: true;
  /** The cluster address, with LXD's port. */
  readonly address: string;
  /** The likely SSH host: its name if the others are reached by theirs, or else the cluster address without its port. */
  readonly host: string;
  /** The SSH port that all configured members share, or null if it is 22 or they differ. */
  readonly port: number | null;
}

export const INVENTORY_KINDS: KindTable<InventoryParams> = {
  'inventory-mismatch': {
    check: 'membership',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'inventory-mismatch' },
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
    problem: FAULT,
  },
  'own-row-missing': {
    check: 'membership',
    role: 'root-cause',
    startHazard: { on: 'own', refusal: 'own-row-missing' },
    refusal: 'own-row-missing',
    blocksVersionChange: true,
    problem: FAULT,
  },
  'raft-node-left-over': {
    check: 'membership',
    role: 'root-cause',
    startHazard: null,
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
    problem: { ...FAULT, repairedBy: 'removal' },
  },
  'name-outdated': {
    check: 'membership',
    role: 'root-cause',
    startHazard: null,
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
    problem: FAULT,
  },
};
