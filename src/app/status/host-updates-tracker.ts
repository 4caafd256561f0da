/**
 * Keeps the readings of the hosts' pending updates current. A probe only gets the readings that exist, so neither an alert
 * nor a run ever waits for apt. Monitoring renews them in the background, and `status` waits for that.
 */
import { setMaxListeners } from 'node:events';
import pLimit from 'p-limit';
import { hasLiveRead } from '../../domain/cluster/freshness.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import {
  advanceReading,
  findDueExtent,
  findReading,
  type ReadingCaller,
} from '../../domain/cluster/update-readings.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { HostUpdatesReading } from '../../domain/observation/host-updates.ts';
import type { ClusterObservation, MemberObservation } from '../../domain/observation/observation.ts';
import { withTimeout } from '../../ports/abortable.ts';
import type { HostUpdatesReader } from '../../probe/host-updates-reader.ts';
import type { AppDeps, HostUpdatesTracker } from '../context/deps.ts';
import type { ReadingStorage } from './stored-host-updates.ts';

export interface TrackerDeps extends Pick<AppDeps, 'clock' | 'timers' | 'log'> {
  readonly store: Pick<AppDeps['store'], 'findActiveRun'>;
  readonly reader: HostUpdatesReader;
  readonly storage: ReadingStorage;
  /** How long a command waits for a reading, which then goes on in the background. */
  readonly maxWaitMs: number;
}

/** Maximum number of members that are read concurrently, across all clusters. */
const MAX_CONCURRENCY = 16;

export function createHostUpdatesTracker(deps: TrackerDeps): HostUpdatesTracker {
  const { store, reader, storage, clock, timers, log } = deps;
  const stopping = new AbortController();
  setMaxListeners(0, stopping.signal);
  const limit = pLimit(MAX_CONCURRENCY);
  const loaded = new Map<ClusterName, Map<string, HostUpdatesReading>>();
  const inProgress = new Map<string, Promise<void>>();

  async function loadReadings(cluster: ClusterName): Promise<Map<string, HostUpdatesReading>> {
    const stored = loaded.has(cluster) ? {} : await storage.load(cluster);
    const readings = loaded.get(cluster) ?? new Map(Object.entries(stored));
    loaded.set(cluster, readings);
    return readings;
  }

  /** The observation of a shell can come from the service, whose readings may be newer. */
  async function addReadings(observation: ClusterObservation): Promise<ClusterObservation> {
    const readings = await loadReadings(observation.cluster);
    const entries = observation.members.flatMap((host) => {
      const candidates = [findReading(observation, host), readings.get(host.member)].filter((one) => one !== undefined);
      const newest = candidates.toSorted((a, b) => a.triedAt - b.triedAt).at(-1);
      return newest === undefined ? [] : [[host.member, newest] as const];
    });
    return { ...observation, hostUpdates: Object.fromEntries(entries) };
  }

  async function readHost(
    cluster: ClusterConfig,
    probed: ClusterObservation,
    host: MemberObservation,
    caller: ReadingCaller,
  ): Promise<void> {
    // Another caller may have read the host since this probe.
    const observation = await addReadings(probed);
    const extent = findDueExtent(observation, host, caller);
    const member = cluster.members.find(({ name }) => name === host.member);
    if (extent === null || member === undefined || host.facts === null) return;
    if (store.findActiveRun(cluster.name)?.state === 'running' || stopping.signal.aborted) return;
    const answer = await reader.read(cluster, member, extent, stopping.signal);
    if (stopping.signal.aborted) return;
    const readings = await loadReadings(cluster.name);
    readings.set(host.member, advanceReading(findReading(observation, host), host.facts, answer, clock.nowMs()));
    const configured = [...readings].filter(([name]) => cluster.members.some((one) => one.name === name));
    await storage.save(cluster.name, Object.fromEntries(configured));
  }

  function startReadings(
    cluster: ClusterConfig,
    observation: ClusterObservation,
    caller: ReadingCaller,
  ): readonly Promise<void>[] {
    const due = observation.members.filter((host) => findDueExtent(observation, host, caller) !== null);
    return (stopping.signal.aborted ? [] : due).map((host) => {
      const key = `${cluster.name}/${host.member}`;
      const fields = { cluster: cluster.name, member: host.member };
      const work =
        inProgress.get(key) ??
        limit(readHost, cluster, observation, host, caller)
          .catch((cause: unknown) => log.error('failed to record pending updates', fields, cause))
          .finally(() => inProgress.delete(key));
      inProgress.set(key, work);
      return work;
    });
  }

  return {
    addReadings,
    renewInBackground: (cluster, observation) => void startReadings(cluster, observation, 'monitoring'),
    async renew(cluster, observation) {
      // The diagnosis of an outage must not wait for apt.
      if (observation.members.some((host) => host.facts?.program?.uid === 0 && !hasLiveRead(host))) return observation;
      const readings = startReadings(cluster, observation, 'command');
      if (readings.length === 0) return observation;
      await withTimeout(timers, deps.maxWaitMs, Promise.all(readings));
      return addReadings(observation);
    },
    async close() {
      stopping.abort();
      await Promise.all(inProgress.values());
    },
  };
}

export function withHostUpdates(prober: AppDeps['prober'], tracker: HostUpdatesTracker): AppDeps['prober'] {
  return { probe: async (cluster, options) => tracker.addReadings(await prober.probe(cluster, options)) };
}
