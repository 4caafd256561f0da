/**
 * What Slack or the network answered → what becomes of the message, with a reason that a person can act on. Pure. What Slack's own
 * words mean stands in `refusals.ts`; a word that is not known there is shown as it is, and tried again.
 */
import { webApi } from '@slack/bolt';
import { visibleLine } from '../../chat/visible.ts';
import { cut } from '../chat-common/cut.ts';
import { passing, type Failure } from '../chat-common/refusals.ts';
import { stringOf } from './json.ts';
import { REFUSALS, type WayRound } from './refusals.ts';
import { SLACK_CONNECTION } from '../../messages/slack/connection.ts';

/** Slack's own word for what is wrong; null when the answer had none. */
export function codeOf(error: unknown): string | null {
  return error instanceof webApi.WebAPIPlatformError ? error.data.error : null;
}

/** Another way to tell the same people; null when there is none. */
export function wayRound(error: unknown): WayRound | null {
  return REFUSALS.get(codeOf(error) ?? '')?.round ?? null;
}

/** Slack took nothing, and will not by itself: also with a word that nobody has heard of. */
export function isRefused(error: unknown): boolean {
  const code = codeOf(error);
  return code !== null && /^\w+$/.test(code) && REFUSALS.get(code)?.kind !== 'retry';
}

export function failureOf(error: unknown): Failure {
  if (error instanceof webApi.WebAPIRateLimitedError) {
    const seconds = Math.max(1, error.retryAfter);
    return passing(SLACK_CONNECTION.rateLimit(seconds), seconds * 1000);
  }
  if (error instanceof webApi.WebAPIPlatformError) return platformFailure(error.data.error, error.data);
  if (error instanceof webApi.WebAPIHTTPError) return passing(statusReason(error.statusCode));
  return passing(SLACK_CONNECTION.unreachable(describeCause(error)));
}

/** Slack itself answers what it refuses with status 200. */
function statusReason(status: number): string {
  if (status >= 500 || status === 429) return SLACK_CONNECTION.status(status);
  return SLACK_CONNECTION.proxyStatus(status);
}

function platformFailure(code: string, data: unknown): Failure {
  // The client hands a body over as the code when it is no JSON: a login page of a network, for one.
  if (!/^\w{1,100}$/.test(code)) {
    const shown = cut(visibleLine(code), 100);
    return passing(SLACK_CONNECTION.notSlack(shown));
  }
  const known = REFUSALS.get(code);
  if (known === undefined) return passing(SLACK_CONNECTION.unknownRefusal(code));
  const reason = code === 'missing_scope' ? missingScope(data, known.says(code)) : known.says(code);
  return known.kind === 'retry' ? passing(reason) : { kind: known.kind, reason };
}

function missingScope(data: unknown, otherwise: string): string {
  const needed = stringOf(data, 'needed');
  if (needed === null) return otherwise;
  return SLACK_CONNECTION.missingScope(cut(visibleLine(needed), 100));
}

/** The innermost cause says most: `fetch failed` ← `ECONNREFUSED`. */
function describeCause(error: unknown): string {
  let words = 'no answer';
  for (let one: unknown = error, depth = 0; one instanceof Error && depth < 6; depth += 1) {
    words = stringOf(one, 'code') ?? one.message;
    one = one instanceof webApi.WebAPIRequestError ? one.original : one.cause;
  }
  return cut(visibleLine(words), 120);
}
