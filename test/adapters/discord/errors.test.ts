import { RateLimitError } from 'discord.js';
import { describe, expect, test } from 'vitest';
import { toDeliveryFailure } from '../../../src/adapters/discord/errors.ts';
import { DISCORD_CODES } from '../../support/discord/codes.ts';
import { apiError, httpError } from './support/fakes.ts';

const IN_CHANNEL = { what: 'post', channel: '42', thread: null } as const;
const IN_THREAD = { ...IN_CHANNEL, thread: '43' } as const;

const rateLimitError = new RateLimitError({
  timeToReset: 7000,
  retryAfter: 7000,
  limit: 5,
  method: 'POST',
  hash: 'h',
  url: 'u',
  route: '/channels/:id/messages',
  majorParameter: '42',
  global: false,
  sublimitTimeout: 0,
  scope: 'user',
});

describe('classifying Discord errors', () => {
  test.each([
    ['a rate limit that is too long for discord.js to wait out', rateLimitError, /for 7 s/],
    ['a server error', httpError(503), /503/],
    ['a server error with a JSON body', apiError(500, 0), /500/],
    ['an HTTP 429 response', apiError(429, 0), /429/],
    ['a rejected token', apiError(401, 0), /DISCORD_BOT_TOKEN/],
    [
      'a network error',
      new TypeError('fetch failed', { cause: Object.assign(new Error('connect'), { code: 'ECONNREFUSED' }) }),
      /ECONNREFUSED/,
    ],
    ['a request timeout', new DOMException('This operation was aborted', 'AbortError'), /aborted/],
  ])('retries after %s', (_, error, reason) => {
    const failure = toDeliveryFailure(error, IN_CHANNEL);
    expect(failure).toMatchObject({ kind: 'retry', reason: expect.stringMatching(reason) as string });
    expect(failure.kind === 'retry' ? failure.afterMs : 0).toBeGreaterThanOrEqual(1000);
  });

  test.each([
    ['blocked', 'a removed bot', apiError(403, 50_001), IN_CHANNEL, /Invite it again.*View Channel/],
    [
      'blocked',
      'a missing permission in a channel',
      apiError(403, 50_013),
      IN_CHANNEL,
      /Send Messages, Embed Links, Attach Files/,
    ],
    [
      'blocked',
      'a missing permission in a thread',
      apiError(403, 50_013),
      IN_THREAD,
      /Create Public Threads and Send Messages in Threads/,
    ],
    ['blocked', 'an archived thread', apiError(400, 50_083), IN_THREAD, /43 is archived or locked/],
    ['blocked', 'a locked thread', apiError(403, 160_005), IN_THREAD, /43 is archived or locked/],
    ['blocked', 'too many threads', apiError(400, 160_006), IN_THREAD, /active threads/],
    ['blocked', 'files that are too large', apiError(413, 40_005), IN_CHANNEL, /upload limit/],
    [
      'blocked',
      'an invalid request body',
      apiError(400, 50_035, 'Invalid Form Body\nx: @everyone'),
      IN_CHANNEL,
      /form/,
    ],
    ['gone', 'an unknown channel', apiError(404, 10_003), IN_CHANNEL, /channels\.discord in clusters\.yaml/],
    ['gone', 'a deleted message', apiError(404, 10_008), IN_CHANNEL, /deleted/],
    ['retry', 'temporarily disabled sending', apiError(403, 40_004), IN_CHANNEL, /temporarily disabled/],
    ['retry', 'a rejection by a proxy', httpError(403), IN_CHANNEL, /proxy/],
    [
      'retry',
      'an unknown error code',
      apiError(403, 999_999, 'New\nx: @everyone'),
      IN_CHANNEL,
      /403, error code 999999\): New\. Lockstep will retry/,
    ],
  ])('returns %s for %s, with an actionable reason', (kind, _, error, attempt, reason) => {
    expect(toDeliveryFailure(error, attempt)).toMatchObject({ kind, reason: expect.stringMatching(reason) as string });
  });

  test('treats only deleted, expired or foreign targets as permanent failures, and has a message for every documented error code', () => {
    const failures = DISCORD_CODES.map((code) => [code, toDeliveryFailure(apiError(400, code), IN_THREAD)] as const);
    const permanent = failures.filter(([, { kind }]) => kind === 'gone').map(([code]) => code);
    expect(permanent).toEqual([10_003, 10_008, 10_015, 10_062, 40_094, 50_005, 50_021, 50_027, 50_068]);
    for (const [code, { reason }] of failures) expect(reason, String(code)).toMatch(/^[A-Z][^{}]{15,}[.:]/);
  });
});
