/** Keeps track of whether the webhook works, and tells the chat channels once if it does not. */
import * as z from 'zod';
import { MINUTE_MS } from '../../domain/time/units.ts';
import { parseJson } from '../../domain/common/json.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { WEBHOOK_TEXT } from '../../messages/webhook.ts';
import { listChannelAddresses } from '../routing/card-addresses.ts';
import { buildOwnEntry } from '../../domain/timeline/timeline.ts';
import type { DeliveryResult } from '../../ports/chat.ts';
import type { Store, Writing } from '../../ports/store.ts';
import type { WatchDeps } from './watch-deps.ts';

const FAILURE = z.object({
  since: z.number(),
  reason: z.string(),
  isReported: z.boolean(),
  /** False if the receiver has only rejected one event's content. */
  isRetrying: z.boolean().default(true),
});

/** A receiver that is only restarting is back within this time. */
const REPORT_AFTER_MS = 4 * MINUTE_MS;

export function findWebhookFailure(store: Pick<Store, 'getMeta'>): z.infer<typeof FAILURE> | null {
  return FAILURE.safeParse(parseJson(store.getMeta(META_KEYS.webhookFailure))).data ?? null;
}

/** An event that the receiver has rejected is lost, so that is reported at once. */
export function recordWebhookResult(deps: WatchDeps, result: DeliveryResult): Promise<void> {
  return deps.store.transaction((tx) => updateHealth({ ...deps, tx }, result));
}

function updateHealth(deps: Writing<WatchDeps>, result: DeliveryResult): void {
  const { store, tx, clock, metrics } = deps;
  const before = findWebhookFailure(store);
  if (result.kind === 'delivered') {
    metrics?.recordWebhook(null);
    if (before?.isReported === true) postInAllChannels(deps, WEBHOOK_TEXT.works());
    if (before !== null) tx.setMeta(META_KEYS.webhookFailure, 'null');
    return;
  }
  const since = Math.min(before?.since ?? Infinity, clock.nowMs());
  metrics?.recordWebhook(since);
  const isDue = result.kind !== 'retry' || clock.nowMs() - since >= REPORT_AFTER_MS;
  if (isDue && before?.isReported !== true) postInAllChannels(deps, WEBHOOK_TEXT.failing(result.reason));
  const isReported = isDue || before?.isReported === true;
  const failure = { since, reason: result.reason, isReported, isRetrying: result.kind === 'retry' };
  tx.setMeta(META_KEYS.webhookFailure, JSON.stringify(failure));
}

function postInAllChannels({ tx, clock, clusters, chats, outbox }: Writing<WatchDeps>, line: string): void {
  const now = clock.nowMs();
  const addresses = clusters.flatMap((cluster) => listChannelAddresses(chats, cluster));
  for (const { sequence } of tx.appendTimeline([buildOwnEntry(null, 'watch-said', now, line)], now)) {
    // Clusters that share a channel share the card's ID, and so the card.
    for (const address of addresses) {
      const id = `watch-t${sequence}-${address.platform}-${address.channel}`;
      tx.addCard({ id, subject: { kind: 'timeline-entry', sequence }, address, parent: null });
    }
  }
  outbox.kick();
}
