/**
 * What the watch remembers of a cluster from look to look, and across restarts. Owns the record; what follows from
 * it is in `decide.ts`.
 */

/** Troubles that one look saw and none has confirmed yet. */
export interface Suspicion {
  /** First sighting, ms UTC. */
  readonly at: number;
  readonly keys: readonly string[];
  readonly members: readonly string[];
}

export interface WatchState {
  /** Last look at which every member answered and nothing was out of step, ms UTC. */
  readonly lastGood: number | null;
  readonly suspicion: Suspicion | null;
  /** First sighting of what is going on now, ms UTC. */
  readonly badSince: number | null;
  /** What was said of it: never said again before it is over. */
  readonly told: readonly string[];
  /** First look after trouble that saw none, ms UTC. */
  readonly goodSince: number | null;
  /** Since when members that are ahead have been waiting, ms UTC. */
  readonly aheadSince: number | null;
  /** Warnings seen at the last look and not said yet. */
  readonly hinted: readonly string[];
  /** Warnings that were said: null while they hold, else since when they don't, ms UTC. */
  readonly warned: Readonly<Record<string, number | null>>;
  /** Sightings that the second look did not confirm. */
  readonly flaps: number;
  /** Looks in a row at which somebody did not answer. */
  readonly silentLooks: number;
}

export const FIRST_STATE: WatchState = {
  lastGood: null,
  suspicion: null,
  badSince: null,
  told: [],
  goodSince: null,
  aheadSince: null,
  hinted: [],
  warned: {},
  flaps: 0,
  silentLooks: 0,
};

/** Whether it is worth a write: what moves at every look alone is not. */
export function isWorthKeeping(before: WatchState, after: WatchState): boolean {
  const still = { lastGood: null, silentLooks: 0 };
  return JSON.stringify({ ...before, ...still }) !== JSON.stringify({ ...after, ...still });
}
