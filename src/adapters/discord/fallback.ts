/**
 * To one person, and round a channel where the bot may not write: the token of the person's own command, at last a direct message.
 * Slash commands work whatever the bot's permissions are (https://github.com/discord/discord-api-docs/discussions/2330). Owns the
 * order, and what is said about it.
 */
import { message, text } from '../../chat/build.ts';
import type { Address, Delivery, Rendered } from '../../ports/chat.ts';
import type { Log } from '../../ports/system.ts';
import { createBounded, type Bounded } from '../chat-common/bounded.ts';
import type { Api } from './api.ts';
import { bodyOf } from './body.ts';
import { codeOf } from './errors.ts';
import { renderPayload } from './render.ts';
import type { Replies, Reply } from './replies.ts';
import type { Spot } from './threads.ts';
import { DISCORD_DELIVERY } from '../../messages/discord/delivery.ts';

export interface WaysRound {
  /** Seen by that person alone; null when it has to be said in the open, to them by name. */
  whisper(address: Address, rendered: Rendered): Promise<Delivery | null>;
  /** Through a recent command there, else directly to whoever gave it; `why` is what the channel refused. Null when nobody did. */
  answer(address: Address, rendered: Rendered, why: string): Promise<Delivery | null>;
  /** Null when that message came no such way, or its token has died. */
  edit(id: string, rendered: Rendered): Promise<Delivery | null>;
  /** Whose private answer that message was. */
  personOf(id: string): string | null;
}

interface WaysRoundDeps {
  readonly api: Pick<Api, 'openDirect' | 'createMessage'>;
  readonly replies: Replies;
  readonly log: Log;
  readonly spots: Bounded<Spot>;
}

const MOST_KNOWN = 2000;

interface Way {
  readonly reply: Reply;
  readonly isPrivate: boolean;
}

export function createWaysRound({ api, replies, log, spots }: WaysRoundDeps): WaysRound {
  const ways = createBounded<Way>(MOST_KNOWN);

  async function directly(user: string, { message: given, data }: Rendered, why: string): Promise<Delivery> {
    const { id: channel } = await api.openDirect(user);
    const note = {
      kind: 'note',
      parts: [{ kind: 'plain', text: DISCORD_DELIVERY.elsewhere(why) }],
    } as const;
    const payload = renderPayload({ message: { ...given, blocks: [...given.blocks, note] }, data });
    const sent = await api.createMessage(channel, bodyOf(payload), []);
    spots.set(sent.id, { channel, summary: given.summary });
    return { kind: 'delivered', externalId: sent.id };
  }

  return {
    async whisper(address, rendered) {
      const reply = replies.find(address);
      if (reply === null) return null;
      try {
        const id = await reply.say(renderPayload(rendered));
        ways.set(id, { reply, isPrivate: true });
        return { kind: 'delivered', externalId: id };
      } catch (error) {
        log.warn('a private answer was refused and is given in the channel', { code: codeOf(error) });
        return null;
      }
    },
    async answer(address, rendered, why) {
      const reply = replies.near(address);
      if (reply === null) return null;
      if (reply.isLive()) {
        try {
          const reason = message(DISCORD_DELIVERY.mayNotWrite(), 'warning', [text(why)]);
          const id = await reply.sayOpenly(renderPayload(rendered), renderPayload({ message: reason, data: null }));
          ways.set(id, { reply, isPrivate: false });
          log.warn('answered through the command itself: the bot may not write there', { channel: address.channel });
          return { kind: 'delivered', externalId: id };
        } catch (error) {
          log.warn('a command could not be answered; its person is told directly', { code: codeOf(error) });
        }
      }
      return rendered.interim === true ? null : directly(reply.user, rendered, why);
    },
    async edit(id, rendered) {
      const way = ways.get(id);
      if (way === undefined || !way.reply.isLive()) return null;
      try {
        await way.reply.edit(id, renderPayload(rendered));
        return { kind: 'delivered', externalId: id };
      } catch (error) {
        log.warn('an answer can not be changed through its command any more', { code: codeOf(error) });
        return null;
      }
    },
    personOf(id) {
      const way = ways.get(id);
      return way?.isPrivate === true ? way.reply.user : null;
    },
  };
}
