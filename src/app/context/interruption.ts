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
  const guard =
    <Args extends unknown[], Value>(call: (...args: Args) => Promise<Value>) =>
    (...args: Args): Promise<Value> =>
      runUntil(stopping, () => call(...args));
  const { prober, maintenance, raftLogs, offers, hostUpdates, reader, stager, lockHolders } = deps;
  return {
    ...deps,
    localChecks: guard(() => deps.localChecks()),
    prober: { probe: guard((...args) => prober.probe(...args)) },
    ...(maintenance && {
      maintenance: {
        read: guard(maintenance.read.bind(maintenance)),
        readAutomaticReboot: guard(maintenance.readAutomaticReboot.bind(maintenance)),
        readPackages: guard(maintenance.readPackages.bind(maintenance)),
      },
    }),
    ...(raftLogs && { raftLogs: { read: guard(raftLogs.read.bind(raftLogs)) } }),
    ...(offers && { offers: { read: guard(offers.read.bind(offers)), channels: guard(offers.channels.bind(offers)) } }),
    ...(hostUpdates && { hostUpdates: { ...hostUpdates, renew: guard(hostUpdates.renew.bind(hostUpdates)) } }),
    ...(lockHolders && { lockHolders: { readArtifacts: guard(lockHolders.readArtifacts.bind(lockHolders)) } }),
    ...(reader && {
      reader: {
        instances: guard(reader.instances.bind(reader)),
        warnings: guard(reader.warnings.bind(reader)),
        operations: guard(reader.operations.bind(reader)),
        log: guard(reader.log.bind(reader)),
      },
    }),
    ...(stager && {
      stager: {
        stage: guard(stager.stage.bind(stager)),
        stageUpdates: guard(stager.stageUpdates.bind(stager)),
        sessions: guard(stager.sessions.bind(stager)),
        unstage: guard(stager.unstage.bind(stager)),
      },
    }),
    runs: limitRunControl(deps, stopping),
  };
}

async function runUntil<Value>(stopping: AbortSignal, work: () => Promise<Value>): Promise<Value> {
  if (stopping.aborted) throw new InterruptedError();
  const working = work();
  await raceWithAbort(working, stopping);
  if (stopping.aborted) throw new InterruptedError();
  return working;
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
