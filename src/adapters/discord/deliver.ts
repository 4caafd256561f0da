/**
 * Posts and edits Discord messages in a channel, in a thread or privately. Ensures that the posted message matches what
 * was sent, and uses a fallback when Discord rejects it. Failures are returned as values; the methods never reject.
 */
import type { Action } from '../../chat/message.ts';
import type { Address, DeliveryResult, RenderedMessage } from '../../ports/chat.ts';
import type { Log } from '../../ports/system.ts';
import { createBoundedMap, type BoundedMap } from '../chat-common/bounded-map.ts';
import type { DiscordApi } from './api.ts';
import { buildMessageBody, buildReplyReference, hasSameContent, buildNonceFields } from './request-body.ts';
import { getErrorCode, toDeliveryFailure, isRejected, getFallbackKind } from './errors.ts';
import type { DeliveryAttempt } from '../../messages/discord/api-errors.ts';
import { sendWithSizeFallback } from './size-fallback.ts';
import { ERROR_CODES } from './error-codes.ts';
import { renderPayload } from './render.ts';
import type { Replies } from './replies.ts';
import { createThreads, toPostedMessage, type PostedMessage, type Threads } from './threads.ts';
import { createFallbacks, type Fallbacks } from './fallback.ts';
import type { CommandShape } from '../../app/inbound/chat-api.ts';
import { withRegisteredCommands } from './slash-commands.ts';

export interface MessageSender {
  post(address: Address, rendered: RenderedMessage, nonce: string): Promise<DeliveryResult>;
  edit(address: Address, externalId: string, rendered: RenderedMessage): Promise<DeliveryResult>;
  linkTo(address: Address, externalId: string): Promise<string | null>;
}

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

const MAX_TRACKED_MESSAGES = 2000;

export function createMessageSender(deps: MessageSenderDeps): MessageSender {
  const postedMessages = createBoundedMap<PostedMessage>(MAX_TRACKED_MESSAGES);
  const threads = createThreads({ api: deps.api, log: deps.log, postedMessages });
  const state: SenderState = {
    ...deps,
    postedMessages,
    threads,
    fallbacks: createFallbacks({ ...deps, postedMessages }),
  };
  return {
    post: (address, rendered, nonce) => post(state, address, withRegisteredCommands(rendered, deps.commands), nonce),
    edit: (address, id, rendered) => edit(state, address, id, withRegisteredCommands(rendered, deps.commands)),
    async linkTo(address, id) {
      const channel = postedMessages.get(id)?.channel ?? address.thread ?? address.channel;
      const parentChannel = await deps.api.getChannel(address.channel).catch(() => null);
      const guild = parentChannel !== null && 'guild_id' in parentChannel ? parentChannel.guild_id : undefined;
      return guild === undefined ? null : `https://discord.com/channels/${guild}/${channel}/${id}`;
    },
  };
}

interface SenderState extends MessageSenderDeps {
  readonly postedMessages: BoundedMap<PostedMessage>;
  readonly threads: Threads;
  readonly fallbacks: Fallbacks;
}

async function post(
  state: SenderState,
  address: Address,
  rendered: RenderedMessage,
  nonce: string,
): Promise<DeliveryResult> {
  rememberActions(state, rendered);
  const privateDelivery = address.user === null ? null : await state.fallbacks.sendPrivately(address, rendered);
  if (privateDelivery === null && address.user !== null && rendered.confidential === true) {
    return postDirectly(state, address.user, rendered);
  }
  const mentions = address.user === null ? (rendered.calls ?? []) : [`discord:${address.user}`];
  return privateDelivery ?? postPublicly(state, address, rendered, { nonce, mentions });
}

/** Sends a reply that could not be ephemeral as a direct message, with its files. */
async function postDirectly({ api }: SenderState, user: string, rendered: RenderedMessage): Promise<DeliveryResult> {
  try {
    const { id: channel } = await api.openDirect(user);
    const payload = renderPayload(rendered);
    const sent = await api.createMessage(channel, buildMessageBody(payload), payload.files);
    return { kind: 'delivered', externalId: sent.id };
  } catch (error) {
    return toDeliveryFailure(error, { what: 'post', channel: user, thread: null });
  }
}

interface PostOptions {
  readonly nonce: string;
  /** Users and roles that the message mentions and notifies, such as `discord:123` or `discord:role:456`. */
  readonly mentions: readonly string[];
}

async function postPublicly(
  state: SenderState,
  address: Address,
  rendered: RenderedMessage,
  postOptions: PostOptions,
): Promise<DeliveryResult> {
  const attempt = { what: 'post', channel: address.channel, thread: address.thread } as const;
  try {
    const id = await sendWithSizeFallback({ log: state.log, attempt }, rendered, (reduced) =>
      state.threads.sendTo(address, reduced.message, (channel, replyTo) =>
        send(state, reduced, { channel, replyTo, postOptions }),
      ),
    );
    state.replies.current()?.markPublished();
    return { kind: 'delivered', externalId: id };
  } catch (error) {
    return fallBackOrFail(state, error, { address, rendered, attempt });
  }
}

interface SendTarget {
  readonly channel: string;
  readonly replyTo: string | null;
  readonly postOptions: PostOptions;
}

async function send(
  state: SenderState,
  rendered: RenderedMessage,
  { channel, replyTo, postOptions }: SendTarget,
): Promise<string> {
  const payload = renderPayload(rendered);
  const body = buildMessageBody(payload, postOptions.mentions);
  const sent = await state.api.createMessage(
    channel,
    { ...body, ...buildNonceFields(postOptions.nonce), ...buildReplyReference(replyTo) },
    payload.files,
  );
  state.postedMessages.set(sent.id, toPostedMessage(channel, rendered.message));
  // Discord returned an existing message with other content: an earlier post with the same nonce succeeded but its
  // response was lost, and the card has changed since. Update that message.
  if (!hasSameContent(sent, { ...body, embeds: payload.embeds })) {
    await state.api.editMessage(channel, sent.id, body, payload.files);
  }
  return sent.id;
}

async function edit(
  state: SenderState,
  address: Address,
  id: string,
  rendered: RenderedMessage,
): Promise<DeliveryResult> {
  rememberActions(state, rendered);
  const changed = await state.fallbacks.edit(id, rendered);
  if (changed !== null) return changed;
  // If the interaction token of a private reply has expired, post a new message in the channel instead.
  const recipient = state.fallbacks.getRecipient(id);
  if (recipient !== null)
    return postPublicly(state, address, rendered, { nonce: `${id}:again`, mentions: [`discord:${recipient}`] });
  const attempt = { what: 'edit', channel: address.channel, thread: address.thread } as const;
  const knownChannel = state.postedMessages.get(id)?.channel;
  const candidateChannels =
    knownChannel === undefined ? [...new Set([address.thread ?? address.channel, address.channel])] : [knownChannel];
  let lastError: unknown = null;
  for (const channel of candidateChannels) {
    try {
      await sendWithSizeFallback({ log: state.log, attempt }, rendered, (reduced) =>
        editInChannel(state, channel, id, reduced),
      );
      state.postedMessages.set(id, toPostedMessage(channel, rendered.message));
      return { kind: 'delivered', externalId: id };
    } catch (error) {
      lastError = error;
      if (channel !== address.channel && isClosedThread(error)) return repostInChannel(state, address, id, rendered);
      const code = getErrorCode(error);
      // Try the thread's parent channel only if the message was not found. A message is posted there when its thread is
      // unusable.
      if (code !== ERROR_CODES.unknownMessage && code !== ERROR_CODES.unknownChannel) break;
    }
  }
  return fallBackOrFail(state, lastError, { address, rendered, attempt });
}

/**
 * Whether the thread no longer accepts edits. Editing in a locked thread requires the Manage Threads permission:
 * https://discord.com/developers/docs/topics/threads#locked-threads
 */
function isClosedThread(error: unknown): boolean {
  const code = getErrorCode(error);
  return (
    code === ERROR_CODES.missingPermissions ||
    (getFallbackKind(error) === 'channel' && getFailureKind(error) === 'blocked')
  );
}

function getFailureKind(error: unknown): DeliveryResult['kind'] {
  return toDeliveryFailure(error, { what: 'edit', channel: '', thread: null }).kind;
}

/** Reposts a card in the parent channel because its thread no longer accepts edits. */
function repostInChannel(
  state: SenderState,
  address: Address,
  id: string,
  rendered: RenderedMessage,
): Promise<DeliveryResult> {
  state.log.warn('thread no longer accepts edits; reposting the card in the channel', { thread: address.thread });
  return postPublicly(state, { ...address, thread: null }, rendered, { nonce: `${id}:moved`, mentions: [] });
}

function editInChannel(state: SenderState, channel: string, id: string, rendered: RenderedMessage): Promise<unknown> {
  const payload = renderPayload(rendered);
  return state.threads.withUnarchive(channel, () =>
    state.api.editMessage(channel, id, buildMessageBody(payload), payload.files),
  );
}

interface FailedAttempt {
  readonly address: Address;
  readonly rendered: RenderedMessage;
  readonly attempt: DeliveryAttempt;
}

/**
 * Tries to deliver a rejected message as a reply to a user's recent command or as a direct message. Returns the
 * original failure if neither applies or succeeds.
 */
async function fallBackOrFail(
  state: SenderState,
  error: unknown,
  { address, rendered, attempt }: FailedAttempt,
): Promise<DeliveryResult> {
  const failure = toDeliveryFailure(error, attempt);
  const { log } = state;
  if (getErrorCode(error) === ERROR_CODES.invalidFormBody)
    log.error('Discord rejected a message as malformed', { channel: attempt.channel }, error);
  if (getFallbackKind(error) !== 'answer' && (attempt.what === 'edit' || !isRejected(error))) return failure;
  try {
    return (await state.fallbacks.replyViaCommand(address, rendered, failure.reason)) ?? failure;
  } catch (fallbackError) {
    log.warn('fallback delivery failed', { code: getErrorCode(fallbackError) });
    return failure;
  }
}

function rememberActions(state: SenderState, { message }: RenderedMessage): void {
  for (const action of message.actions) {
    if (action.confirm !== null || action.ask !== undefined) state.actions.set(action.token, action);
  }
}
