/**
 * Threads that people were seen in. A private answer hangs on a thread only there: anywhere else Slack says `ok`, and nobody sees it
 * (https://docs.slack.dev/reference/methods/chat.postEphemeral). In memory alone: what is not known is answered in the channel.
 */
import { createBounded } from '../chat-common/bounded.ts';

export interface Threads {
  seen(channel: string, thread: string): void;
  isSeen(channel: string, thread: string): boolean;
}

const MOST_KNOWN = 2_000;

export function createThreads(): Threads {
  const known = createBounded<true>(MOST_KNOWN);
  return {
    seen: (channel, thread) => known.set(`${channel}/${thread}`, true),
    isSeen: (channel, thread) => known.has(`${channel}/${thread}`),
  };
}
