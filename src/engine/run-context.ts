/** One run while it is being worked on. */
import type { ClusterConfig } from '../domain/observation/cluster.ts';
import type { RunId } from '../domain/common/ids.ts';
import type { RunnerDeps } from './deps.ts';
import type { Journal } from './journal.ts';

export interface RunContext {
  readonly deps: RunnerDeps;
  readonly cluster: ClusterConfig;
  readonly id: RunId;
  readonly journal: Journal;
  /** Fires when the process drains: what is under way is finished and recorded, nothing new begins. */
  readonly draining: AbortSignal;
  /** Steps that are done or failed and run again all the same: `id@member`. */
  readonly again: Set<string>;
  readonly lease: Lease;
}

interface Lease {
  /** The deadline of the granted lease, in ms; 0 before the admission and after a release or loss. */
  until: number;
  /** The same, but kept after a release: the final commit is still retried until then. */
  lastUntil: number;
}
