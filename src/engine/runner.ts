/**
 * Manages the runs of this process: starts approved runs, recovers runs after a crash, resumes paused runs on an
 * operator decision, and drains on shutdown. Each run has one worker, and the database decides which of two concurrent
 * starts wins. Methods reject only if the database fails.
 */
import { withoutMembers } from '../procedures/shared/stale-entries.ts';
import type { RunId } from '../domain/common/ids.ts';
import type { RunEvent } from '../domain/timeline/event-payloads.ts';
import type { ResumeRequest } from '../domain/run/manual-override.ts';
import { isEnded, type Run } from '../domain/run/run.ts';
import { formatDatabaseRecovered, formatDatabaseBlocked } from '../messages/runs/database-writes.ts';
import { isWaitingForUpgrade } from './admission/permission.ts';
import { awaitStart, isStartInFuture, reviewScheduled } from './admission/scheduled-start.ts';
import { releaseMembers } from './completion/clean-up.ts';
import { listRunningTimers, stopRemainingTimers } from './completion/remaining-timers.ts';
import type { RunnerDeps } from './deps.ts';
import { recoverApprovedRun, recoverRunningRun, type CrashRecoveryOptions } from './interruption/crash-recovery.ts';
import { applyOperatorDecision } from './interruption/resume.ts';
import { handleWorkerFailure } from './interruption/worker-failure.ts';
import { createJournal } from './journal.ts';
import { revokeLease } from './lease/run-lease.ts';
import { reportRunningTimers } from './lease/upgrade-timers.ts';
import { admitAndExecuteRun, executeRun } from './lifecycle.ts';
import { createRetryingStore } from './retrying-store.ts';
import type { RunContext } from './run-context.ts';
import { reportUnreadInstances } from '../domain/run/instance-outcome.ts';
import { listPreparedMembers, listUnrevertedChanges } from '../domain/run/unreverted-changes.ts';

const MIN_STORE_RETRY_MS = 300_000;
/** How many of the latest paused and aborted runs are searched for timers. */
const MAX_RUNS_WITH_TIMERS = 20;

export interface Runner {
  /**
   * Executes an approved run and resolves when it has ended or paused. For a scheduled run it resolves immediately, and
   * this process starts the run at its start time. A second call joins the first. A `running` run without a worker in
   * this process is ended if an abort was requested, and is otherwise left for the next process.
   */
  start(run: RunId): Promise<Run>;
  /**
   * Applies an operator decision to a paused run. Resolves once the decision is applied, while execution continues in
   * the background (see `settled`).
   */
  resume(request: ResumeRequest): Promise<Run>;
  /**
   * Recovers every approved or running run at startup, and resolves when each has ended or paused. `staleStoreWarning`
   * says why Lockstep's database may be an older copy. If it is set, no run continues automatically.
   */
  reconcile(staleStoreWarning?: RunEvent | null): Promise<readonly Run[]>;
  /**
   * Rechecks each scheduled run after a configuration reload. Returns the runs that can no longer start, which are now
   * `stale`.
   */
  reviewScheduled(): Promise<readonly Run[]>;
  /** Cleans up and releases the locks of a run that ended without a worker. */
  release(run: RunId): Promise<Run>;
  /** Tries again to stop the timers on members that did not respond when their upgrade was paused or aborted. */
  stopRemainingTimers(): Promise<void>;
  /** Waits until this process has no worker for the run, then returns the run, or null if it does not exist. */
  settled(run: RunId): Promise<Run | null>;
  /** Resolves when this process is not executing any run. */
  idle(): Promise<void>;
  /**
   * Drains the runner: waits for steps in progress, records their outcomes, and starts no new ones. Runs keep their
   * state for the next process.
   */
  stop(): Promise<void>;
}

export function createRunner(deps: RunnerDeps): Runner {
  const active = new Map<RunId, Promise<Run>>();
  /** Runs for which an operator decision is being applied. */
  const resuming = new Set<RunId>();
  /** Runs that are waiting in this process for their scheduled start. */
  const scheduled = new Set<RunId>();
  const draining = new AbortController();

  /** Runs `task` as the run's worker, or returns the existing worker. A run has at most one. */
  function ensureWorker(run: RunId, task: () => Promise<Run>): Promise<Run> {
    const existing = active.get(run);
    if (existing !== undefined) return existing;
    const working = superviseWorker(run, task).finally(() => active.delete(run));
    active.set(run, working);
    return working;
  }

  async function superviseWorker(id: RunId, task: () => Promise<Run>): Promise<Run> {
    try {
      return await task();
    } catch (cause) {
      if (draining.signal.aborted) throw cause;
      deps.log.error('run worker failed', { run: id }, cause);
      try {
        const context = await loadRunContext(id);
        return 'state' in context ? context : await handleWorkerFailure(context, cause);
      } catch {
        deps.onOrphaned(id);
        throw cause;
      }
    }
  }

  /** If the run is paused but its worker is still finishing, waits for the worker and reloads the run. */
  async function loadPaused(context: RunContext): Promise<Run> {
    for (;;) {
      const run = context.journal.read();
      const working = active.get(run.id);
      if (run.state !== 'paused' || working === undefined || resuming.has(run.id)) return run;
      await working.catch(() => undefined);
    }
  }

  async function loadRunContext(id: RunId): Promise<RunContext | Run> {
    const run = requireRun(deps, id);
    const cluster = deps.findCluster(run.cluster);
    if (cluster === undefined) return stopUnconfiguredRun(deps, run);
    const lease = { until: 0, lastUntil: 0, timersStartedAt: 0 };
    const retryingDeps = { ...deps, store: createRunStore(deps, id, { draining: draining.signal, lease }) };
    return {
      deps: retryingDeps,
      cluster: withoutMembers(cluster, run.plan.staleEntries ?? []),
      id,
      journal: createJournal(retryingDeps, run),
      draining: draining.signal,
      stepsToRepeat: new Set(),
      lease,
    };
  }

  async function startOne(id: RunId): Promise<Run> {
    const context = await loadRunContext(id);
    if ('state' in context) return context;
    const found = context.journal.read();
    const isEarly = isStartInFuture(found, deps.clock.nowMs()) || isWaitingForUpgrade(context, found);
    if (found.state === 'approved' && found.abortRequestedBy === null && isEarly) {
      scheduleStart(context);
      return found;
    }
    return admitAndExecuteRun(context, found);
  }

  /**
   * Waits for a scheduled start in the background. The start may be days away, so the run does not count as active
   * until then.
   */
  function scheduleStart(context: RunContext): void {
    const { id } = context;
    if (scheduled.has(id)) return;
    scheduled.add(id);
    awaitStart(context)
      .finally(() => scheduled.delete(id))
      .then((isDue) => (isDue ? ensureWorker(id, () => startOne(id)) : undefined))
      .catch((cause: unknown) => {
        if (!draining.signal.aborted) deps.log.error('scheduled run failed to start', { run: id }, cause);
      });
  }

  async function reviewOne(run: Run): Promise<Run> {
    const context = await loadRunContext(run.id);
    return 'state' in context ? context : reviewScheduled(context, run);
  }

  async function releaseOne(id: RunId): Promise<Run> {
    const context = await loadRunContext(id);
    if ('state' in context) return context;
    const run = context.journal.read();
    if (!isEnded(run.state)) return run;
    const leftovers = await releaseMembers(context, run);
    if (leftovers.length === 0) return run;
    await context.journal.note(leftovers.map((event) => context.journal.entry('note', event)));
    const explanation = [...(run.explanation ?? []), ...leftovers];
    return (await context.journal.transition({ from: ['aborted'], to: 'aborted', explanation, entries: [] })).run;
  }

  async function stopTimersOfOne(id: RunId): Promise<Run> {
    const context = await loadRunContext(id);
    return 'state' in context ? context : stopRemainingTimers(context);
  }

  async function recoverOne(found: Run, options: CrashRecoveryOptions): Promise<Run> {
    const context = await loadRunContext(found.id);
    if ('state' in context) return context;
    deps.onChange();
    if (found.state === 'approved') return recoverApprovedRun(context, found, options, () => startOne(found.id));
    return recoverRunningRun(context, found, options);
  }

  return {
    start: (run) => ensureWorker(run, () => startOne(run)),
    async resume(request) {
      const context = await loadRunContext(request.run);
      if ('state' in context) return context;
      const found = await loadPaused(context);
      if (found.state !== 'paused' || resuming.has(found.id) || draining.signal.aborted) return found;
      // Do not await between checking `resuming` and adding the run to it, or two concurrent resumes could both
      // proceed.
      resuming.add(found.id);
      const applying = applyOperatorDecision(context, request).finally(() => resuming.delete(found.id));
      const continueRun = async (): Promise<Run> => {
        const resumed = await applying;
        return resumed.state === 'running' ? executeRun(context) : resumed;
      };
      ensureWorker(found.id, continueRun).catch((cause: unknown) => {
        deps.log.error('resumed run failed', { run: found.id }, cause);
      });
      return applying;
    },
    async reconcile(staleStoreWarning = null) {
      if (staleStoreWarning !== null) {
        const started = deps.store.listRuns({ states: ['running', 'paused'] });
        for (const { id } of started) await revokeLease(deps.store, id);
      }
      const found = deps.store.listRuns({ states: ['approved', 'running'] });
      return Promise.all(found.map((run) => ensureWorker(run.id, () => recoverOne(run, { staleStoreWarning }))));
    },
    async reviewScheduled() {
      const approved = deps.store.listRuns({ states: ['approved'] });
      const reviewed = await Promise.all(
        approved.filter((run) => isStartInFuture(run, deps.clock.nowMs())).map(reviewOne),
      );
      return reviewed.filter(({ state }) => state === 'stale');
    },
    release(id) {
      // Wait for any worker of this run first: a resume may still be in its pre-start admission check.
      const busy = active.get(id);
      const release = (): Promise<Run> => ensureWorker(id, () => releaseOne(id));
      return busy === undefined ? release() : busy.then(release, release);
    },
    async stopRemainingTimers() {
      const runs = deps.store.listRuns({ states: ['paused', 'aborted'], limit: MAX_RUNS_WITH_TIMERS });
      const due = runs.filter((run) => listRunningTimers(run).length > 0 && !active.has(run.id));
      await Promise.all(due.map(({ id }) => ensureWorker(id, () => stopTimersOfOne(id))));
    },
    async settled(run) {
      await active.get(run)?.catch(() => undefined);
      return deps.store.findRun(run);
    },
    async idle() {
      while (active.size > 0) await Promise.allSettled(active.values());
    },
    async stop() {
      draining.abort();
      await Promise.allSettled(active.values());
    },
  };
}

/**
 * Wraps the store to retry for as long as the run's locks keep other installations out, and for at least
 * `MIN_STORE_RETRY_MS`.
 */
function createRunStore(
  { store, clock, timers, notify }: RunnerDeps,
  id: RunId,
  { draining, lease }: Pick<RunContext, 'draining' | 'lease'>,
): RunnerDeps['store'] {
  const begun = clock.nowMs();
  return createRetryingStore(store, {
    clock,
    timers,
    draining,
    until: () => Math.max(lease.lastUntil, begun + MIN_STORE_RETRY_MS),
    onUnavailable: ({ problem }, since) => notify(id, formatDatabaseBlocked(id, since, problem)),
    onRecovered: (since) => notify(id, formatDatabaseRecovered(id, secondsSince(clock, since))),
  });
}

function secondsSince(clock: RunnerDeps['clock'], since: number): number {
  return Math.round((clock.nowMs() - since) / 1000);
}

async function stopUnconfiguredRun(deps: RunnerDeps, run: Run): Promise<Run> {
  const journal = createJournal(deps, run);
  const explanation: readonly RunEvent[] = [
    { code: 'not-configured', cluster: run.cluster },
    ...reportUnreadInstances(run),
    ...reportRunningTimers(listPreparedMembers(run)),
    ...listUnrevertedChanges(run, { isEnding: false }),
  ];
  const kind = run.state === 'approved' ? 'run-stale' : 'run-paused';
  const entries = [journal.entry(kind, [{ code: 'about', run: run.id }, ...explanation])];
  if (run.state === 'approved')
    return (await journal.transition({ from: ['approved'], to: 'stale', explanation, entries })).run;
  if (run.state === 'running')
    return (await journal.transition({ from: ['running'], to: 'paused', explanation, entries })).run;
  return run;
}

function requireRun(deps: RunnerDeps, id: RunId): Run {
  const run = deps.store.findRun(id);
  if (run === null) throw new Error(`run ${id} is not in the database`);
  return run;
}
