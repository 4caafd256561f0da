/** The kinds of findings about file systems that are short of space or read-only. */
import type { MemberName } from '../../common/ids.ts';
import type { KindTable } from '../kind-definition.ts';
import { FAULT, RISK } from '../problem-traits.ts';
import type { NoParams, PoolUsers, ThinPoolName } from '../shared-params.ts';

export interface DisksParams {
  'disk-low': {
    /** `inodes` is set if it is the inodes that have run out. */
    readonly free: readonly { readonly member: MemberName; readonly bytes: number; readonly inodes?: number }[];
    /** Whether LXD can no longer write its database. */
    readonly isFull: boolean;
    /** The required free space as a multiple of the database size. */
    readonly factor: number;
  };
  'disk-read-only': NoParams;
  'space-low': LowSpace;
}

/** A thin pool whose data or metadata is short of space. */
export interface LowThinPool extends ThinPoolName {
  readonly isDataLow: boolean;
  /** Set if the metadata is low. */
  readonly metadata?: { readonly freeBytes: number; readonly totalBytes: number };
  /** The pool is a loop file that the daemon can enlarge. */
  readonly isResizable: boolean;
  readonly lacksTools: boolean;
}

/** One file system, zpool or thin pool that is short of space. */
export interface LowSpace extends PoolUsers {
  readonly pools: readonly string[];
  /** The pools whose loop files are on this file system. */
  readonly loopPools?: readonly string[];
  readonly hasDatabase: boolean;
  readonly freeBytes: number;
  readonly totalBytes: number;
  readonly lacksInodes: boolean;
  readonly isFull: boolean;
  readonly thin?: LowThinPool;
  /** The ZFS dataset of the first pool. */
  readonly dataset?: string;
}

export const DISKS_KINDS: KindTable<DisksParams> = {
  'disk-low': {
    check: 'host',
    role: 'advisory',
    startHazard: null,
    refusal: 'disk-low',
    problem: { ...RISK, causedBy: null },
    // Each halving adds one.
    measureExtent({ free }, member) {
      const own = free.find((disk) => disk.member === member);
      return -Math.log2(1 + (own?.inodes ?? own?.bytes ?? 0));
    },
  },
  'disk-read-only': {
    check: 'host',
    role: 'root-cause',
    startHazard: { on: 'own', refusal: 'disk-read-only' },
    refusal: 'disk-read-only',
    blocksVersionChange: true,
    problem: { ...FAULT, causedBy: null },
  },
  'space-low': {
    check: null,
    role: 'advisory',
    startHazard: null,
    recoverable: false,
    problem: { ...RISK, causedBy: null },
    findCheck: ({ isFull }) => (isFull ? 'storage' : null),
  },
};
