/**
 * Replies through interaction tokens. A token lets Lockstep reply privately or in the channel for 15 minutes,
 * regardless of the bot's permissions there. Acknowledging an interaction can leave a placeholder message, which is
 * replaced by the first private reply or deleted after a public post. A reply uses the interaction that is being
 * handled, or else the most recent one of the same user and channel.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Address } from '../../ports/chat.ts';
import type { Clock, Log } from '../../ports/system.ts';
import { INTERACTION_LIMITS } from './limits.ts';
import type { DiscordPayload } from './render.ts';

/** Operations on an acknowledged interaction. They use the interaction token, not the bot token. */
export interface InteractionResponder {
  editReply(payload: DiscordPayload): Promise<string>;
  /** Sends a follow-up message that is visible to the whole channel or only to the user. */
  followUp(payload: DiscordPayload, seenBy: 'all' | 'person'): Promise<string>;
  editMessage(id: string, payload: DiscordPayload): Promise<void>;
  deleteReply(): Promise<void>;
}

export interface Reply {
  readonly user: string;
  readonly channel: string;
  /** Whether any reply, public or private, has been sent. */
  readonly hasReplied: boolean;
  isLive(): boolean;
  /** Sends an ephemeral message and returns its ID. Rejects with discord.js errors. */
  sendPrivately(payload: DiscordPayload): Promise<string>;
  /**
   * Sends a message that the whole channel can see. Before the first such message, the user privately receives
   * `explanation`.
   */
  sendPublicly(payload: DiscordPayload, explanation: DiscordPayload): Promise<string>;
  edit(id: string, payload: DiscordPayload): Promise<void>;
  /**
   * Records that a public message was posted, and deletes the placeholder message left by acknowledging the
   * interaction.
   */
  markPublished(): void;
  /**
   * Called when the command has finished. Deletes the placeholder message left by acknowledging the interaction, if it
   * is still there.
   */
  done(): Promise<void>;
}

export interface Replies {
  /** Registers an acknowledged interaction. `placeholder` is true if the acknowledgment left an ephemeral message. */
  open(
    origin: { readonly user: string; readonly channel: string },
    responder: InteractionResponder,
    placeholder: boolean,
  ): Reply;
  /** Runs `work` so that the messages that it posts can use the interaction behind `reply`. */
  within<T>(reply: Reply | null, work: () => Promise<T>): Promise<T>;
  current(): Reply | null;
  find(address: Address): Reply | null;
  /**
   * Returns the `Reply` of the command being handled if it came from the address's channel or thread, or else the most
   * recent one there, even if its interaction token has expired. A command elsewhere must not receive a cluster's card.
   */
  findRecent(address: Address): Reply | null;
}

/** Safety margin that lets a reply reach Discord before the interaction token expires. */
const EXPIRY_MARGIN_MS = 5_000;
const MAX_TRACKED_REPLIES = 200;

export function createReplies(clock: Pick<Clock, 'nowMs'>, log: Log): Replies {
  const context = new AsyncLocalStorage<Reply | null>();
  const recentReplies: Reply[] = [];
  return {
    open(origin, responder, placeholder) {
      const expiresAt = clock.nowMs() + INTERACTION_LIMITS.tokenTtlMs - EXPIRY_MARGIN_MS;
      const reply = createReply(origin, responder, { placeholder, isLive: () => clock.nowMs() < expiresAt }, log);
      recentReplies.push(reply);
      if (recentReplies.length > MAX_TRACKED_REPLIES) recentReplies.shift();
      return reply;
    },
    within: (reply, work) => context.run(reply, work),
    current: () => context.getStore() ?? null,
    find(address) {
      const matches = (reply: Reply): boolean => reply.user === address.user && reply.isLive();
      const currentReply = context.getStore() ?? null;
      if (currentReply !== null && matches(currentReply)) return currentReply;
      const origin = address.thread ?? address.channel;
      return recentReplies.findLast((reply) => matches(reply) && reply.channel === origin) ?? null;
    },
    findRecent({ channel, thread }) {
      const currentReply = context.getStore() ?? null;
      if (currentReply !== null && [channel, thread].includes(currentReply.channel)) return currentReply;
      const inChannel = recentReplies.filter((reply) => reply.channel === (thread ?? channel));
      return inChannel.findLast((reply) => reply.isLive()) ?? inChannel.at(-1) ?? null;
    },
  };
}

interface ReplyOptions {
  readonly placeholder: boolean;
  readonly isLive: () => boolean;
}

function createReply(
  origin: { readonly user: string; readonly channel: string },
  responder: InteractionResponder,
  { placeholder, isLive }: ReplyOptions,
  log: Log,
): Reply {
  let hasPlaceholder = placeholder;
  let hasReplied = false;
  let explained = false;
  let removal: Promise<void> = Promise.resolve();
  const removePlaceholder = async (): Promise<void> => {
    if (!hasPlaceholder || !isLive()) return;
    hasPlaceholder = false;
    try {
      await responder.deleteReply();
    } catch {
      // The user may have dismissed the ephemeral placeholder message already, which is harmless.
      log.debug('failed to delete a reply placeholder');
    }
  };
  const sendPrivately = (payload: DiscordPayload): Promise<string> => {
    hasReplied = true;
    if (!hasPlaceholder) return responder.followUp(payload, 'person');
    hasPlaceholder = false;
    return responder.editReply(payload);
  };
  return {
    ...origin,
    get hasReplied() {
      return hasReplied;
    },
    isLive,
    sendPrivately,
    async sendPublicly(payload, explanation) {
      // Fill in the interaction's ephemeral placeholder message first. Otherwise the public follow-up would replace it
      // and be visible only to the user.
      if (!explained || hasPlaceholder) await sendPrivately(explanation);
      explained = true;
      return responder.followUp(payload, 'all');
    },
    edit: (id, payload) => responder.editMessage(id, payload),
    markPublished() {
      hasReplied = true;
      if (hasPlaceholder) removal = removePlaceholder();
    },
    done: () => removal.then(removePlaceholder),
  };
}
