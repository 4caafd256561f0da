/**
 * What has to be said of a run while nothing can be written down: posted in the threads of its cards at once, past the outbox, which
 * needs the store for every delivery. A chat that does not take it stops nothing.
 */
import { message, text } from '../../chat/build.ts';
import type { RunId } from '../../domain/common/ids.ts';
import type { AppDeps } from '../context/deps.ts';

export function createTeller({
  store,
  chats,
  ids,
  log,
}: Pick<AppDeps, 'store' | 'chats' | 'ids' | 'log'>): (run: RunId, words: string) => void {
  async function tell(run: RunId, words: string): Promise<void> {
    const cards = await store.listCards({ kind: 'run', run });
    for (const { address, externalId } of cards) {
      if (address.user !== null) continue;
      const rendered = { message: message(words, 'warning', [text(words)]), data: null };
      await chats
        .get(address.platform)
        ?.post({ ...address, thread: externalId ?? address.thread }, rendered, ids.messageId());
    }
  }
  return (run, words) => {
    tell(run, words).catch((cause: unknown) => log.error('what a run had to say could not be posted', { run }, cause));
  };
}
