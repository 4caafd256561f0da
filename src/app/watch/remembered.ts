/** What the watch has kept, read back. What can't be read counts as not remembered: the worst is a thing said or asked twice. */
import { z } from 'zod';
import { parseJson } from '../../domain/common/json.ts';
import type { OfferMemory } from '../../domain/watch/offer-memory.ts';
import { FIRST_STATE, type WatchState } from '../../domain/watch/state.ts';
import { readableItems, readableValues } from '../context/stored.ts';

const MOMENT = z.number().nullable().catch(null);
const COUNT = z.number().catch(0);
const TEXTS = readableItems(z.string()).catch([]);

const STATE = z.object({
  lastGood: MOMENT,
  suspicion: z.object({ at: z.number(), keys: TEXTS, members: TEXTS }).nullable().catch(null),
  badSince: MOMENT,
  told: TEXTS,
  goodSince: MOMENT,
  aheadSince: MOMENT,
  hinted: TEXTS,
  warned: z.record(z.string(), MOMENT).catch({}),
  flaps: COUNT,
  silentLooks: COUNT,
});

export function parseWatchState(text: string | null): WatchState {
  return STATE.safeParse(parseJson(text)).data ?? FIRST_STATE;
}

const OFFER = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('up-to-date') }),
  z.object({ kind: z.literal('offered'), version: z.string(), revision: z.string() }),
]);

const OFFERS = readableValues(
  z.object({
    tracking: z.string(),
    revision: z.string(),
    triedAt: z.number(),
    answer: z.object({ offer: OFFER, at: z.number() }).nullable().catch(null),
  }),
);

export function parseOfferMemory(text: string | null): OfferMemory {
  return OFFERS.safeParse(parseJson(text)).data ?? {};
}
