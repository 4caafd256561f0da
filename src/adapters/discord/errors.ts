/**
 * What Discord or the network answered → what becomes of the message, with a reason that a person can act on. Pure. What Discord's own
 * numbers mean stands in `refusals.ts`; one that is not known there is shown as it is, and tried again. Texts of Discord's own are
 * kept short: an answer may repeat what was sent.
 */
import { DiscordAPIError, HTTPError, RateLimitError } from 'discord.js';
import { visibleLine } from '../../chat/visible.ts';
import { cut } from '../chat-common/cut.ts';
import { passing, type Failure } from '../chat-common/refusals.ts';
import { REFUSALS, type WayRound } from './refusals.ts';
import { TOKEN_REFUSED, type Attempt } from '../../messages/discord/refusals.ts';
import { DISCORD_CONNECTION } from '../../messages/discord/connection.ts';

/** Discord refuses a good token now and then (discord.js#10958), and counts what comes with a bad one: soon, not at once. */
const TOKEN_PAUSE_MS = 5_000;

/** Discord's own number of what is wrong, or null when the answer had none. */
export function codeOf(error: unknown): number | null {
  return error instanceof DiscordAPIError && typeof error.code === 'number' ? error.code : null;
}

export function statusOf(error: unknown): number | null {
  return error instanceof DiscordAPIError || error instanceof HTTPError ? error.status : null;
}

/** Another way to tell the same people; null when there is none. */
export function wayRound(error: unknown): WayRound | null {
  return REFUSALS.get(codeOf(error) ?? -1)?.round ?? null;
}

/** Discord took nothing, and will not by itself: also with a number that nobody has heard of. */
export function isRefused(error: unknown): boolean {
  const code = codeOf(error);
  const status = statusOf(error) ?? 0;
  return code !== null && status >= 400 && status < 500 && status !== 429 && REFUSALS.get(code)?.kind !== 'retry';
}

export function failureOf(error: unknown, attempt: Attempt): Failure {
  if (error instanceof RateLimitError) {
    const wait = Math.max(error.retryAfter, error.timeToReset, 1000);
    return passing(DISCORD_CONNECTION.rateLimit(Math.ceil(wait / 1000)), wait);
  }
  const status = statusOf(error);
  if (status === 401) return passing(TOKEN_REFUSED, TOKEN_PAUSE_MS);
  const code = codeOf(error);
  const known = REFUSALS.get(code ?? -1);
  if (known !== undefined) {
    const reason = known.says(attempt);
    return known.kind === 'retry' ? passing(reason) : { kind: known.kind, reason };
  }
  if (status === 429 || (status !== null && status >= 500)) {
    return passing(DISCORD_CONNECTION.status(status));
  }
  if (status !== null && code === null) {
    return passing(DISCORD_CONNECTION.proxyStatus(status));
  }
  if (status !== null) return passing(refused(error, status));
  return passing(DISCORD_CONNECTION.unreachable(describeCause(error)));
}

function refused(error: unknown, status: number): string {
  const message = error instanceof Error ? error.message.split('\n')[0] : '';
  const words = cut(visibleLine(message ?? ''), 200);
  return DISCORD_CONNECTION.unknownRefusal(status, codeOf(error), words);
}

/** Where it can't be told from the status: the network's own word. */
function describeCause(error: unknown): string {
  if (!(error instanceof Error)) return 'unknown error';
  const inner = error.cause instanceof Error ? error.cause : error;
  const code = 'code' in inner && typeof inner.code === 'string' ? inner.code : inner.name;
  return cut(visibleLine(`${code}: ${inner.message}`.replace(/\.$/, '')), 200);
}
