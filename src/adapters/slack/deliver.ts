/**
 * Posts and edits Slack messages. Falls back to the channel if a thread is unusable, and to `fallback.ts` if the bot
 * cannot post in the channel. The nonces (idempotency keys) of delivered posts are remembered in memory; `post-once.ts`
 * handles posts whose response was lost. Failures are returned as values; the methods never reject.
 */
import { randomUUID } from 'node:crypto';
import type { Address, ChatPort, DeliveryResult, RenderedMessage } from '../../ports/chat.ts';
import { createBoundedMap } from '../chat-common/bounded-map.ts';
import { fetchPermalink } from './api.ts';
import { getErrorCode, toDeliveryFailure, isRejected, getFallbackKind } from './errors.ts';
import { sendFiles } from './files.ts';
import { buildMentionBlocks, sendWithSizeFallback } from './size-fallback.ts';
import { getRecord, getString } from './json.ts';
import { postOnce } from './post-once.ts';
import { withMentionCommands } from './mention-commands.ts';
import {
  createFallbacks,
  buildThreadParams,
  isUneditable,
  parseExternalId,
  getThreadTs,
  type DeliveryDeps,
} from './fallback.ts';
import { withoutForeignIds } from '../chat-common/foreign-ids.ts';

const MAX_TRACKED_NONCES = 2_000;
const FILE_ID = /^F[A-Z0-9]+$/;

function adapt({ thread }: Address, original: RenderedMessage): RenderedMessage {
  const rendered = withoutForeignIds(original, 'slack');
  return thread === null ? rendered : { ...rendered, message: withMentionCommands(rendered.message) };
}

export function createMessageSender(deps: DeliveryDeps): Pick<ChatPort, 'post' | 'edit' | 'remove' | 'linkTo'> {
  const { api, log } = deps;
  const postedByNonce = createBoundedMap<string>(MAX_TRACKED_NONCES);
  const fallbacks = createFallbacks(deps);

  async function post(address: Address, rendered: RenderedMessage, nonce: string): Promise<DeliveryResult> {
    const existingId = postedByNonce.get(nonce);
    if (existingId !== undefined) return edit(address, existingId, rendered);
    const delivery = await tryDeliver(() => postNew(address, rendered, nonce));
    if (delivery.kind === 'delivered') postedByNonce.set(nonce, delivery.externalId);
    return delivery;
  }

  function edit(address: Address, externalId: string, rendered: RenderedMessage): Promise<DeliveryResult> {
    return tryDeliver(async () => {
      if (isUneditable(externalId)) {
        // The original message was sent through a fallback and cannot be edited, so post a new one. If the bot has
        // since been invited to the channel, the new message is editable.
        return postNew(address, rendered, randomUUID());
      }
      const { channel, ts } = parseExternalId(externalId, address.channel);
      await sendWithSizeFallback(log, rendered, ({ text, blocks }) =>
        api.call('chat.update', { channel, ts, text, blocks }),
      );
      return { kind: 'delivered', externalId };
    });
  }

  function postNew(address: Address, rendered: RenderedMessage, nonce: string): Promise<DeliveryResult> {
    return address.user === null
      ? postPublicly(address, rendered, nonce)
      : fallbacks.sendPrivately(address, address.user, rendered);
  }

  async function postPublicly(address: Address, rendered: RenderedMessage, nonce: string): Promise<DeliveryResult> {
    const isInterim = rendered.interim === true;
    if (isInterim && isUneditable(address.thread)) {
      return { kind: 'blocked', reason: 'The parent card has not been posted to the channel yet.' };
    }
    const thread = getThreadTs(address);
    try {
      return await postMessage(address, thread, rendered, nonce);
    } catch (error) {
      const fallbackKind = getFallbackKind(error);
      if (thread !== null && fallbackKind === 'channel') {
        log.warn('thread is unusable; posting in the channel', {
          channel: address.channel,
          code: getErrorCode(error),
        });
        return postPublicly({ ...address, thread: null }, rendered, nonce);
      }
      if (!isRejected(error) || isInterim) throw error;
      const fallbackDelivery = await fallbacks.replyViaCommand(address, rendered, error);
      if (fallbackDelivery === null) throw error;
      return fallbackDelivery;
    }
  }

  async function postMessage(
    address: Address,
    thread: string | null,
    rendered: RenderedMessage,
    nonce: string,
  ): Promise<DeliveryResult> {
    const destination = { channel: address.channel, ...buildThreadParams(thread) };
    // A mention in the card itself already notifies.
    const parts = rendered.message.blocks.flatMap((block) => (block.kind === 'text' ? block.parts : []));
    const others = rendered.calls?.filter(
      (one) => !parts.some((part) => part.kind === 'user' && part.principal === one),
    );
    const response = await sendWithSizeFallback(
      log,
      { ...rendered, tail: buildMentionBlocks(others ?? []) },
      (payload) => postOnce(api, destination, payload, nonce),
    );
    const ts = getString(response, 'ts');
    if (ts === null) return { kind: 'gone', reason: 'Slack accepted the message but did not return a message ID.' };
    const channel = getString(response, 'channel') ?? address.channel;
    const root = thread === null ? null : getString(getRecord(response, 'message'), 'thread_ts');
    // If the thread's root message was deleted, Slack returns `ok` and posts in the channel instead.
    if (root !== thread)
      log.warn('thread no longer exists; the message was posted in the channel', { channel, thread });
    const fileIds = await sendFiles({ api, log }, { channel, thread: root ?? ts }, rendered.files ?? []);
    // A direct message lands in a conversation whose ID is only known from Slack's response, so include that ID in
    // `externalId`, which later edits use to find the message.
    const externalId = channel === address.channel ? ts : `${channel}/${ts}`;
    return { kind: 'delivered', externalId, ...(fileIds.length > 0 && { fileIds }) };
  }

  async function remove(address: Address, externalId: string): Promise<DeliveryResult> {
    if (isUneditable(externalId)) return { kind: 'gone', reason: 'Slack does not let the bot delete this message.' };
    await (FILE_ID.test(externalId)
      ? api.call('files.delete', { file: externalId })
      : api.call('chat.delete', parseExternalId(externalId, address.channel)));
    return { kind: 'delivered', externalId };
  }

  async function tryDeliver(deliver: () => Promise<DeliveryResult>): Promise<DeliveryResult> {
    try {
      return await deliver();
    } catch (error) {
      return toDeliveryFailure(error);
    }
  }

  async function linkTo(address: Address, externalId: string): Promise<string | null> {
    if (isUneditable(externalId)) return null;
    const { channel, ts } = parseExternalId(externalId, address.channel);
    return fetchPermalink(api, channel, ts);
  }

  return {
    post: (address, rendered, nonce) => post(address, adapt(address, rendered), nonce),
    edit: (address, externalId, rendered) => edit(address, externalId, adapt(address, rendered)),
    remove: (address, externalId) => tryDeliver(() => remove(address, externalId)),
    linkTo,
  };
}
