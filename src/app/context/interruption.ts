/**
 * Ends a command's wait for the members when Lockstep shuts down. The database is not interrupted, so a command is
 * never cut off between two of its writes.
 *
 * Invariant: a command that ends with an `InterruptedError` has changed nothing, unless it has acted on a run. Work that
 * follows a change must therefore use `skipIfInterrupted`.
 */
import { raceWithAbort } from '../../ports/abortable.ts';
import type { AppDeps, RunControl } from './deps.ts';

export class InterruptedError extends Error {
  constructor() {
    super('Lockstep is shutting down');
    this.name = 'InterruptedError';
  }
}

/** Resolves to null if the shutdown interrupts the work. */
export async function skipIfInterrupted<T>(work: Promise<T>): Promise<T | null> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof InterruptedError) return null;
    throw error;
  }
}

/** Returns the dependencies for commands. Once `stopping` fires, their calls to members reject with an `InterruptedError`. */
export function withInterruptibleWaits(deps: AppDeps, stopping: AbortSignal): AppDeps {
  function interruptible<Port extends object>(port: Port, methods: readonly (keyof Port)[]): Port {
    const wrapped = methods.map((method) => [
      method,
      (...args: unknown[]) => runUntil(stopping, () => (port[method] as AsyncMethod)(...args)),
    ]);
    return { ...port, ...Object.fromEntries(wrapped) };
  }
  const { maintenance, raftLogs, offers, hostUpdates, reader, stager, lockHolders } = deps;
  return {
    ...interruptible(deps, ['localChecks']),
    prober: interruptible(deps.prober, ['probe']),
    ...(maintenance && { maintenance: interruptible(maintenance, ['read']) }),
    ...(raftLogs && { raftLogs: interruptible(raftLogs, ['read']) }),
    ...(offers && { offers: interruptible(offers, ['read', 'channels']) }),
    ...(hostUpdates && { hostUpdates: interruptible(hostUpdates, ['renew']) }),
    ...(reader && { reader: interruptible(reader, ['instances', 'warnings', 'operations', 'log']) }),
    ...(stager && { stager: interruptible(stager, ['stage', 'stageUpdates', 'sessions', 'unstage']) }),
    ...(lockHolders && { lockHolders: interruptible(lockHolders, ['readArtifacts']) }),
    runs: limitRunControl(deps, stopping),
  };
}

type AsyncMethod = (...args: unknown[]) => Promise<unknown>;

async function runUntil(stopping: AbortSignal, work: () => Promise<unknown>): Promise<unknown> {
  const result = stopping.aborted ? undefined : await raceWithAbort(work(), stopping);
  if (stopping.aborted) throw new InterruptedError();
  return result;
}

/** The engine takes no new work during the shutdown. The next process starts a run that has been approved. */
function limitRunControl({ runs, store }: AppDeps, stopping: AbortSignal): RunControl {
  return {
    ...runs,
    begin(run) {
      if (!stopping.aborted) runs.begin(run);
    },
    resume: (request) => (stopping.aborted ? Promise.reject(new InterruptedError()) : runs.resume(request)),
    settled: async (run) => (await raceWithAbort(runs.settled(run), stopping)) ?? store.findRun(run),
  };
}
