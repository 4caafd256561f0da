/**
 * Parses the persisted monitoring state. Unreadable values fall back to defaults, which at worst repeats a notification
 * or a query.
 */
import * as z from 'zod';
import { parseJson } from '../../domain/common/json.ts';
import type { UpdateCheckState } from '../../domain/watch/update-checks.ts';
import { INITIAL_WATCH_STATE, type WatchState } from '../../domain/watch/watch-state.ts';
import { lenientArray, lenientRecord } from '../context/stored-schemas.ts';

const TIMESTAMP = z.number().nullable().catch(null);
const COUNT = z.number().catch(0);
const STRINGS = lenientArray(z.string()).catch([]);

const STATE = z.object({
  lastGood: TIMESTAMP,
  suspicion: z.object({ at: z.number(), keys: STRINGS, members: STRINGS }).nullable().catch(null),
  badSince: TIMESTAMP,
  told: STRINGS,
  goodSince: TIMESTAMP,
  aheadSince: TIMESTAMP,
  hinted: STRINGS,
  warned: z.record(z.string(), TIMESTAMP).catch({}),
  flaps: COUNT,
  silentLooks: COUNT,
});

export function parseWatchState(text: string | null): WatchState {
  const stored = STATE.safeParse(parseJson(text)).data;
  if (stored === undefined) return INITIAL_WATCH_STATE;
  const { told, hinted, silentLooks, ...rest } = stored;
  return { ...rest, sentAlerts: told, unconfirmedWarnings: hinted, incompleteProbes: silentLooks };
}

export function serializeWatchState({
  sentAlerts,
  unconfirmedWarnings,
  incompleteProbes,
  ...rest
}: WatchState): string {
  return JSON.stringify({ ...rest, told: sentAlerts, hinted: unconfirmedWarnings, silentLooks: incompleteProbes });
}

const UPDATE = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('up-to-date') }),
  z.object({ kind: z.literal('offered'), version: z.string(), revision: z.string() }),
]);

const UPDATES = lenientRecord(
  z.object({
    tracking: z.string(),
    revision: z.string(),
    triedAt: z.number(),
    answer: z.object({ offer: UPDATE, at: z.number() }).nullable().catch(null),
  }),
);

export function parseUpdateState(text: string | null): UpdateCheckState {
  return UPDATES.safeParse(parseJson(text)).data ?? {};
}
