/** Wraps a store and logs every run change as an event, together with the timeline entries from the same commit. */
import type { RunId } from '../../../src/domain/common/ids.ts';
import type { Run, RunState } from '../../../src/domain/run/run.ts';
import type { TimelineEntry } from '../../../src/domain/timeline/timeline.ts';
import type { Store } from '../../../src/ports/store.ts';
import { interceptWrites, withTransaction } from '../../support/sqlite/intercept-writes.ts';
import type { Event } from './events.ts';

interface Write {
  readonly name: string;
  readonly input: unknown;
  readonly result: unknown;
}

/** `states` holds the last logged state of each run. Like the store, it outlives a simulated process. */
export function createRecordingStore(store: Store, events: Event[], states: Map<RunId, RunState>): Store {
  /** The writes of the transaction that is being committed. */
  let writes: Write[] = [];
  const { transaction } = interceptWrites(store, (name, [input], write) => {
    const result = write();
    writes.push({ name, input, result });
    return result;
  });

  function logWrite({ name, input, result }: Write, entries: readonly TimelineEntry[]): void {
    if (name === 'draftRun' || name === 'changeState') logChanges(result.ok ? [result.value] : [], entries);
    if (name === 'decide') logChanges([result.run], entries);
    if (name === 'expireRuns') logChanges(result, entries);
    if (name === 'requestAbort') events.push({ kind: 'abort-asked', run: input.run });
    if (name === 'recordIntent' && result.ok)
      events.push({ kind: 'intent', run: input.run, step: `${input.step.replace(/^\d+-/, '')}@${input.member}` });
    for (const says of name === 'appendTimeline' ? input.flatMap((entry) => entry.says ?? []) : []) {
      if (says.code === 'reapproved')
        events.push({ kind: 'reapproved', run: says.run, by: says.by, isBreakGlass: says.glass !== null });
    }
  }

  function logChanges(runs: readonly Run[], entries: readonly TimelineEntry[]): void {
    for (const run of runs) {
      const previous = states.get(run.id) ?? null;
      const isReentered =
        run.state === 'running' && entries.some(({ kind }) => kind === 'run-resumed' || kind === 'run-started');
      if (previous === run.state && !isReentered) continue;
      states.set(run.id, run.state);
      const own = entries.filter((entry) => entry.run === run.id);
      events.push({ kind: 'state', run: run.id, from: previous, to: run.state, after: run, entries: own });
    }
  }

  // The store commits synchronously, so the entries that are read right after the call are those of this commit.
  return withTransaction(store, (work) => {
    const after = store.timelineHead()?.sequence ?? 0;
    writes = [];
    const committed = transaction(work);
    const entries = store.listTimeline({ after });
    // The invariant requires a rollback to be still running when the other run is logged as rolled back.
    const isRollback = ({ input }: Write): number => Number(input?.to === 'rolled-back');
    for (const write of writes.toSorted((a, b) => isRollback(b) - isRollback(a))) logWrite(write, entries);
    return committed;
  });
}
