/** Stores the groups of clusters that became unreachable together. If that is unreadable, each cluster alerts by itself. */
import pLimit, { type LimitFunction } from 'p-limit';
import * as z from 'zod';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { parseJson } from '../../domain/common/json.ts';
import { lenientArray } from '../context/stored-schemas.ts';
import type { Store, Writing } from '../../ports/store.ts';
import { isPartOf, type SharedOutage } from '../../domain/watch/shared-outage.ts';

const OUTAGES = lenientArray(
  z.object({
    lead: z.string(),
    clusters: z.array(z.string()),
    unchecked: z.array(z.string()),
    elsewhere: z.array(z.string()),
    jump: z.string().nullable(),
    hasAnyAnswered: z.boolean(),
    returnedAt: z.number().nullable(),
    acknowledged: z.object({ by: z.string(), clusters: z.array(z.string()) }).optional(),
  }),
);

export function loadSharedOutages(store: Pick<Store, 'getMeta'>): readonly SharedOutage[] {
  const stored = store.getMeta(META_KEYS.sharedOutages);
  return stored === null ? [] : (OUTAGES.safeParse(parseJson(stored)).data ?? []);
}

const locks = new WeakMap<Store, LimitFunction>();

/** Serializes the detection of an outage, which waits for other clusters' probes between its reads and its write. */
export function withOutagesLock<T>(store: Store, work: () => Promise<T>): Promise<T> {
  const lock = locks.get(store) ?? pLimit(1);
  locks.set(store, lock);
  return lock(work);
}

/** Replaces the outage that this cluster leads, or deletes it. */
export function saveSharedOutage(
  { store, tx }: Writing<{ readonly store: Store }>,
  lead: string,
  outage: SharedOutage | null,
): void {
  const others = loadSharedOutages(store).filter((one) => one.lead !== lead);
  tx.setMeta(META_KEYS.sharedOutages, JSON.stringify(outage === null ? others : [...others, outage]));
}

/** Returns the outage that the cluster is part of, until any cluster returns. */
export function findOngoingOutage(store: Store, cluster: string | null): SharedOutage | undefined {
  if (cluster === null) return undefined;
  return loadSharedOutages(store).find((outage) => outage.returnedAt === null && isPartOf(outage, cluster));
}
