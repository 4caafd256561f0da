/**
 * Posts and edits Discord messages in a channel, in a thread or privately. Ensures that the posted message matches what
 * was sent, and uses a fallback when Discord rejects it. Failures are returned as values; the methods never reject.
 */
import type { Action } from '../../chat/message.ts';
import type { Address, ChatPort, DeliveryResult, RenderedMessage } from '../../ports/chat.ts';
import type { Log } from '../../ports/system.ts';
import { createBoundedMap, type BoundedMap } from '../chat-common/bounded-map.ts';
import type { DiscordApi } from './api.ts';
import type { DeliveryAttempt } from './messages.ts';
import { buildMessageBody, buildReplyReference, hasSameContent, buildNonceFields } from './request-body.ts';
import { getErrorCode, toDeliveryFailure, isRejected, getFallbackKind } from './errors.ts';
import { sendWithSizeFallback } from './size-fallback.ts';
import { ERROR_CODES } from './error-codes.ts';
import { renderPayload } from './render.ts';
import type { Replies } from './replies.ts';
import { createThreads, toPostedMessage, type PostedMessage } from './threads.ts';
import { createFallbacks } from './fallback.ts';
import type { CommandShape } from '../../app/inbound/chat-api.ts';
import { withRegisteredCommands } from './slash-commands.ts';
import { withoutForeignIds } from '../chat-common/foreign-ids.ts';

export interface MessageSenderDeps {
  readonly api: DiscordApi;
  readonly replies: Replies;
  readonly log: Log;
  readonly commands: readonly CommandShape[];
  /**
   * Recently rendered button actions, keyed by the token in the button's ID. Used to look up the confirmation or input
   * prompt when a button is clicked.
   */
  readonly actions: BoundedMap<Action>;
}

interface PostOptions {
  readonly nonce: string;
  /** Users and roles that the message mentions and notifies, such as `discord:123` or `discord:role:456`. */
  readonly mentions: readonly string[];
}

const MAX_TRACKED_MESSAGES = 2000;

export function createMessageSender(deps: MessageSenderDeps): Pick<ChatPort, 'post' | 'edit' | 'remove' | 'linkTo'> {
  const { api, replies, log, commands, actions } = deps;
  const postedMessages = createBoundedMap<PostedMessage>(MAX_TRACKED_MESSAGES);
  const threads = createThreads({ api, log, postedMessages });
  const fallbacks = createFallbacks({ api, replies, log, postedMessages });

  async function post(address: Address, rendered: RenderedMessage, nonce: string): Promise<DeliveryResult> {
    rememberActions(rendered);
    if (address.user === null) return postPublicly(address, rendered, { nonce, mentions: rendered.calls ?? [] });
    return (await fallbacks.sendPrivately(address, rendered)) ?? postDirectly(address.user, rendered);
  }

  /** Sends a reply that could not be ephemeral as a direct message, with its files. */
  async function postDirectly(user: string, rendered: RenderedMessage): Promise<DeliveryResult> {
    try {
      const { id: channel } = await api.openDirect(user);
      const payload = renderPayload(rendered);
      const sent = await api.createMessage(channel, buildMessageBody(payload), payload.files);
      return { kind: 'delivered', externalId: sent.id };
    } catch (error) {
      return toDeliveryFailure(error, { what: 'post', channel: user, thread: null });
    }
  }

  async function postPublicly(
    address: Address,
    rendered: RenderedMessage,
    postOptions: PostOptions,
  ): Promise<DeliveryResult> {
    const attempt = { what: 'post', channel: address.channel, thread: address.thread } as const;
    try {
      const id = await sendWithSizeFallback({ log, attempt }, rendered, (reduced) =>
        threads.sendTo(address, reduced.message, (channel, replyTo) => send(reduced, channel, replyTo, postOptions)),
      );
      replies.current()?.markPublished();
      return { kind: 'delivered', externalId: id };
    } catch (error) {
      return fallBackOrFail(error, address, rendered, attempt);
    }
  }

  async function send(
    rendered: RenderedMessage,
    channel: string,
    replyTo: string | null,
    postOptions: PostOptions,
  ): Promise<string> {
    const payload = renderPayload(rendered);
    const body = buildMessageBody(payload, postOptions.mentions);
    const sent = await api.createMessage(
      channel,
      { ...body, ...buildNonceFields(postOptions.nonce), ...buildReplyReference(replyTo) },
      payload.files,
    );
    postedMessages.set(sent.id, toPostedMessage(channel, rendered.message));
    // Discord returned an existing message with other content: an earlier post with the same nonce succeeded but its
    // response was lost, and the card has changed since. Update that message.
    if (!hasSameContent(sent, { ...body, embeds: payload.embeds })) {
      await api.editMessage(channel, sent.id, body, payload.files);
    }
    return sent.id;
  }

  async function edit(address: Address, id: string, rendered: RenderedMessage): Promise<DeliveryResult> {
    rememberActions(rendered);
    const changed = await fallbacks.edit(id, rendered);
    if (changed !== null) return changed;
    // If the interaction token of a private reply has expired, send a direct message instead.
    const recipient = fallbacks.getRecipient(id);
    if (recipient !== null) return postDirectly(recipient, rendered);
    const attempt = { what: 'edit', channel: address.channel, thread: address.thread } as const;
    let lastError: unknown = null;
    for (const channel of listCandidateChannels(address, id)) {
      try {
        await sendWithSizeFallback({ log, attempt }, rendered, (reduced) => editInChannel(channel, id, reduced));
        postedMessages.set(id, toPostedMessage(channel, rendered.message));
        return { kind: 'delivered', externalId: id };
      } catch (error) {
        lastError = error;
        if (channel !== address.channel && isClosedThread(error, attempt))
          return repostInChannel(address, id, rendered);
        if (!isNotFound(error)) break;
      }
    }
    return fallBackOrFail(lastError, address, rendered, attempt);
  }

  async function remove(address: Address, id: string): Promise<DeliveryResult> {
    let lastError: unknown = null;
    for (const channel of listCandidateChannels(address, id)) {
      try {
        await threads.withUnarchive(channel, () => api.deleteMessage(channel, id));
        return { kind: 'delivered', externalId: id };
      } catch (error) {
        lastError = error;
        if (!isNotFound(error)) break;
      }
    }
    return toDeliveryFailure(lastError, { what: 'edit', channel: address.channel, thread: address.thread });
  }

  /** A message is posted in the thread's parent channel if its thread is unusable. */
  function listCandidateChannels(address: Address, id: string): readonly string[] {
    const known = postedMessages.get(id)?.channel;
    return known === undefined ? [...new Set([address.thread ?? address.channel, address.channel])] : [known];
  }

  /** Reposts a card in the parent channel because its thread no longer accepts edits. */
  function repostInChannel(address: Address, id: string, rendered: RenderedMessage): Promise<DeliveryResult> {
    log.warn('thread no longer accepts edits; reposting the card in the channel', { thread: address.thread });
    return postPublicly({ ...address, thread: null }, rendered, { nonce: `${id}:moved`, mentions: [] });
  }

  function editInChannel(channel: string, id: string, rendered: RenderedMessage): Promise<unknown> {
    const payload = renderPayload(rendered);
    return threads.withUnarchive(channel, () => api.editMessage(channel, id, buildMessageBody(payload), payload.files));
  }

  /**
   * Tries to deliver a rejected message as a reply to a user's recent command or as a direct message. Returns the
   * original failure if neither applies or succeeds.
   */
  async function fallBackOrFail(
    error: unknown,
    address: Address,
    rendered: RenderedMessage,
    attempt: DeliveryAttempt,
  ): Promise<DeliveryResult> {
    const failure = toDeliveryFailure(error, attempt);
    if (getErrorCode(error) === ERROR_CODES.invalidFormBody)
      log.error('Discord rejected a message as malformed', { channel: attempt.channel }, error);
    if (getFallbackKind(error) !== 'answer' && (attempt.what === 'edit' || !isRejected(error))) return failure;
    try {
      return (await fallbacks.replyViaCommand(address, rendered, failure.reason)) ?? failure;
    } catch (fallbackError) {
      log.warn('fallback delivery failed', { code: getErrorCode(fallbackError) });
      return failure;
    }
  }

  function adapt(rendered: RenderedMessage): RenderedMessage {
    return withRegisteredCommands(withoutForeignIds(rendered, 'discord'), commands);
  }

  function rememberActions({ message }: RenderedMessage): void {
    for (const action of message.actions) {
      if (action.confirm !== null || action.ask !== undefined) actions.set(action.token, action);
    }
  }

  return {
    post: (address, rendered, nonce) => post(address, adapt(rendered), nonce),
    edit: (address, id, rendered) => edit(address, id, adapt(rendered)),
    remove,
    async linkTo(address, id) {
      const channel = postedMessages.get(id)?.channel ?? address.thread ?? address.channel;
      const parentChannel = await api.getChannel(address.channel).catch(() => null);
      const guild = parentChannel !== null && 'guild_id' in parentChannel ? parentChannel.guild_id : undefined;
      return guild === undefined ? null : `https://discord.com/channels/${guild}/${channel}/${id}`;
    },
  };
}

/**
 * Whether the thread no longer accepts edits. Editing in a locked thread requires the Manage Threads permission:
 * https://discord.com/developers/docs/topics/threads#locked-threads
 */
function isClosedThread(error: unknown, attempt: DeliveryAttempt): boolean {
  if (getErrorCode(error) === ERROR_CODES.missingPermissions) return true;
  return getFallbackKind(error) === 'channel' && toDeliveryFailure(error, attempt).kind === 'blocked';
}

function isNotFound(error: unknown): boolean {
  const code = getErrorCode(error);
  return code === ERROR_CODES.unknownMessage || code === ERROR_CODES.unknownChannel;
}
