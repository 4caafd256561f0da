/** Keeps the readings of each cluster's pending updates. An unreadable one is dropped, and so read again. */
import * as z from 'zod';
import type { ClusterName } from '../../domain/common/ids.ts';
import { parseJson } from '../../domain/common/json.ts';
import { type HostUpdatesReadings, UPDATE_OBSTACLES } from '../../domain/observation/host-updates.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';
import { lenientRecord } from '../context/stored-schemas.ts';

export interface ReadingStorage {
  load(cluster: ClusterName): Promise<HostUpdatesReadings>;
  save(cluster: ClusterName, readings: HostUpdatesReadings): Promise<void>;
}

const APT_ANSWER = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('listed'),
    updates: z.array(
      z.object({ name: z.string(), isSecurity: z.boolean(), obstacle: z.enum(UPDATE_OBSTACLES).nullable() }),
    ),
    lists: z.array(z.object({ date: z.number(), validUntil: z.number().nullable() })),
  }),
  z.object({ kind: z.literal('failed'), text: z.string() }),
]);

export const STORED_READINGS: z.ZodType<HostUpdatesReadings> = lenientRecord(
  z.object({
    triedAt: z.number(),
    apt: z.object({ stamp: z.string(), at: z.number(), answer: APT_ANSWER }).nullable().catch(null),
    services: z
      .object({ stamp: z.string().nullable(), bootId: z.string().nullable(), outdated: z.array(z.string()) })
      .nullable(),
    securitySince: lenientRecord(z.number()),
    securityFrom: lenientRecord(z.string()).exactOptional(),
  }),
);

export function createDatabaseStorage(store: Pick<Store, 'getMeta' | 'setMeta'>): ReadingStorage {
  return {
    load: async (cluster) =>
      STORED_READINGS.safeParse(parseJson(store.getMeta(META_KEYS.hostUpdates(cluster)))).data ?? {},
    save: (cluster, readings) => store.setMeta(META_KEYS.hostUpdates(cluster), JSON.stringify(readings)),
  };
}
