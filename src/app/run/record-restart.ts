/**
 * Records a start of Lockstep in the timeline of each cluster that has an open incident or a running or paused run. A
 * restart cannot affect the other clusters.
 */
import type { NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import type { AppDeps } from '../context/deps.ts';
import { formatOwnEvents } from '../../messages/runs/run.ts';

export async function recordRestart(
  deps: Pick<AppDeps, 'store' | 'clusters' | 'clock' | 'codeVersion'>,
): Promise<void> {
  const { store, clock, codeVersion } = deps;
  const entries: NewTimelineEntry[] = [];
  for (const { name } of deps.clusters) {
    const run = store.findActiveRun(name);
    const isInvolved = store.findOpenIncident(name) !== null || run?.state === 'running' || run?.state === 'paused';
    if (!isInvolved) continue;
    const runState = run === null ? null : { id: run.id, state: run.state };
    const events = [{ code: 'lockstep-started', version: codeVersion, run: runState }] as const;
    entries.push({
      happenedAt: clock.nowMs(),
      kind: 'lockstep-started',
      cluster: name,
      run: run?.id ?? null,
      incident: null,
      member: null,
      actor: 'lockstep',
      text: formatOwnEvents(events),
      evidence: null,
      says: events,
    });
  }
  await store.appendTimeline(entries, clock.nowMs());
}
