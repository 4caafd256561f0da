/** Remembers a command's progress cards, so that a shutdown leaves none that still reports progress. */
import { message } from '../../chat/build.ts';
import { SHUTDOWN_TEXT } from '../../messages/answers/inbound.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import type { CommandContext } from '../context/command-context.ts';

export interface ProgressCards extends Pick<CommandContext, 'post' | 'replyPrivately' | 'edit'> {
  /** Says on each card that still reports progress that its command has ended. */
  readonly close: () => Promise<void>;
}

/** Once `stopping` fires, progress is no longer sent. */
export function trackProgressCards(ctx: CommandContext, stopping: AbortSignal): ProgressCards {
  /** Each card's ID, once its last update has been sent. */
  const updates: Promise<string | null>[] = [];
  const finished = new Set<string>();

  function sendProgress(send: () => Promise<string | null>): Promise<string | null> {
    if (stopping.aborted) return Promise.resolve(null);
    const update = send();
    updates.push(update);
    return update;
  }

  return {
    post: (rendered, thread) =>
      rendered.interim === true ? sendProgress(() => ctx.post(rendered, thread)) : ctx.post(rendered, thread),
    async replyPrivately(rendered) {
      if (rendered.interim !== true || !stopping.aborted) await ctx.replyPrivately(rendered);
    },
    async edit(id, rendered) {
      if (rendered.interim === true) {
        await sendProgress(() => ctx.edit(id, rendered).then(() => id));
        return;
      }
      finished.add(id);
      await ctx.edit(id, rendered);
    },
    async close() {
      const ids = new Set(await Promise.all(updates));
      const open = [...ids].filter((id) => id !== null).filter((id) => !finished.has(id));
      const closed: RenderedMessage = {
        message: message(SHUTDOWN_TEXT.progress, 'neutral', []),
        data: null,
        interim: true,
      };
      await Promise.all(open.map((id) => ctx.edit(id, closed)));
    },
  };
}
