/** Wraps a store and logs every run change as an event, together with the timeline entries from the same commit. */
import type { RunId } from '../../../src/domain/common/ids.ts';
import type { Run, RunState } from '../../../src/domain/run/run.ts';
import type { TimelineEntry } from '../../../src/domain/timeline/timeline.ts';
import type { Store } from '../../../src/ports/store.ts';
import type { Event } from './events.ts';

/** `states` holds the last logged state of each run. Like the store, it outlives a simulated process. */
export function createRecordingStore(store: Store, events: Event[], states: Map<RunId, RunState>): Store {
  /**
   * The in-memory and on-disk stores both commit synchronously, so the reads issued right after the call see this
   * commit and no later one.
   */
  async function record<T>(
    runId: RunId | null,
    work: () => Promise<T>,
    getRuns: (value: T) => readonly Run[] | Promise<readonly Run[]>,
  ): Promise<T> {
    const from = runId === null ? null : (states.get(runId) ?? null);
    const before = store.timelineHead();
    const working = work();
    const after = store.listTimeline({});
    const value = await working;
    const sequence = before?.sequence ?? 0;
    logChanges(
      from,
      await getRuns(value),
      after.filter((entry) => entry.sequence > sequence),
    );
    return value;
  }

  function logChanges(from: RunState | null, runs: readonly Run[], entries: readonly TimelineEntry[]): void {
    for (const run of runs) {
      const previous = states.get(run.id) ?? from;
      const isReentered =
        run.state === 'running' && entries.some(({ kind }) => kind === 'run-resumed' || kind === 'run-started');
      if (previous === run.state && !isReentered) continue;
      states.set(run.id, run.state);
      const own = entries.filter((entry) => entry.run === run.id);
      events.push({ kind: 'state', run: run.id, from: previous, to: run.state, after: run, entries: own });
    }
  }

  return {
    ...store,
    draftRun: (draft) =>
      record(
        null,
        () => store.draftRun(draft),
        (drafted) => (drafted.ok ? [drafted.value] : []),
      ),
    decide: (input) =>
      record(
        input.run,
        () => store.decide(input),
        ({ run }) => [run],
      ),
    expireRuns: (now) =>
      record(
        null,
        () => store.expireRuns(now),
        (runs) => runs,
      ),
    changeState(change) {
      let undone: Promise<Run | null> = Promise.resolve(null);
      return record(
        change.run,
        () => {
          const changed = store.changeState(change);
          if (change.undoes !== undefined) undone = store.findRun(change.undoes.run);
          return changed;
        },
        // Log the rolled-back run first, because the invariant requires the rollback run to still be running at that
        // point.
        async (changed) => [await undone, changed.ok ? changed.value : null].filter((run) => run !== null),
      );
    },
    async recordIntent(change) {
      const intended = await store.recordIntent(change);
      if (!intended.ok) return intended;
      events.push({ kind: 'intent', run: change.run, step: `${change.step.replace(/^\d+-/, '')}@${change.member}` });
      return intended;
    },
    appendTimeline(entries, at) {
      for (const says of entries.flatMap((entry) => entry.says ?? [])) {
        if (says.code === 'reapproved')
          events.push({ kind: 'reapproved', run: says.run, by: says.by, isBreakGlass: says.glass !== null });
      }
      return store.appendTimeline(entries, at);
    },
    async requestAbort(input) {
      const run = await store.requestAbort(input);
      events.push({ kind: 'abort-asked', run: input.run });
      return run;
    },
  };
}
