/**
 * Parses the persisted monitoring state. Unreadable values fall back to defaults, which at worst repeats a notification.
 */
import * as z from 'zod';
import { parseJson } from '../../domain/common/json.ts';
import { INITIAL_WATCH_STATE, type WatchState, NOTICE_LEVELS } from '../../domain/watch/watch-state.ts';
import { lenientArray, STORED_PROBLEM_ID } from '../context/stored-schemas.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import type { Store } from '../../ports/store.ts';

const TIMESTAMP = z.number().nullable().catch(null);
const COUNT = z.number().catch(0);

const NOTICE = z.object({
  ...STORED_PROBLEM_ID,
  state: z.enum(['pending', 'firing', 'resolved']),
  since: z.number(),
  clearedAt: TIMESTAMP,
  starts: lenientArray(z.number()),
  isFlapping: z.boolean(),
  level: z.enum(NOTICE_LEVELS),
  occurrence: TIMESTAMP,
  extent: z.number().optional(),
  worse: z.object({ since: z.number(), extent: z.number() }).optional(),
  firedAt: z.number().optional(),
  retold: z.array(z.number()).optional(),
  title: z.string().optional(),
});

const STATE = z.object({
  lastGood: TIMESTAMP,
  notices: lenientArray(NOTICE).catch([]),
  badSince: TIMESTAMP,
  goodSince: TIMESTAMP,
  aheadSince: TIMESTAMP,
  flaps: COUNT,
  onSince: TIMESTAMP,
});

export function findWatchState(store: Pick<Store, 'getMeta'>, cluster: ClusterName): WatchState {
  return parseWatchState(store.getMeta(META_KEYS.watchState(cluster)));
}

export function parseWatchState(text: string | null): WatchState {
  return STATE.safeParse(parseJson(text)).data ?? INITIAL_WATCH_STATE;
}

export function serializeWatchState(state: WatchState): string {
  return JSON.stringify(state);
}
