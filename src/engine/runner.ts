/**
 * The runs of this process: starts approved ones, takes up those that a crash left, resumes paused ones on a person's verdict, and
 * drains. One worker per run; the store decides which of two starters wins. Rejects only when the store is broken.
 */
import type { RunId } from '../domain/common/ids.ts';
import { isEnded, type Run } from '../domain/run/run.ts';
import type { RunSays } from '../domain/message-params/run.ts';
import { storeBackWords, storeStuckWords } from '../messages/runs/store.ts';
import { awaitStart, isAhead, reviewScheduled } from './admission/scheduled-start.ts';
import { begin } from './admission/first-start.ts';
import type { RunContext } from './run-context.ts';
import type { ResumeRequest, RunnerDeps } from './deps.ts';
import { revokeLease } from './lease/run-lease.ts';
import { leaveMembers } from './completion/release-members.ts';
import { settleWithoutWorker } from './interruption/worker-failure.ts';
import { patientStore } from './retrying-store.ts';
import { createJournal } from './journal.ts';
import { applyVerdict } from './interruption/resume.ts';
import { takeUpApproved, takeUpRunning, type TakeUp } from './interruption/crash-recovery.ts';
import { work } from './execution/execute-stages.ts';

const LEAST_PATIENCE_MS = 300_000;

export interface Runner {
  /**
   * Takes an approved run and works on it; resolves when it ended or paused, and at once where it is to begin later: then this process
   * begins it at that moment. A second call joins the first. A running one on which
   * nobody works here is ended when an abort was asked for, and otherwise left to the next process.
   */
  start(run: RunId): Promise<Run>;
  /** A person's verdict on a paused run; resolves with the run as it goes on, while the work continues (see `settled`). */
  resume(request: ResumeRequest): Promise<Run>;
  /**
   * At the start of a process: takes up every run that was approved or running; resolves when each ended or paused. `doubt` says why the
   * store may be an earlier copy of itself: then nothing goes on by itself.
   */
  reconcile(doubt?: RunSays | null): Promise<readonly Run[]>;
  /** After a reload: judges each scheduled run by the new configuration. Returns those that can no longer start, and are `stale` now. */
  reviewScheduled(): Promise<readonly Run[]>;
  /** Takes the markers of a run away that ended while nobody worked on it. */
  release(run: RunId): Promise<Run>;
  /** The run once nobody works on it here; null when it doesn't exist. */
  settled(run: RunId): Promise<Run | null>;
  /** Resolves when this process works on no run. */
  idle(): Promise<void>;
  /** Drains: what was sent is awaited and recorded, nothing new begins. The runs stay as they are for the next process. */
  stop(): Promise<void>;
}

export function createRunner(deps: RunnerDeps): Runner {
  const active = new Map<RunId, Promise<Run>>();
  /** Runs to which a verdict is being applied. */
  const resuming = new Set<RunId>();
  /** Runs that wait for their moment here. */
  const appointed = new Set<RunId>();
  const draining = new AbortController();

  /** At most one worker per run. */
  function occupy(run: RunId, task: () => Promise<Run>): Promise<Run> {
    const known = active.get(run);
    if (known !== undefined) return known;
    const working = supervised(run, task).finally(() => active.delete(run));
    active.set(run, working);
    return working;
  }

  async function supervised(id: RunId, task: () => Promise<Run>): Promise<Run> {
    try {
      return await task();
    } catch (cause) {
      if (draining.signal.aborted) throw cause;
      deps.log.error('a run lost its worker', { run: id }, cause);
      try {
        const context = await contextOf(id);
        return 'state' in context ? context : await settleWithoutWorker(context, cause);
      } catch {
        deps.onStranded(id);
        throw cause;
      }
    }
  }

  /** The worker that paused it may have a last word to write: then it is waited for, and only then. */
  async function loadPaused(context: RunContext): Promise<Run> {
    for (;;) {
      const run = await context.journal.read();
      const working = active.get(run.id);
      if (run.state !== 'paused' || working === undefined || resuming.has(run.id)) return run;
      await working.catch(() => undefined);
    }
  }

  async function contextOf(id: RunId): Promise<RunContext | Run> {
    const run = await requireRun(deps, id);
    const cluster = deps.findCluster(run.cluster);
    if (cluster === undefined) return leaveUnconfigured(deps, run);
    const lease = { until: 0, lastUntil: 0 };
    const patient = { ...deps, store: patientStoreOf(deps, id, { draining: draining.signal, lease }) };
    return {
      deps: patient,
      cluster,
      id,
      journal: createJournal(patient, run),
      draining: draining.signal,
      again: new Set(),
      lease,
    };
  }

  async function startOne(id: RunId): Promise<Run> {
    const context = await contextOf(id);
    if ('state' in context) return context;
    const found = await context.journal.read();
    if (found.state === 'approved' && found.abortRequestedBy === null && isAhead(found, deps.clock.nowMs())) {
      appoint(context);
      return found;
    }
    const { isOurs, run } = await begin(context, found);
    // Its worker was lost with a broken store, and a person wants it to end: nobody else here would honour that.
    const isAbandoned = run.state === 'running' && run.abortRequestedBy !== null;
    return isOurs || isAbandoned ? work(context) : run;
  }

  /** Nobody waits for the end of a run that begins in some days: it is no work of this process until then. */
  function appoint(context: RunContext): void {
    const { id } = context;
    if (appointed.has(id)) return;
    appointed.add(id);
    awaitStart(context)
      .finally(() => appointed.delete(id))
      .then((hasCome) => (hasCome ? occupy(id, () => startOne(id)) : undefined))
      .catch((cause: unknown) => {
        if (!draining.signal.aborted) deps.log.error('a run did not start at its time', { run: id }, cause);
      });
  }

  async function reviewOne(run: Run): Promise<Run> {
    const context = await contextOf(run.id);
    return 'state' in context ? context : reviewScheduled(context, run);
  }

  async function releaseOne(id: RunId): Promise<Run> {
    const context = await contextOf(id);
    if ('state' in context) return context;
    const run = await context.journal.read();
    if (!isEnded(run.state)) return run;
    const left = await leaveMembers(context, run);
    if (left.length > 0) await context.journal.note(left.map((says) => context.journal.entry('note', says)));
    return run;
  }

  async function takeUp(found: Run, how: TakeUp): Promise<Run> {
    const context = await contextOf(found.id);
    if ('state' in context) return context;
    await context.journal.publish();
    if (found.state === 'approved') return takeUpApproved(context, found, how, () => startOne(found.id));
    return takeUpRunning(context, found, how);
  }

  return {
    start: (run) => occupy(run, () => startOne(run)),
    async resume(request) {
      const context = await contextOf(request.run);
      if ('state' in context) return context;
      const found = await loadPaused(context);
      if (found.state !== 'paused' || resuming.has(found.id) || draining.signal.aborted) return found;
      // Nothing is awaited between this look at who works on it and taking it.
      resuming.add(found.id);
      const applying = applyVerdict(context, request).finally(() => resuming.delete(found.id));
      const goOn = async (): Promise<Run> => {
        const resumed = await applying;
        return resumed.state === 'running' ? work(context) : resumed;
      };
      occupy(found.id, goOn).catch((cause: unknown) => {
        deps.log.error('a resumed run stopped', { run: found.id }, cause);
      });
      return applying;
    },
    async reconcile(doubt = null) {
      if (doubt !== null) {
        const started = await deps.store.listRuns({ states: ['running', 'paused'] });
        for (const { id } of started) await revokeLease(deps.store, id);
      }
      const found = await deps.store.listRuns({ states: ['approved', 'running'] });
      return Promise.all(found.map((run) => occupy(run.id, () => takeUp(run, { doubt }))));
    },
    async reviewScheduled() {
      const approved = await deps.store.listRuns({ states: ['approved'] });
      const reviewed = await Promise.all(approved.filter((run) => isAhead(run, deps.clock.nowMs())).map(reviewOne));
      return reviewed.filter(({ state }) => state === 'stale');
    },
    release(id) {
      // A resume may still be in its admission check.
      const busy = active.get(id);
      const release = (): Promise<Run> => occupy(id, () => releaseOne(id));
      return busy === undefined ? release() : busy.then(release, release);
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

/** For as long as the members' markers keep others out; where there are none yet, for a few minutes. */
function patientStoreOf(
  { store, clock, timers, tell }: RunnerDeps,
  id: RunId,
  { draining, lease }: Pick<RunContext, 'draining' | 'lease'>,
): RunnerDeps['store'] {
  const begun = clock.nowMs();
  return patientStore(store, {
    clock,
    timers,
    draining,
    until: () => Math.max(lease.lastUntil, begun + LEAST_PATIENCE_MS),
    onTrouble: ({ problem }, since) => tell(id, storeStuckWords(id, since, problem)),
    onOver: (since) => tell(id, storeBackWords(id, secondsSince(clock, since))),
  });
}

function secondsSince(clock: RunnerDeps['clock'], since: number): number {
  return Math.round((clock.nowMs() - since) / 1000);
}

async function leaveUnconfigured(deps: RunnerDeps, run: Run): Promise<Run> {
  const journal = createJournal(deps, run);
  const explanation: readonly RunSays[] = [{ code: 'not-configured', cluster: run.cluster }];
  const kind = run.state === 'approved' ? 'run-stale' : 'run-paused';
  const entries = [journal.entry(kind, [{ code: 'about', run: run.id }, ...explanation])];
  if (run.state === 'approved')
    return (await journal.move({ from: ['approved'], to: 'stale', explanation, entries })).run;
  if (run.state === 'running')
    return (await journal.move({ from: ['running'], to: 'paused', explanation, entries })).run;
  return run;
}

async function requireRun(deps: RunnerDeps, id: RunId): Promise<Run> {
  const run = await deps.store.findRun(id);
  if (run === null) throw new Error(`run ${id} is not in the store`);
  return run;
}
