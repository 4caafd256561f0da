/** Ends the problems and the incident of a cluster that has left the configuration, where no command can reach them. */
import type { AppDeps } from '../context/deps.ts';
import { findWatchSetting } from './watch-settings.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { REMOVED_CLUSTER } from '../../messages/incidents/lifecycle.ts';
import { closeRecord } from '../../domain/problems/advance.ts';
import { INITIAL_WATCH_STATE } from '../../domain/watch/watch-state.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import type { Writing } from '../../ports/store.ts';
import { saveRecord, loadRecord } from '../problems/stored-record.ts';
import { buildEndedEntries } from '../problems/record-entries.ts';
import { serializeWatchState } from '../problems/stored-notices.ts';

type Deps = Pick<AppDeps, 'store' | 'clock' | 'clusters' | 'outbox'>;

/** Covers the clusters in `removed` and all that have an unresolved incident. Returns a line for each thing that has ended. */
export function closeRemovedClusters(deps: Deps, removed: readonly ClusterName[] = []): Promise<readonly string[]> {
  return deps.store.transaction((tx) => closeClusters({ ...deps, tx }, removed));
}

function closeClusters(deps: Writing<Deps>, removed: readonly ClusterName[]): readonly string[] {
  const { store, tx, clock, clusters } = deps;
  const incidents = store.listIncidents({ states: ['open', 'acknowledged', 'mitigated'] });
  const lines: string[] = [];
  for (const cluster of new Set([...removed, ...incidents.map((one) => one.cluster)])) {
    if (clusters.some(({ name }) => name === cluster)) continue;
    closeProblems(deps, cluster);
    tx.setMeta(META_KEYS.watchState(cluster), serializeWatchState(INITIAL_WATCH_STATE));
    if (findWatchSetting(store, cluster).on === false) lines.push(REMOVED_CLUSTER.wasUnmonitored(cluster));
    const incident = incidents.find((one) => one.cluster === cluster);
    if (incident === undefined) continue;
    tx.changeIncident({
      incident: incident.id,
      change: { kind: 'resolve', summary: REMOVED_CLUSTER.resolution(cluster) },
      attribution: { at: clock.nowMs(), by: 'lockstep' },
    });
    lines.push(REMOVED_CLUSTER.incidentResolved(cluster, incident.id));
    deps.outbox.kick();
  }
  return lines;
}

function closeProblems(deps: Writing<Deps>, cluster: ClusterName): void {
  const { record: before, members } = loadRecord(deps.store, cluster);
  const { record, ended } = closeRecord(before);
  const entries = buildEndedEntries({ cluster, at: deps.clock.nowMs(), since: null }, before, ended);
  saveRecord(deps, cluster, { record, members }, entries);
}
