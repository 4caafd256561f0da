/** One message that is edited while something takes minutes: at most every few seconds, in order, and only when it says something new. */
import type { Rendered } from '../../ports/chat.ts';
import type { Call } from '../context/command-context.ts';
import type { Look } from '../status/inspect-cluster.ts';

export interface ProgressCard {
  /** Not waited for; of several in a short time the last one counts. */
  readonly show: (rendered: Rendered) => void;
  /** The answer in its place. */
  readonly end: (rendered: Rendered) => Promise<void>;
}

/** A chat takes about one edit a second in a channel, and others write there too. In ms. */
const PACE_MS = 4_000;

export function createProgressCard(
  call: Call,
  look: Pick<Look, 'answer'>,
  onPosted: (id: string) => Promise<void>,
): ProgressCard {
  const { clock, chats } = call.deps;
  const pace = chats.get(call.address.platform)?.hasFreeEdits === true ? 0 : PACE_MS;
  let card: string | null = null;
  let said = '';
  let saidAt = -Infinity;
  let sending: Promise<void> = Promise.resolve();

  async function put(rendered: Rendered): Promise<void> {
    if (card !== null) return call.edit(card, rendered);
    card = await look.answer(rendered);
    if (card !== null) await onPosted(card);
  }

  return {
    show(rendered) {
      const words = JSON.stringify(rendered.message);
      const now = clock.monotonicMs();
      if (words === said || now - saidAt < pace) return;
      said = words;
      saidAt = now;
      sending = sending.then(() => put(rendered));
    },
    async end(rendered) {
      await sending;
      await put(rendered);
    },
  };
}
