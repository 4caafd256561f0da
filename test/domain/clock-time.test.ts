/** The one form of time on cards, and that each can be pasted back. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseTimeOrDuration } from '../../src/domain/time/parse-time.ts';
import { DAY_MS, MINUTE_MS } from '../../src/domain/time/units.ts';
import { clockTime, formatWindowTime } from '../../src/text/time.ts';

const NOW = Date.parse('2026-11-23T04:40:00Z');

test.each([
  ['2026-11-23T04:22:59Z', '04:22 UTC'],
  ['2026-11-26T00:00:00Z', 'Thu 26 Nov 00:00 UTC'],
  ['2026-11-22T23:59:00Z', 'Sun 22 Nov 23:59 UTC'],
  ['2027-01-05T13:06:00Z', 'Tue 5 Jan 2027 13:06 UTC'],
])('%s is shown as %s', (at, shown) => {
  expect(clockTime(Date.parse(at), NOW)).toBe(shown);
});

test.each([
  ['Europe/Berlin', 'Thu 26 Nov 00:00 UTC (01:00 Europe/Berlin)'],
  ['America/New_York', 'Thu 26 Nov 00:00 UTC (Wed 19:00 America/New_York)'],
  ['UTC', 'Thu 26 Nov 00:00 UTC'],
])('a window in %s opens at %s', (zone, shown) => {
  expect(formatWindowTime(Date.parse('2026-11-26T00:00:00Z'), NOW, zone)).toBe(shown);
});

test('every start time that a card prints is read back as the same minute', () => {
  const zones = fc.constantFrom('UTC', 'Europe/Berlin', 'America/New_York', 'Asia/Kolkata', 'Pacific/Auckland');
  fc.assert(
    fc.property(fc.nat(365), fc.integer({ min: 1, max: 30 * 24 * 60 }), zones, (days, minutes, zone) => {
      const now = NOW + days * DAY_MS;
      const at = now + minutes * MINUTE_MS;
      for (const shown of [clockTime(at), clockTime(at, now), formatWindowTime(at, now, zone)])
        expect(parseTimeOrDuration(shown, now, 'next')).toEqual({ ok: true, value: at });
    }),
  );
});

test.each([
  ['Thu 2026-11-26 00:00Z', '2026-11-26T00:00:00Z'],
  ['2026-11-23 04:52:21Z', '2026-11-23T04:52:21Z'],
  ['Sun 22 Nov 23:00 UTC', '2026-11-22T23:00:00Z'],
  ['Sun 31 Oct 2027 00:30 UTC (02:30 Europe/Berlin)', '2027-10-31T00:30:00Z'],
  ['24:00', '2026-11-24T00:00:00Z'],
  ['sat 24:00 Europe/Berlin', '2026-11-28T23:00:00Z'],
])('%s is read as %s', (typed, at) => {
  expect(parseTimeOrDuration(typed, NOW, 'next')).toEqual({ ok: true, value: Date.parse(at) });
});

test.each([
  ['Thu 26 Nov 00:00 UTC (03:00 Europe/Berlin)', 'remark'],
  ['Wed 26 Nov 00:00 UTC', 'other-weekday'],
  ['tue 24:01', 'neither'],
  ['tue 24:00:01', 'neither'],
])('%s is refused', (typed, of) => {
  expect(parseTimeOrDuration(typed, NOW, 'next')).toEqual({ ok: false, error: { of } });
});
