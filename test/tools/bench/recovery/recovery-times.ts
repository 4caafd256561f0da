/** Pure functions that derive the end times of a recovery from heartbeat samples. */
import type { ClusterSamples } from './sampler.ts';

/** LXD's default for `cluster.offline_threshold`. */
const OFFLINE_THRESHOLD_MS = 20_000;

export interface RecoveryTimes {
  /** When the last member became ready. */
  readonly readyAt: number;
  /** When every member was ready and LXD would have listed it as ONLINE. */
  readonly onlineAt: number;
  /**
   * When verification could first pass: each member had sent two heartbeats since `from`, and one after all members
   * were ready.
   */
  readonly ruleAt: number;
}

/** Throws if the cluster never became healthy. Heartbeats before `from` (epoch ms) are ignored. */
export function computeRecoveryTimes(
  { readyAt, sightings }: ClusterSamples,
  names: readonly string[],
  from: number,
): RecoveryTimes {
  const ready = Math.max(...names.map((name) => readyAt[name] ?? Number.POSITIVE_INFINITY));
  const online = sightings.find(
    ({ at, heartbeats }) => at >= ready && names.every((name) => at - (heartbeats[name] ?? 0) < OFFLINE_THRESHOLD_MS),
  );
  const atReady = sightings.findLast(({ at }) => at <= ready)?.heartbeats ?? {};
  const ruleAt = Math.max(
    ...names.map((name) => {
      const advances = listAdvances(sightings, name, from);
      const two = advances[1]?.seenAt ?? Number.POSITIVE_INFINITY;
      const later = advances.find(({ heartbeat }) => heartbeat > (atReady[name] ?? ready))?.seenAt;
      return Math.max(two, later ?? Number.POSITIVE_INFINITY);
    }),
  );
  // If the recorded heartbeats were still recent when the last member became ready, all members were ONLINE at that
  // time.
  const last = sightings.at(-1)?.heartbeats ?? {};
  const wasFresh = names.every((name) => ready - (atReady[name] ?? 0) < OFFLINE_THRESHOLD_MS);
  const onlineAt = wasFresh ? ready : online?.at;
  if (onlineAt === undefined || !Number.isFinite(ruleAt))
    throw new Error(`the cluster was never observed to be healthy: ready ${ready}, heartbeats ${JSON.stringify(last)}`);
  return { readyAt: ready, onlineAt, ruleAt };
}

interface Advance {
  readonly seenAt: number;
  readonly heartbeat: number;
}

function listAdvances(sightings: ClusterSamples['sightings'], name: string, from: number): readonly Advance[] {
  const found: Advance[] = [];
  for (const { at, heartbeats } of sightings) {
    const heartbeat = heartbeats[name] ?? 0;
    if (heartbeat > (found.at(-1)?.heartbeat ?? from)) found.push({ seenAt: at, heartbeat });
  }
  return found;
}
