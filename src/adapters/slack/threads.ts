/**
 * Remembers in memory the threads in which users have been active. Ephemeral replies go only to such threads, because
 * for any other thread Slack returns `ok` but shows nothing
 * (https://docs.slack.dev/reference/methods/chat.postEphemeral). For an unknown thread, the reply goes to the channel.
 */
import { createBoundedMap } from '../chat-common/bounded-map.ts';

export interface ActiveThreads {
  markActive(channel: string, thread: string): void;
  isActive(channel: string, thread: string): boolean;
}

const MAX_TRACKED_THREADS = 2_000;

export function createActiveThreads(): ActiveThreads {
  const active = createBoundedMap<true>(MAX_TRACKED_THREADS);
  return {
    markActive: (channel, thread) => active.set(`${channel}/${thread}`, true),
    isActive: (channel, thread) => active.has(`${channel}/${thread}`),
  };
}
