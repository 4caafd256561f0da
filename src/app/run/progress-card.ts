/**
 * A message that is edited during a long operation. Edits are throttled, sent in order and skipped if nothing has
 * changed.
 */
import type { RenderedMessage } from '../../ports/chat.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { ClusterInspection } from '../status/inspect-cluster.ts';

export interface ProgressCard {
  /**
   * Updates the card in the background. An update less than `MIN_EDIT_INTERVAL_MS` after the previous one is dropped,
   * unless the platform has no edit limit.
   */
  readonly show: (rendered: RenderedMessage) => void;
  /** Replaces the card with the final reply. */
  readonly end: (rendered: RenderedMessage) => Promise<void>;
}

/**
 * Minimum time between edits. Chat platforms allow about one edit per second in a channel, and other messages share
 * that limit.
 */
const MIN_EDIT_INTERVAL_MS = 4_000;

export function createProgressCard(
  ctx: CommandContext,
  inspection: Pick<ClusterInspection, 'answer'>,
  onPosted: (id: string) => Promise<void>,
): ProgressCard {
  const { clock, chats } = ctx.deps;
  const minIntervalMs = chats.get(ctx.address.platform)?.hasFreeEdits === true ? 0 : MIN_EDIT_INTERVAL_MS;
  let card: string | null = null;
  let lastContent = '';
  let lastSentAt = -Infinity;
  let sending: Promise<void> = Promise.resolve();

  async function postOrEdit(rendered: RenderedMessage): Promise<void> {
    if (card !== null) return ctx.edit(card, rendered);
    card = await inspection.answer(rendered);
    if (card !== null) await onPosted(card);
  }

  return {
    show(rendered) {
      const content = JSON.stringify(rendered.message);
      const now = clock.monotonicMs();
      if (content === lastContent || now - lastSentAt < minIntervalMs) return;
      lastContent = content;
      lastSentAt = now;
      sending = sending.then(() => postOrEdit(rendered));
    },
    async end(rendered) {
      await sending;
      await postOrEdit(rendered);
    },
  };
}
