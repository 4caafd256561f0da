/** The ways in which the service can send an alert. It stores them, because a shell lacks the service's credentials. */
import * as z from 'zod';
import { parseJson } from '../../domain/common/json.ts';
import { CHATS } from '../../domain/common/person.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';
import type { WatchDeps } from './watch-deps.ts';

const OUTLETS = z.object({
  /** The chats that have a token. */
  chats: z.array(z.enum(CHATS)).readonly(),
  hasWebhook: z.boolean(),
  hasMetrics: z.boolean(),
});

export type AlertOutlets = Readonly<z.infer<typeof OUTLETS>>;

export function getServiceOutlets({ chats, webhook, metrics }: WatchDeps): AlertOutlets {
  return {
    chats: CHATS.filter((chat) => chats.has(chat)),
    hasWebhook: webhook !== undefined,
    hasMetrics: metrics !== undefined,
  };
}

export function saveServiceOutlets(deps: WatchDeps): Promise<void> {
  return deps.store.setMeta(META_KEYS.alertOutlets, JSON.stringify(getServiceOutlets(deps)));
}

/**
 * Adds the outlets that the service had at its last start to those of a shell. If neither says which chats have a token,
 * all count, and the configuration's own warning names the missing one.
 */
export async function addServiceOutlets(store: Pick<Store, 'getMeta'>, shell: AlertOutlets): Promise<AlertOutlets> {
  const service = OUTLETS.safeParse(parseJson(await store.getMeta(META_KEYS.alertOutlets))).data;
  if (service === undefined) return shell.chats.length > 0 ? shell : { ...shell, chats: CHATS };
  return {
    chats: [...new Set([...shell.chats, ...service.chats])],
    hasWebhook: shell.hasWebhook || service.hasWebhook,
    hasMetrics: shell.hasMetrics || service.hasMetrics,
  };
}
