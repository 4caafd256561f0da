/** Reminds a cluster's channels of a paused run. The timeline records the reminders, so a restart repeats none. */
import { DAY_MS, HOUR_MS } from '../../domain/time/units.ts';
import type { WatchDeps } from './watch-deps.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { buildOwnEntry } from '../../domain/timeline/timeline.ts';
import { formatPauseReminder } from '../../messages/watch.ts';
import { postEntry } from './publish-notification.ts';

/** The time from the pause to the first reminder, and between the following ones. The last interval repeats. */
const INTERVALS_MS = [15 * 60_000, HOUR_MS, 4 * HOUR_MS, 12 * HOUR_MS, DAY_MS];

export async function remindOfPausedRun(deps: WatchDeps, cluster: ClusterConfig): Promise<void> {
  const { store, clock } = deps;
  const run = await store.findActiveRun(cluster.name);
  if (run?.state !== 'paused') return;
  const pause = (await store.listTimeline({ run: run.id, kind: 'run-paused' })).at(-1);
  if (pause === undefined) return;
  const sent = await store.listTimeline({ run: run.id, kind: 'watch-said', after: pause.sequence });
  const now = clock.nowMs();
  if (Math.abs(now - (sent.at(-1) ?? pause).recordedAt) < (INTERVALS_MS[sent.length] ?? DAY_MS)) return;
  const text = formatPauseReminder(cluster.name, run, Math.max(0, now - pause.recordedAt));
  const says = [{ code: 'warning', advises: `runs ${run.id}`, mentions: true }] as const;
  const reminder = {
    ...buildOwnEntry(cluster.name, 'watch-said', now, text),
    run: run.id,
    incident: run.incident,
    says,
  };
  const entries = await store.appendTimeline([reminder], now);
  for (const entry of entries) await postEntry(deps, cluster, entry);
  deps.outbox.kick();
}
