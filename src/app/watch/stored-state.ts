/**
 * Parses the persisted monitoring state. Unreadable values fall back to defaults, which at worst repeats a notification
 * or a query.
 */
import * as z from 'zod';
import { parseJson } from '../../domain/common/json.ts';
import { FINDING_KINDS } from '../../domain/finding/finding-kinds.ts';
import { isAdvisory } from '../../domain/watch/assessment.ts';
import type { UpdateCheckState } from '../../domain/watch/update-checks.ts';
import {
  type Condition,
  INITIAL_WATCH_STATE,
  listKeyMembers,
  toFindingConditions,
  toOutageCondition,
  type WatchState,
} from '../../domain/watch/watch-state.ts';
import { lenientArray, lenientRecord } from '../context/stored-schemas.ts';

const TIMESTAMP = z.number().nullable().catch(null);
const COUNT = z.number().catch(0);
const STRINGS = lenientArray(z.string()).catch([]);

const ALERT = z.object({
  key: z.string(),
  kind: z.enum(FINDING_KINDS).nullable(),
  member: z.string().nullable(),
  state: z.enum(['pending', 'firing', 'resolved']),
  since: z.number(),
  clearedAt: TIMESTAMP,
  starts: lenientArray(z.number()),
  isFlapping: z.boolean(),
});

const STATE = z.object({
  lastGood: TIMESTAMP,
  alerts: lenientArray(ALERT).catch([]),
  badSince: TIMESTAMP,
  /** Up to 0.3.0: the keys of the alerts that were sent. */
  told: STRINGS.optional(),
  goodSince: TIMESTAMP,
  aheadSince: TIMESTAMP,
  hinted: STRINGS,
  warned: z.record(z.string(), TIMESTAMP).catch({}),
  flaps: COUNT,
});

export function parseWatchState(text: string | null): WatchState {
  const stored = STATE.safeParse(parseJson(text)).data;
  if (stored === undefined) return INITIAL_WATCH_STATE;
  const { told, hinted, ...rest } = stored;
  const state = { ...rest, unconfirmedWarnings: hinted };
  if (told === undefined) return state;
  const since = state.badSince ?? 0;
  const conditions = new Map(told.flatMap(parseSentKey).map((one) => [one.key, one]));
  const firing = { state: 'firing', since, clearedAt: null, starts: [], isFlapping: false } as const;
  const alerts = [...conditions.values()].map((one) => ({ ...one, ...firing }));
  return { ...state, alerts, badSince: told.length > 0 ? since : null };
}

function parseSentKey(key: string): readonly Condition[] {
  const kind = FINDING_KINDS.find((one) => key.startsWith(`${one}@`));
  if (kind === undefined) return [];
  const members = listKeyMembers(key);
  const outages = isAdvisory(kind) ? [] : members.map(toOutageCondition);
  return [...toFindingConditions(kind, members, key.endsWith(':down') ? members : []), ...outages];
}

export function serializeWatchState({ unconfirmedWarnings, ...rest }: WatchState): string {
  return JSON.stringify({ ...rest, hinted: unconfirmedWarnings });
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
