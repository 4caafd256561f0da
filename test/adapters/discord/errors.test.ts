import { RateLimitError } from 'discord.js';
import { describe, expect, test } from 'vitest';
import { toDeliveryFailure } from '../../../src/adapters/discord/errors.ts';
import { DISCORD_CODES } from '../../support/discord/codes.ts';
import { apiError, httpError } from './support/stand-ins.ts';

const AT = { what: 'post', channel: '42', thread: null } as const;
const IN_THREAD = { ...AT, thread: '43' } as const;

const limited = new RateLimitError({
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

describe('what an error means for a message', () => {
  test.each([
    ['a rate limit beyond the library’s patience', limited, /wait 7 s/],
    ['an error of Discord’s own', httpError(503), /503/],
    ['an error of Discord’s own with a body', apiError(500, 0), /500/],
    ['a rate limit that came through', apiError(429, 0), /429/],
    ['a refused token', apiError(401, 0), /DISCORD_BOT_TOKEN/],
    [
      'no network',
      new TypeError('fetch failed', { cause: Object.assign(new Error('connect'), { code: 'ECONNREFUSED' }) }),
      /ECONNREFUSED/,
    ],
    ['silence', new DOMException('This operation was aborted', 'AbortError'), /aborted/],
  ])('%s: it is tried again', (_, error, reason) => {
    const failure = toDeliveryFailure(error, AT);
    expect(failure).toMatchObject({ kind: 'retry', reason: expect.stringMatching(reason) as string });
    expect(failure.kind === 'retry' ? failure.afterMs : 0).toBeGreaterThanOrEqual(1000);
  });

  test.each([
    ['blocked', 'a removed bot', apiError(403, 50_001), AT, /invite it again.*View Channel/],
    [
      'blocked',
      'a missing permission in a channel',
      apiError(403, 50_013),
      AT,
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
    ['blocked', 'files that are too large', apiError(413, 40_005), AT, /larger/],
    ['blocked', 'a form that is refused', apiError(400, 50_035, 'Invalid Form Body\nx: @everyone'), AT, /form/],
    ['gone', 'an unknown channel', apiError(404, 10_003), AT, /channels\.discord in clusters\.yaml/],
    ['gone', 'a deleted message', apiError(404, 10_008), AT, /deleted/],
    ['retry', 'sending that is off for a moment', apiError(403, 40_004), AT, /for a moment/],
    ['retry', 'a proxy that refuses', httpError(403), AT, /proxy/],
    [
      'retry',
      'what nobody has heard of',
      apiError(403, 999_999, 'New\nx: @everyone'),
      AT,
      /403, code 999999\): New\. It is/,
    ],
  ])('%s: %s, and the reason says what to do', (kind, _, error, attempt, reason) => {
    expect(toDeliveryFailure(error, attempt)).toMatchObject({ kind, reason: expect.stringMatching(reason) as string });
  });

  test('no number of Discord’s own list is final but for what was deleted or belongs to others, and each has its words', () => {
    const failures = DISCORD_CODES.map((code) => [code, toDeliveryFailure(apiError(400, code), IN_THREAD)] as const);
    const final = failures.filter(([, { kind }]) => kind === 'gone').map(([code]) => code);
    expect(final).toEqual([10_003, 10_008, 10_015, 10_062, 40_094, 50_005, 50_021, 50_027, 50_068]);
    for (const [code, { reason }] of failures) expect(reason, String(code)).toMatch(/^[A-Z][^{}]{15,}[.:]/);
  });
});
