/** Message params of the findings about local storage. All names, and `said`, are untrusted member output. */
import type { FailedVolume } from '../observation/storage-facts.ts';

/** The instances in some pools: the first few names, and their number. */
export interface PoolUsers {
  readonly instances: readonly string[];
  readonly instanceCount: number;
}

export interface ThinPoolName {
  readonly group: string;
  readonly name: string;
}

/** Why a pool, or some of its volumes, accept no writes. */
export type PoolFailure =
  | { readonly of: 'zpool'; readonly zpool: string; readonly state: string; readonly isLoop: boolean }
  | { readonly of: 'thin-metadata'; readonly thinPool: ThinPoolName; readonly metadataBytes: number }
  /** The kernel has stopped the thin pool after an error. */
  | { readonly of: 'thin-error'; readonly thinPool: ThinPoolName }
  | { readonly of: 'read-only' | 'unmounted' }
  | { readonly of: 'volumes'; readonly volumes: readonly (FailedVolume & { readonly isRunning: boolean })[] }
  | { readonly of: 'error'; readonly said: string };

export interface FailedPool extends PoolUsers {
  readonly pool: string;
  readonly driver: string;
  readonly failure: PoolFailure;
  readonly lacksTools: boolean;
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
  /** The figure is the daemon's sum of a thin pool's data and metadata. */
  readonly isSum?: true;
}

/** A pool of unknown state. `said` is the daemon's error, if there was one. */
export interface SilentPool extends PoolUsers {
  readonly pool: string;
  readonly driver: string;
  readonly said: string | null;
}

export interface StorageFindingParams {
  'space-low': LowSpace;
  'pool-degraded': {
    readonly zpool: string;
    readonly pools: readonly string[];
    readonly disks: readonly string[];
    readonly lacksTools: boolean;
  };
  /** `kernel` is the one that the host would boot next. */
  'zfs-module-missing': { readonly kernel: string; readonly isRunning: boolean; readonly pools: readonly string[] };
}
