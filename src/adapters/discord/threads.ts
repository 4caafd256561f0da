/**
 * Posts to Discord threads, creating or unarchiving them as needed. If a thread is unusable, the message is posted in
 * the channel as a reply to the root message. A thread has the same ID as its root message, so an address needs only
 * that ID.
 */
import type { Message } from '../../chat/message.ts';
import { toVisibleLine } from '../../chat/visible.ts';
import type { Address } from '../../ports/chat.ts';
import type { Log } from '../../ports/system.ts';
import { createBoundedMap, type BoundedMap } from '../chat-common/bounded-map.ts';
import { truncate } from '../../domain/common/truncate.ts';
import type { DiscordApi } from './api.ts';
import { getErrorCode, getFallbackKind } from './errors.ts';
import { unescapeMarkdown } from './escape.ts';
import { THREAD_LIMITS } from './limits.ts';
import { ERROR_CODES } from './error-codes.ts';

/** A message that Lockstep posted, and its channel. */
export interface PostedMessage extends ThreadNames {
  readonly channel: string;
}

type ThreadNames = Pick<Message, 'summary' | 'topic'>;

export function toPostedMessage(channel: string, { summary, topic }: Message): PostedMessage {
  return { channel, summary, ...(topic === undefined ? {} : { topic }) };
}

/** Posts to a channel or thread. `replyTo` is the message to reply to when a thread cannot be used. */
type Send<T> = (channel: string, replyTo: string | null) => Promise<T>;

export interface Threads {
  sendTo<T>(address: Address, reply: ThreadNames, send: Send<T>): Promise<T>;
  /** Runs `work`. If the thread is archived, unarchives it and runs `work` again. */
  withUnarchive<T>(channel: string, work: () => Promise<T>): Promise<T>;
}

interface ThreadsDeps {
  readonly api: Pick<DiscordApi, 'startThread' | 'unarchive' | 'getMessage'>;
  readonly log: Log;
  readonly postedMessages: BoundedMap<PostedMessage>;
}

export function createThreads({ api, log, postedMessages }: ThreadsDeps): Threads {
  const existingThreads = createBoundedMap<true>(2000);

  async function withUnarchive<T>(channel: string, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (getErrorCode(error) !== ERROR_CODES.archived) throw error;
      await api.unarchive(channel);
      return work();
    }
  }

  async function createThread(address: Address, root: string, reply: ThreadNames): Promise<void> {
    const name = await resolveThreadName(address.channel, root, reply);
    try {
      await api.startThread(address.channel, root, name);
    } catch (error) {
      if (getErrorCode(error) !== ERROR_CODES.threadExists) throw error;
    }
    existingThreads.set(root, true);
  }

  async function resolveThreadName(channel: string, root: string, reply: ThreadNames): Promise<string> {
    const known = postedMessages.get(root);
    const title = known?.topic ?? reply.topic ?? known?.summary ?? (await fetchSummary(channel, root)) ?? reply.summary;
    const name = truncate(toVisibleLine(title).trim(), THREAD_LIMITS.name);
    return name === '' ? 'Lockstep' : name;
  }

  /**
   * Reads the summary line from a thread's root message, which Lockstep posted but does not have in memory after a
   * restart.
   */
  async function fetchSummary(channel: string, root: string): Promise<string | null> {
    try {
      const { content } = await api.getMessage(channel, root);
      return content === '' ? null : unescapeMarkdown(content);
    } catch {
      return null;
    }
  }

  async function sendInThread<T>(address: Address, root: string, reply: ThreadNames, send: Send<T>): Promise<T> {
    if (!existingThreads.has(root) && postedMessages.has(root)) await createThread(address, root, reply);
    try {
      const sent = await withUnarchive(root, () => send(root, null));
      existingThreads.set(root, true);
      return sent;
    } catch (error) {
      if (getErrorCode(error) !== ERROR_CODES.unknownChannel) throw error;
      await createThread(address, root, reply);
      return send(root, null);
    }
  }

  return {
    withUnarchive,
    async sendTo(address, reply, send) {
      const root = address.thread;
      if (root === null) return send(address.channel, null);
      const rootChannel = postedMessages.get(root)?.channel;
      // The message to start a thread on is itself in a thread. Threads cannot be nested, so post a reply to it
      // instead.
      if (rootChannel !== undefined && rootChannel !== address.channel) return send(rootChannel, root);
      try {
        return await sendInThread(address, root, reply, send);
      } catch (error) {
        // Fall back to the channel if the thread is deleted or locked, the thread limit is reached, or the bot cannot
        // post in threads.
        if (getFallbackKind(error) !== 'channel' && getFallbackKind(error) !== 'answer') throw error;
        log.warn('thread is unusable; posting in the channel', { thread: root, code: getErrorCode(error) });
        return send(address.channel, root);
      }
    },
  };
}
