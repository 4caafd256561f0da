/**
 * Posting and editing: a lost thread becomes the channel, a channel that takes nothing is answered another way. Resolves, never
 * rejects. A nonce that was delivered is known for as long as this process lives; one whose answer was lost is `posting.ts`'s.
 */
import { randomUUID } from 'node:crypto';
import type { Address, Delivery, Rendered } from '../../ports/chat.ts';
import type { Log } from '../../ports/system.ts';
import { createBounded } from '../chat-common/bounded.ts';
import type { SlackApi } from './api.ts';
import { codeOf, failureOf, isRefused, wayRound } from './errors.ts';
import { sendFiles } from './files.ts';
import { callOf, sendFitting } from './fitting.ts';
import { recordOf, stringOf } from './json.ts';
import { postOnce } from './posting.ts';
import type { Replies } from './replies.ts';
import type { Threads } from './threads.ts';
import { withMentions } from './typable.ts';
import { createWaysRound, inThread, isOnce, splitId, threadOf } from './fallback.ts';
import { SLACK_DELIVERY } from '../../messages/slack/delivery.ts';

export interface DeliverOptions {
  readonly api: SlackApi;
  readonly replies: Replies;
  readonly threads: Threads;
  readonly log: Log;
}

export interface Deliver {
  readonly post: (address: Address, rendered: Rendered, nonce: string) => Promise<Delivery>;
  readonly edit: (address: Address, externalId: string, rendered: Rendered) => Promise<Delivery>;
  readonly linkTo: (address: Address, externalId: string) => Promise<string | null>;
}

const MOST_NONCES = 2_000;

function readIn({ thread }: Address, rendered: Rendered): Rendered {
  return thread === null ? rendered : { ...rendered, message: withMentions(rendered.message) };
}

export function createDeliver({ api, replies, threads, log }: DeliverOptions): Deliver {
  const posted = createBounded<string>(MOST_NONCES);
  const round = createWaysRound({ api, replies, threads, log });

  async function post(address: Address, rendered: Rendered, nonce: string): Promise<Delivery> {
    const known = posted.get(nonce);
    if (known !== undefined) return edit(address, known, rendered);
    const delivery = await attempt(() =>
      address.user === null ? postOpenly(address, rendered, nonce) : round.whisper(address, address.user, rendered),
    );
    if (delivery.kind === 'delivered') posted.set(nonce, delivery.externalId);
    return delivery;
  }

  function edit(address: Address, externalId: string, rendered: Rendered): Promise<Delivery> {
    return attempt(async () => {
      if (isOnce(externalId)) {
        // The bot may have been invited since: from then on there is a message to edit.
        return address.user === null
          ? postOpenly(address, rendered, randomUUID())
          : round.whisper(address, address.user, rendered);
      }
      const { channel, ts } = splitId(externalId, address.channel);
      await sendFitting(log, rendered, ({ text, blocks }) => api.call('chat.update', { channel, ts, text, blocks }));
      return { kind: 'delivered', externalId };
    });
  }

  async function postOpenly(address: Address, rendered: Rendered, nonce: string): Promise<Delivery> {
    const isOnItsWay = rendered.interim === true;
    if (isOnItsWay && isOnce(address.thread)) {
      return { kind: 'blocked', reason: SLACK_DELIVERY.noRootYet() };
    }
    const thread = threadOf(address);
    try {
      return await postAt(address, thread, rendered, nonce);
    } catch (error) {
      const way = wayRound(error);
      if (thread !== null && way === 'channel') {
        log.warn('a thread takes nothing; its message goes to the channel', {
          channel: address.channel,
          code: codeOf(error),
        });
        return postOpenly({ ...address, thread: null }, rendered, nonce);
      }
      if (!isRefused(error) || isOnItsWay) throw error;
      const instead = await round.answer(address, rendered, error);
      if (instead === null) throw error;
      return instead;
    }
  }

  async function postAt(address: Address, thread: string | null, rendered: Rendered, nonce: string): Promise<Delivery> {
    const place = { channel: address.channel, ...inThread(thread) };
    const answer = await sendFitting(log, { ...rendered, tail: callOf(rendered.calls ?? []) }, (payload) =>
      postOnce(api, place, payload, nonce),
    );
    const ts = stringOf(answer, 'ts');
    if (ts === null) return { kind: 'gone', reason: SLACK_DELIVERY.noId() };
    const channel = stringOf(answer, 'channel') ?? address.channel;
    const root = thread === null ? null : stringOf(recordOf(answer, 'message'), 'thread_ts');
    // Slack answers `ok` and posts in the channel when the thread's first message was deleted.
    if (root !== thread) log.warn('a thread is gone; its message stands in the channel', { channel, thread });
    await sendFiles({ api, log }, { channel, thread: root ?? ts }, rendered.files ?? []);
    // A message to a person stands in a conversation whose id only the answer names.
    return { kind: 'delivered', externalId: channel === address.channel ? ts : `${channel}/${ts}` };
  }

  async function attempt(deliver: () => Promise<Delivery>): Promise<Delivery> {
    try {
      return await deliver();
    } catch (error) {
      return failureOf(error);
    }
  }

  async function linkTo(address: Address, externalId: string): Promise<string | null> {
    if (isOnce(externalId)) return null;
    const { channel, ts } = splitId(externalId, address.channel);
    try {
      return stringOf(await api.call('chat.getPermalink', { channel, message_ts: ts }), 'permalink');
    } catch {
      return null;
    }
  }

  return {
    post: (address, rendered, nonce) => post(address, readIn(address, rendered), nonce),
    edit: (address, externalId, rendered) => edit(address, externalId, readIn(address, rendered)),
    linkTo,
  };
}
