/**
 * To one person, and round a channel that takes nothing from the bot: an ephemeral message, the `response_url` of the person's own
 * command, at last a direct message. Owns the order, and what is said about it; rejects with Slack's errors when no way is left.
 */
import type { Address, Delivery, Rendered } from '../../ports/chat.ts';
import type { Log } from '../../ports/system.ts';
import type { SlackApi } from './api.ts';
import { directNote, sendDirectly, withoutPictures, type NoThread } from './direct-files.ts';
import { codeOf, failureOf, wayRound } from './errors.ts';
import { escapeText } from './escape.ts';
import { sendFiles } from './files.ts';
import { contextOf, sendFitting, type Fitting } from './fitting.ts';
import { stringOf, type Json } from './json.ts';
import type { Replies } from './replies.ts';
import type { Threads } from './threads.ts';
import { SLACK_DELIVERY } from '../../messages/slack/delivery.ts';

export interface WaysRound {
  /** Ephemeral; else through the command that asked; else as a direct message. */
  whisper(address: Address, user: string, rendered: Rendered): Promise<Delivery>;
  /**
   * Where Slack refused it, for the reason of `refusal`: through a recent command there, else directly to whoever gave it. Null when
   * there was none.
   */
  answer(address: Address, rendered: Rendered, refusal: unknown): Promise<Delivery | null>;
}

export interface WaysRoundOptions {
  readonly api: SlackApi;
  readonly replies: Replies;
  readonly threads: Threads;
  readonly log: Log;
}

/** Messages without a `ts` that could be edited: ephemeral ones, and answers through a `response_url`. */
const ONCE = 'once:';
const INVITE = SLACK_DELIVERY.frozenWhileAbsent();
/** Private channels are unknown to a bot that is not in them. */
const ABSENT: readonly (string | null)[] = ['not_in_channel', 'channel_not_found'];

export function isOnce(externalId: string | null): boolean {
  return externalId?.startsWith(ONCE) === true;
}

export function createWaysRound({ api, replies, threads, log }: WaysRoundOptions): WaysRound {
  async function whisper(address: Address, user: string, rendered: Rendered): Promise<Delivery> {
    const thread = threadOf(address);
    const isThere = thread !== null && threads.isSeen(address.channel, thread);
    const place = { channel: address.channel, user, ...inThread(isThere ? thread : null) };
    let id: string;
    try {
      const sent = await sendFitting(log, fileless(rendered, user, 'private'), ({ text, blocks }) =>
        api.call('chat.postEphemeral', { ...place, text, blocks }),
      );
      id = stringOf(sent, 'message_ts') ?? '';
    } catch (error) {
      if (failureOf(error).kind === 'retry') throw error;
      if (wayRound(error) === 'channel' && address.thread !== null) {
        return whisper({ ...address, thread: null }, user, rendered);
      }
      return (await answer({ ...address, user }, rendered, error)) ?? sayDirectly(user, rendered);
    }
    await giveFiles(address, user, rendered, 'private');
    if (replies.isAfterClick() && rendered.data?.kind === 'refusal') await keepRefusal(user, rendered);
    return { kind: 'delivered', externalId: `${ONCE}${id}` };
  }

  /** Slack shows the other one only to somebody who is looking: who clicks and puts the phone away would take it for done. */
  async function keepRefusal(user: string, rendered: Rendered): Promise<void> {
    try {
      await sayDirectly(user, rendered);
    } catch (error) {
      log.warn('why a click was refused could not be said directly', { reason: failureOf(error).reason });
    }
  }

  async function sayDirectly(user: string, rendered: Rendered, tail: readonly Json[] = []): Promise<Delivery> {
    const sent = await sendFitting(log, { ...rendered, tail }, ({ text, blocks }) =>
      api.call('chat.postMessage', { channel: user, text, blocks, unfurl_links: false, unfurl_media: false }),
    );
    const place = { channel: stringOf(sent, 'channel') ?? user, thread: stringOf(sent, 'ts') ?? '' };
    await sendFiles({ api, log }, place, rendered.files ?? []);
    return { kind: 'delivered', externalId: `${ONCE}direct` };
  }

  async function answer(address: Address, rendered: Rendered, refusal: unknown): Promise<Delivery | null> {
    const { channel, user } = address;
    const asked = replies.take(channel, user);
    if (asked === null) return null;
    const { url } = asked;
    if (url === null) return sayDirectly(asked.user, rendered, elsewhere(channel, refusal));
    const thread = threadOf(address);
    const why = user === null ? [contextOf(isAbsent(refusal) ? INVITE : notKept(refusal))] : [];
    const what = fileless(rendered, asked.user, 'not-a-member');
    try {
      await sendFitting(log, { ...what, tail: [...what.tail, ...why] }, ({ text, blocks }) =>
        api.respond(url, {
          response_type: user === null ? 'in_channel' : 'ephemeral',
          replace_original: false,
          // A thread takes what everybody sees: https://docs.slack.dev/interactivity/handling-user-interaction#publishing_in_thread
          ...(user === null ? inThread(thread) : {}),
          text,
          blocks,
        }),
      );
    } catch (error) {
      log.warn('a command could not be answered; its person is told directly', { reason: failureOf(error).reason });
      return sayDirectly(asked.user, rendered, elsewhere(channel, refusal));
    }
    log.warn('answered through the command itself: the bot may not write there', { channel });
    await giveFiles(address, asked.user, rendered, 'not-a-member');
    return { kind: 'delivered', externalId: `${ONCE}${channel}` };
  }

  /** After the answer that announced them. When it fails, the person is told where the answer stands. */
  async function giveFiles(address: Address, user: string, { files = [] }: Rendered, why: NoThread): Promise<void> {
    const problem = await sendDirectly({ api, log }, user, { files, why });
    if (problem === null) return;
    try {
      await whisper({ ...address, user }, user, problem);
    } catch (error) {
      log.warn('that files could not be given could not be said', { reason: failureOf(error).reason });
    }
  }

  return { whisper, answer };
}

function isAbsent(refusal: unknown): boolean {
  return ABSENT.includes(codeOf(refusal));
}

function notKept(refusal: unknown): string {
  return SLACK_DELIVERY.frozen(escapeText(failureOf(refusal).reason));
}

/** Small print of an answer that stands somewhere else than where it was asked for. */
function elsewhere(channel: string, refusal: unknown): readonly Json[] {
  const place = /^[CG][A-Z0-9]{1,20}$/.test(channel) ? `<#${channel}>` : null;
  const next = isAbsent(refusal) ? SLACK_DELIVERY.invite() : escapeText(failureOf(refusal).reason);
  return [contextOf(SLACK_DELIVERY.elsewhere(place, next))];
}

/** The answer where files can't stand below it: it says where they are. */
function fileless({ message, data, files = [] }: Rendered, user: string, why: NoThread): Required<Fitting> {
  const tail = directNote(files, user, why).map(contextOf);
  return { message: files.length === 0 ? message : withoutPictures(message), data, tail };
}

export function inThread(thread: string | null): Json {
  return thread === null ? {} : { thread_ts: thread };
}

/** Whoever was answered once has no thread there. */
export function threadOf({ thread, channel }: Address): string | null {
  return thread === null || isOnce(thread) ? null : splitId(thread, channel).ts;
}

/** A message to a person stands in a conversation whose id only Slack's answer names: it is kept before the `ts`. */
export function splitId(externalId: string, channel: string): { readonly channel: string; readonly ts: string } {
  const at = externalId.indexOf('/');
  return at === -1 ? { channel, ts: externalId } : { channel: externalId.slice(0, at), ts: externalId.slice(at + 1) };
}
