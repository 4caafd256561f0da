/**
 * Types for the backend of a matrix case: a simulated or real cluster in its scenario, with its own data directory. The
 * matrix reads the cluster's state from the backend, never from Lockstep.
 */
import type { MatrixSituation } from './situations.ts';

export interface RecordedScript {
  readonly at: number;
  readonly member: string;
  readonly text: string;
}

export interface MatrixBackend {
  /** The cluster's name in the configuration. */
  readonly cluster: string;
  /** Lockstep's data directory. */
  readonly home: string;
  /** Console options that select this cluster. */
  readonly options: readonly string[];
  /** The version of the older release, as a user would type it. */
  readonly lower: string;
  /** Returns every script that has reached a member so far, in order, interleaved with the entries added by `mark`. */
  heard(): Promise<readonly RecordedScript[]>;
  mark(text: string): void;
  /** Reads the current state of the members. */
  see(): Promise<ObservedCluster>;
  /** Records the baseline. Later changes are attributed to the run. */
  begin(): Promise<void>;
  close(): Promise<void>;
}

export const STORE_BLOCK = 'a snap store block without a timer';
/** Snap store access is blocked, and a timer will unblock it. */
export const TIMED_STORE_BLOCK = 'a snap store block with a timer';

export interface ObservedMember {
  readonly name: string;
  readonly serves: boolean;
  /** True if an LXD process is running. */
  readonly runs: boolean;
  readonly revision: string;
  readonly held: boolean;
  readonly hasPatch: boolean;
  /** Leftovers that Lockstep must clean up: file paths, including the patch file, and any snap store block. */
  readonly left: readonly string[];
}

export interface ObservedCluster {
  readonly members: readonly ObservedMember[];
  /** Descriptions of rows in the nodes table that do not match the member's binary. */
  readonly rows: readonly string[];
  /** Events that affected instances or LXCFS since `begin`. */
  readonly harm: readonly string[];
  /** Descriptions of refresh holds that changed since `begin`. */
  readonly holds: readonly string[];
  /** The recorded `cluster.healing_threshold`. Null if it is not set or cannot be read. */
  readonly healing: string | null;
  /** The snap revisions of the older and the newer release. */
  readonly revisions: Readonly<Record<MatrixSituation['end'], string>>;
}
