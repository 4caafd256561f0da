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

/** Returns the outlets that the service had at its last start, or undefined if it has never run. */
export function findServiceOutlets(store: Pick<Store, 'getMeta'>): AlertOutlets | undefined {
  return OUTLETS.safeParse(parseJson(store.getMeta(META_KEYS.alertOutlets))).data;
}

/**
 * Predicts the outlets of a service that is not running, from its last start and from a shell. If neither says which
 * chats have a token, all count, and the configuration's own warning names the missing one.
 */
export function predictOutlets(service: AlertOutlets | undefined, shell: AlertOutlets): AlertOutlets {
  if (service === undefined) return shell.chats.length > 0 ? shell : { ...shell, chats: CHATS };
  return {
    chats: [...new Set([...shell.chats, ...service.chats])],
    hasWebhook: shell.hasWebhook || service.hasWebhook,
    hasMetrics: shell.hasMetrics || service.hasMetrics,
  };
}
