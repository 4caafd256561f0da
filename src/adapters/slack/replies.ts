/**
 * Remembers in memory the `response_url`s of recent commands and button clicks, so that Lockstep can reply in channels
 * where the bot cannot post. Each URL is valid for five uses within 30 minutes
 * (https://docs.slack.dev/interactivity/handling-user-interaction#message_responses).
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { RESPONSE_URL_LIMITS } from './limits.ts';

interface ResponseUrl {
  readonly channel: string;
  readonly user: string;
  readonly url: string;
}

interface Requester {
  readonly user: string;
  /**
   * The `response_url` of the user's command, or null if it has expired or is used up. The user can still be sent a
   * direct message.
   */
  readonly url: string | null;
}

export interface Replies {
  remember(reply: ResponseUrl): void;
  /**
   * Consumes one use of the most recent usable `response_url` in the channel: the given user's, or any user's if `user`
   * is null.
   */
  take(channel: string, user: string | null): Requester | null;
  /** Runs `work` in a context that marks its messages as replies to a button click. */
  afterClick<T>(work: () => Promise<T>): Promise<T>;
  isAfterClick(): boolean;
}

const MAX_TRACKED_URLS = 500;

interface TrackedUrl extends ResponseUrl {
  readonly receivedAt: number;
  usesLeft: number;
}

export function createReplies(nowMs: () => number): Replies {
  let tracked: readonly TrackedUrl[] = [];
  const clickContext = new AsyncLocalStorage<true>();
  return {
    afterClick: (work) => clickContext.run(true, work),
    isAfterClick: () => clickContext.getStore() === true,
    remember(reply) {
      if (tracked.some(({ url }) => url === reply.url)) return;
      tracked = [
        ...tracked.slice(1 - MAX_TRACKED_URLS),
        { ...reply, receivedAt: nowMs(), usesLeft: RESPONSE_URL_LIMITS.uses },
      ];
    },
    take(channel, user) {
      const cutoff = nowMs() - RESPONSE_URL_LIMITS.ttlMs;
      const candidates = tracked.filter((each) => each.channel === channel && (user === null || each.user === user));
      const usable = candidates.findLast(({ receivedAt, usesLeft }) => receivedAt > cutoff && usesLeft > 0);
      if (usable === undefined)
        return candidates.length === 0 ? null : { user: candidates.at(-1)?.user ?? '', url: null };
      usable.usesLeft -= 1;
      return { user: usable.user, url: usable.url };
    },
  };
}
