/**
 * Posts a warning about a run while Lockstep's database cannot be written. It posts directly to the threads of the
 * run's cards, bypassing the outbox, which writes to the database for every delivery. Delivery failures do not affect
 * the run.
 */
import { message, text } from '../../chat/build.ts';
import type { RunId } from '../../domain/common/ids.ts';
import type { AppDeps } from '../context/deps.ts';

export function createRunNotifier({
  store,
  chats,
  ids,
  log,
}: Pick<AppDeps, 'store' | 'chats' | 'ids' | 'log'>): (run: RunId, warning: string) => void {
  async function notify(run: RunId, warning: string): Promise<void> {
    const cards = store.listCards({ kind: 'run', run });
    for (const { address, externalId } of cards) {
      if (address.user !== null) continue;
      const rendered = { message: message(warning, 'warning', [text(warning)]), data: null };
      await chats
        .get(address.platform)
        ?.post({ ...address, thread: externalId ?? address.thread }, rendered, ids.messageId());
    }
  }
  return (run, warning) => {
    notify(run, warning).catch((cause: unknown) => log.error('failed to post run notification', { run }, cause));
  };
}
