/**
 * Tracks posts and edits against Slack's rate limits (docs.slack.dev/apis/web-api/rate-limits): about one post per
 * second per channel with short bursts, and Tier 3 for edits. The caller decides whether to only record an exceeded
 * limit or to also respond with 429.
 */
import { LIMITS } from './limits.ts';

export interface SlackRateLimiter {
  /** Returns the number of seconds to wait, or 0 if the call is within the limit. */
  post(channel: string): number;
  update(): number;
}

export function createSlackRateLimiter(nowMs: () => number): SlackRateLimiter {
  const buckets = new Map<string, { tokens: number; atMs: number }>();
  let updates: number[] = [];
  return {
    post(channel) {
      const now = nowMs();
      const before = buckets.get(channel) ?? { tokens: LIMITS.postBurst, atMs: now };
      const tokens = Math.min(LIMITS.postBurst, before.tokens + (now - before.atMs) / 1000);
      const isAllowed = tokens >= 1;
      buckets.set(channel, { tokens: isAllowed ? tokens - 1 : tokens, atMs: now });
      return isAllowed ? 0 : Math.max(1, Math.ceil(1 - tokens));
    },
    update() {
      const now = nowMs();
      updates = updates.filter((at) => now - at < 60_000);
      if (updates.length >= LIMITS.updatesPerMinute)
        return Math.max(1, Math.ceil((60_000 - (now - (updates[0] ?? now))) / 1000));
      updates.push(now);
      return 0;
    },
  };
}
