/**
 * The place where a command was typed, which supplies the cluster, run or incident that the command does not name.
 *
 * Without a name or ID, a command never changes anything outside its place. A thread also limits what is shown, while a
 * channel does not.
 */
import type { IncidentId, RunId } from '../../domain/common/ids.ts';
import type { Run } from '../../domain/run/run.ts';

export interface Place {
  /** `unbound` is the console, a direct message, or a channel that belongs to no cluster. */
  readonly kind: 'thread' | 'channel' | 'unbound';
  /** A thread has at most one cluster, which may no longer be configured. */
  readonly clusters: readonly string[];
  readonly run: RunId | null;
  readonly incident: IncidentId | null;
  /** Set in the thread of a run or of a resolved incident, to which the cluster's other runs do not belong. */
  readonly onlyRuns: readonly RunId[] | null;
}

export const UNBOUND: Place = { kind: 'unbound', clusters: [], run: null, incident: null, onlyRuns: null };

/** A place in which every change needs a name. */
export const NO_IMPLIED_CLUSTER: Place = { ...UNBOUND, kind: 'channel' };

/** Replaces a thread whose cluster the user cannot view, so that no reply names its cluster, run or incident. */
export const UNAVAILABLE_THREAD: Place = { ...UNBOUND, kind: 'thread' };

export function includesCluster(place: Place, cluster: string): boolean {
  return place.kind === 'unbound' || place.clusters.includes(cluster);
}

export function includesRun(place: Place, { id, cluster }: Pick<Run, 'id' | 'cluster'>): boolean {
  return place.onlyRuns?.includes(id) ?? includesCluster(place, cluster);
}

/** Returns the place that limits a read-only command. */
export function toReadingPlace(place: Place): Place {
  return place.kind === 'thread' ? place : UNBOUND;
}
