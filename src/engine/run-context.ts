/** The in-memory state of a run that is being executed. */
import type { ClusterConfig } from '../domain/observation/cluster-config.ts';
import type { RunId } from '../domain/common/ids.ts';
import type { RunnerDeps } from './deps.ts';
import type { Journal } from './journal.ts';

export interface RunContext {
  readonly deps: RunnerDeps;
  readonly cluster: ClusterConfig;
  readonly id: RunId;
  readonly journal: Journal;
  /** Aborted on shutdown. Steps in progress are completed and recorded, and no new step starts. */
  readonly draining: AbortSignal;
  /** Keys (`id@member`) of steps that must run again even though they are done or have failed. */
  readonly stepsToRepeat: Set<string>;
  readonly lease: Lease;
}

interface Lease {
  /**
   * Expiry time of the granted lease, in ms. It is 0 before the pre-start admission check and after the lease is
   * released or lost.
   */
  until: number;
  /**
   * The lease's expiry time like `until`, but kept after release, because the run's final database commit is retried
   * until this time.
   */
  lastUntil: number;
  /** When this worker last started the timers of an upgrade on the members, or 0. */
  timersStartedAt: number;
}
