/** Tests the parsing of durations and timestamps, both as Lockstep prints them and as people type them. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseDuration } from '../../src/domain/time/duration.ts';
import { formatDuration, formatTimeError } from '../../src/text/time.ts';
import { parseTimeOrDuration, type TimeError } from '../../src/domain/time/parse-time.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

const INVALID_DURATIONS: readonly (readonly [string, TimeError])[] = [
  ['', { of: 'empty' }],
  ['10', { of: 'no-unit', count: '10' }],
  ['2h 30', { of: 'no-unit', count: '30' }],
  ['1 month', { of: 'no-fixed-length' }],
  ['1.500 s', { of: 'thousands', whole: '1', decimals: '500' }],
  ['soon', { of: 'no-span' }],
  ['30m 2h', { of: 'no-span' }],
  ['02:10', { of: 'time-of-day', hours: 2, minutes: '10' }],
  ['2h 2h', { of: 'no-span' }],
  ['2h; reboot', { of: 'no-span' }],
];

const INVALID_TIMES: readonly (readonly [string, TimeError])[] = [
  ['12/11/2026 04:00', { of: 'two-days', one: '2026-12-11', other: '2026-11-12' }],
  ['13pm', { of: 'neither' }],
  ['18:00 IST', { of: 'zone-name' }],
  ['18:00 Mars/Olympus', { of: 'zone-name' }],
  ['18:00+02:00 Europe/Berlin', { of: 'zone-name' }],
  ['2027-07-01 18:00 CET', { of: 'other-season', zone: 'Europe/Berlin' }],
  ['2027-03-28 02:30 Europe/Berlin', { of: 'clock-change' }],
  ['2027-10-31 02:30 Europe/Berlin', { of: 'clock-change' }],
  ['1/2 04:00', { of: 'two-days', one: '2027-01-02', other: '2027-02-01' }],
  ['next tuesday', { of: 'no-time' }],
  ['tomorrow', { of: 'no-time' }],
  ['2026-12-18', { of: 'no-time' }],
  ['2026-02-30 04:00', { of: 'no-such-day' }],
  ['25:00', { of: 'neither' }],
  ['18.00', { of: 'dotted-time' }],
  ['later', { of: 'neither' }],
  ['90', { of: 'no-unit', count: '90' }],
];

describe('duration parsing', () => {
  test.each([
    ['90s', 90_000],
    ['10S', 10_000],
    ['24H', DAY],
    ['90min', 90 * MINUTE],
    ['90 mins', 90 * MINUTE],
    ['1w', 7 * DAY],
    ['2 weeks', 14 * DAY],
    ['7 days', 7 * DAY],
    ['7 d', 7 * DAY],
    ['1 day', DAY],
    ['2h30', 2.5 * HOUR],
    ['2h30m', 2.5 * HOUR],
    ['2h 30m', 2.5 * HOUR],
    ['2 hours and 30 minutes', 2.5 * HOUR],
    ['2 hours, 30 minutes', 2.5 * HOUR],
    ['1.5h', 1.5 * HOUR],
    ['.5h', 30 * MINUTE],
    ['1,5 h', 1.5 * HOUR],
    ['1d12', 1.5 * DAY],
    ['500ms', 500],
    ['850 ms', 850],
    ['for 2h', 2 * HOUR],
    ['an hour', HOUR],
    ['half an hour', 30 * MINUTE],
    ['20m ago', 20 * MINUTE],
    ['+3 min 20 s', 200_000],
    ['PT1H30M', 1.5 * HOUR],
    ['one hour', HOUR],
    ['last week', 7 * DAY],
    ['the last 2 weeks', 14 * DAY],
    ['7d,', 7 * DAY],
    ['P7D', 7 * DAY],
    ['２ｈ', 2 * HOUR],
  ])('accepts %s', (text, ms) => {
    expect(parseDuration(text)).toEqual({ ok: true, value: ms });
  });

  test.each(INVALID_DURATIONS)('rejects %j with a reason', (text, error) => {
    expect(parseDuration(text)).toEqual({ ok: false, error });
  });

  test('round-trips a formatted duration', () => {
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 400 * DAY }), (ms) => {
        const formatted = formatDuration(ms);
        const parsed = parseDuration(formatted);
        expect(parsed.ok && formatDuration(parsed.value)).toBe(formatted);
      }),
    );
  });
});

/** A Thursday. */
const NOW = Date.parse('2026-12-17T20:16:03Z');

describe('future timestamp parsing', () => {
  test.each([
    ['2h', '2026-12-17T22:16:03Z'],
    ['18:00', '2026-12-18T18:00:00Z'],
    ['until 23:00', '2026-12-17T23:00:00Z'],
    ['18:00:00Z', '2026-12-18T18:00:00Z'],
    ['23:00 UTC', '2026-12-17T23:00:00Z'],
    ['23:00+01:00', '2026-12-17T22:00:00Z'],
    ['00:30 +0200', '2026-12-17T22:30:00Z'],
    ['midnight', '2026-12-18T00:00:00Z'],
    ['tonight 23:00', '2026-12-17T23:00:00Z'],
    ['18:00 h', '2026-12-18T18:00:00Z'],
    ['18:00 Uhr', '2026-12-18T18:00:00Z'],
    ['this Friday 04:00', '2026-12-18T04:00:00Z'],
    ['2026-12-18 04:00:00 +0000 UTC', '2026-12-18T04:00:00Z'],
    ['until 02:00 tonight.', '2026-12-18T02:00:00Z'],
    ['23:00.', '2026-12-17T23:00:00Z'],
    ['tomorrow 04:00', '2026-12-18T04:00:00Z'],
    ['tomorrow at 04:00', '2026-12-18T04:00:00Z'],
    ['04:00 tomorrow', '2026-12-18T04:00:00Z'],
    ['Monday 08:00', '2026-12-21T08:00:00Z'],
    ['Thu 08:00', '2026-12-24T08:00:00Z'],
    ['2026-12-17 21:00:00Z', '2026-12-17T21:00:00Z'],
    ['2026-12-17T21:00:00.000Z', '2026-12-17T21:00:00Z'],
    ['2026-12-17 21:00:00 UTC', '2026-12-17T21:00:00Z'],
    ['2026-12-17 21:00:00Z (in 43 minutes)', '2026-12-17T21:00:00Z'],
    ['2026-12-18T04:00+01:00', '2026-12-18T03:00:00Z'],
    ['2026/12/18 04:00', '2026-12-18T04:00:00Z'],
    ['18.12.2026 04:00', '2026-12-18T04:00:00Z'],
    ['18.12. 04:00', '2026-12-18T04:00:00Z'],
    ['18/12/2026 04:00', '2026-12-18T04:00:00Z'],
    ['12/18/2026 04:00', '2026-12-18T04:00:00Z'],
    ['18 Dec 2026 04:00', '2026-12-18T04:00:00Z'],
    ['December 18th, 04:00', '2026-12-18T04:00:00Z'],
    ['6pm', '2026-12-18T18:00:00Z'],
    ['6:30 p.m.', '2026-12-18T18:30:00Z'],
    ['tomorrow 12am', '2026-12-18T00:00:00Z'],
    ['tomorrow 12pm', '2026-12-18T12:00:00Z'],
    ['tonight 11pm', '2026-12-17T23:00:00Z'],
    ['02:00 CET', '2026-12-18T01:00:00Z'],
    ['5pm PT', '2026-12-18T01:00:00Z'],
    ['tomorrow 09:00 Asia/Tokyo', '2026-12-19T00:00:00Z'],
    ['2026-12-27 02:00 Europe/Berlin', '2026-12-27T01:00:00Z'],
    ['2027-07-01 02:00 europe/berlin', '2027-07-01T00:00:00Z'],
    ['2027-10-31 02:30 CEST', '2027-10-31T00:30:00Z'],
    ['18 Dec 06:00 Asia/Kolkata', '2026-12-18T00:30:00Z'],
    ['next tuesday 02:00', '2026-12-22T02:00:00Z'],
    ['next thu 23:00', '2026-12-24T23:00:00Z'],
    ['12/27 02:00', '2026-12-27T02:00:00Z'],
    ['2 Jan 04:00', '2027-01-02T04:00:00Z'],
    ['Fri Dec 18 04:00:00 UTC 2026', '2026-12-18T04:00:00Z'],
    ['Fri, 18 Dec 2026 04:00:00 GMT', '2026-12-18T04:00:00Z'],
  ])('accepts %s', (text, at) => {
    const parsed = parseTimeOrDuration(text, NOW, 'next');
    expect(parsed.ok ? new Date(parsed.value).toISOString().replace('.000', '') : parsed.error).toBe(at);
  });

  test.each(INVALID_TIMES)('rejects %j with a reason', (text, error) => {
    expect(parseTimeOrDuration(text, NOW, 'next')).toEqual({ ok: false, error });
  });
});

test.each([
  ['7 days', '2026-12-10T20:16:03Z'],
  ['18:00', '2026-12-17T18:00:00Z'],
  ['since 21:00', '2026-12-16T21:00:00Z'],
  ['yesterday', '2026-12-16T00:00:00Z'],
  ['last thursday', '2026-12-10T00:00:00Z'],
  ['Monday', '2026-12-14T00:00:00Z'],
  ['2026-12-10', '2026-12-10T00:00:00Z'],
  ['24 Dec', '2025-12-24T00:00:00Z'],
])('parses %s as a past timestamp', (text, at) => {
  const parsed = parseTimeOrDuration(text, NOW, 'last');
  expect(parsed.ok ? new Date(parsed.value).toISOString().replace('.000', '') : parsed.error).toBe(at);
});

test('explains why a duration or time is invalid', async () => {
  const lines = [...INVALID_DURATIONS, ...INVALID_TIMES].map(
    ([text, error]) => `"${text}" ${formatTimeError(error)}\n`,
  );
  await expect(lines.join('')).toMatchFileSnapshot('wording/time-errors.txt');
});
