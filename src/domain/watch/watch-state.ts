/**
 * The monitoring state of a cluster, which persists across probes and restarts. The state transitions are in
 * `decide.ts`.
 */

/** Problems that one probe observed and that no second probe has confirmed yet. */
export interface Suspicion {
  /** When the problems were first observed (epoch ms). */
  readonly at: number;
  readonly keys: readonly string[];
  readonly members: readonly string[];
}

export interface WatchState {
  /** The time of the last probe in which every member responded and the cluster was healthy (epoch ms). */
  readonly lastGood: number | null;
  readonly suspicion: Suspicion | null;
  /** When the current problem was first observed (epoch ms). */
  readonly badSince: number | null;
  /** The keys of the alerts already sent. They are not sent again until the problem has cleared. */
  readonly sentAlerts: readonly string[];
  /** The time of the first healthy probe after a problem (epoch ms). */
  readonly goodSince: number | null;
  /** When the current rolling refresh was first observed (epoch ms). */
  readonly aheadSince: number | null;
  /** The keys of the warnings that the last probe observed and that have not been sent yet. */
  readonly unconfirmedWarnings: readonly string[];
  /**
   * The warnings already sent, by key. The value is null while the warning is active, and otherwise the time when it
   * cleared (epoch ms).
   */
  readonly warned: Readonly<Record<string, number | null>>;
  /** The number of suspected problems that a second probe did not confirm. */
  readonly flaps: number;
  /** The number of consecutive probes in which a member did not respond. */
  readonly incompleteProbes: number;
}

export const INITIAL_WATCH_STATE: WatchState = {
  lastGood: null,
  suspicion: null,
  badSince: null,
  sentAlerts: [],
  goodSince: null,
  aheadSince: null,
  unconfirmedWarnings: [],
  warned: {},
  flaps: 0,
  incompleteProbes: 0,
};

/** Returns whether the state has changed enough to be saved. Fields that change with every probe are ignored. */
export function shouldPersistState(before: WatchState, after: WatchState): boolean {
  const ignored = { lastGood: null, incompleteProbes: 0 };
  return JSON.stringify({ ...before, ...ignored }) !== JSON.stringify({ ...after, ...ignored });
}
