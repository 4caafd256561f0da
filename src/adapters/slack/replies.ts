/**
 * Who asked lately, and the `response_url`s of their commands and clicks: a way to answer where the bot itself may not write. Five
 * uses, 30 minutes (https://docs.slack.dev/interactivity/handling-user-interaction#message_responses). Owns their counting; in memory
 * alone.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { RESPONSE_URL } from './limits.ts';

interface Reply {
  readonly channel: string;
  readonly user: string;
  readonly url: string;
}

interface Asked {
  readonly user: string;
  /** Null when it is used up: the person can still be written to directly. */
  readonly url: string | null;
}

export interface Replies {
  remember(reply: Reply): void;
  /** Uses one up. With a user, a reply that only this person sees; without one, whoever wrote last in that channel. */
  take(channel: string, user: string | null): Asked | null;
  /** What `work` says answers a click. */
  afterClick<T>(work: () => Promise<T>): Promise<T>;
  isAfterClick(): boolean;
}

const MOST_KEPT = 500;

interface Kept extends Reply {
  readonly since: number;
  left: number;
}

export function createReplies(nowMs: () => number): Replies {
  let kept: readonly Kept[] = [];
  const clicked = new AsyncLocalStorage<true>();
  return {
    afterClick: (work) => clicked.run(true, work),
    isAfterClick: () => clicked.getStore() === true,
    remember(reply) {
      if (kept.some(({ url }) => url === reply.url)) return;
      kept = [...kept.slice(1 - MOST_KEPT), { ...reply, since: nowMs(), left: RESPONSE_URL.uses }];
    },
    take(channel, user) {
      const oldest = nowMs() - RESPONSE_URL.lifeMs;
      const here = kept.filter((each) => each.channel === channel && (user === null || each.user === user));
      const usable = here.findLast(({ since, left }) => since > oldest && left > 0);
      if (usable === undefined) return here.length === 0 ? null : { user: here.at(-1)?.user ?? '', url: null };
      usable.left -= 1;
      return { user: usable.user, url: usable.url };
    },
  };
}
