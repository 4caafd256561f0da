/**
 * A data directory that was put back from a copy: what was under way in it may have ended since, or be half done, so nothing of it goes
 * on before a person has looked.
 */
import type { Run, RunState } from '../../domain/run/run.ts';
import type { RunId } from '../../domain/base/ids.ts';
import type { RunSays } from '../../domain/says/run.ts';
import type { TimelineKind } from '../../domain/timeline/timeline.ts';
import type { StateChange, Store } from '../../ports/store.ts';
import { runWords } from '../../words/runs/run.ts';

interface Stop {
  readonly from: 'running' | 'approved';
  readonly to: RunState;
  readonly kind: TimelineKind;
}

const STOPS: readonly Stop[] = [
  { from: 'running', to: 'paused', kind: 'run-paused' },
  { from: 'approved', to: 'stale', kind: 'run-stale' },
];

/** The runs that were stopped. */
export async function standStill(store: Store, now: number): Promise<readonly RunId[]> {
  const stopped: RunId[] = [];
  for (const stop of STOPS) {
    for (const run of await store.listRuns({ states: [stop.from] })) {
      await store.changeState({ ...changeOf(run, stop, now), run: run.id, at: now });
      stopped.push(run.id);
    }
  }
  return stopped;
}

function changeOf(run: Run, { from, to, kind }: Stop, now: number): Omit<StateChange, 'run' | 'at'> {
  const explanation: readonly RunSays[] = [{ code: 'restored', was: from }];
  const says: readonly RunSays[] = [{ code: 'about', run: run.id }, ...explanation];
  const about = { cluster: run.cluster, run: run.id, incident: run.incident, member: null };
  const entry = { ...about, happenedAt: now, kind, actor: 'lockstep', text: runWords(says), evidence: null, says };
  return { from: [from], to, explanation, entries: [entry] };
}
