/** Remembers where a user's text was repeated in a chat, so that it can be deleted there if it is taken back. */
import type { Address, RenderedMessage } from './chat.ts';
import type { Store } from './store.ts';
import type { Log } from './system.ts';

/** Never rejects, because the message has been posted. */
export async function recordCopies(
  { store, log }: { readonly store: Store; readonly log: Log },
  { quotes = [] }: RenderedMessage,
  address: Address,
  externalIds: readonly string[],
): Promise<void> {
  if (quotes.length === 0 || externalIds.length === 0 || address.platform === 'console') return;
  await store
    .addCopies(quotes, address, externalIds)
    .catch((error: unknown) => log.error('failed to record a copy of notes', { channel: address.channel }, error));
}
