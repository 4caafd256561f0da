import { expect, test } from 'vitest';
import { parseAcceptanceEnd, parseMutePeriod, parseMuteUntil } from '../../../src/app/watch/watch-period.ts';
import { parseTimeOrDuration } from '../../../src/domain/time/parse-time.ts';
import { replay } from '../../tools/cases/replay.ts';
import { readFileSync } from 'node:fs';

const NOW = Date.parse('2026-11-23T12:00:00Z');

test.each([
  ['2h', '2026-11-23T14:00:00Z'],
  ['30m', '2026-11-23T12:30:00Z'],
  ['18:00', '2026-11-23T18:00:00Z'],
  ['9:30', '2026-11-24T09:30:00Z'],
  ['12:00', '2026-11-24T12:00:00Z'],
  ['2026-11-25T01:00Z', '2026-11-25T01:00:00Z'],
])('a mute for %s ends at %s', (text, end) => {
  expect(parseMuteUntil(text, NOW)).toEqual({ ok: true, value: Date.parse(end) });
});

test.each(['', 'tomorrow', '0h', '25:00', '2026-11-22T01:00Z', '2026-13-40T00:00Z', '90d', '2h; reboot'])(
  '%j is refused as the end of a mute',
  (text) => {
    expect(parseMuteUntil(text, NOW).ok).toBe(false);
  },
);

const NOON = Date.UTC(2026, 10, 23, 12);

test.each([
  ['2h', [0, 2]],
  ['until 18:00', [0, 6]],
  ['from now to 18:00', [0, 6]],
  ['from 02:00 to 04:00', [14, 16]],
  ['23:00 to 01:00', [11, 13]],
  ['from tomorrow 02:00 for 3h', [14, 17]],
  ['from 02:00', 'missing'],
  ['from tomorrow 02:00 to 2026-11-23T18:00Z', 'backward'],
  ['every sunday 02:00-04:00', 'recurring'],
  ['02:00-04:00', [14, 16]],
  ['sat 02:00-04:00', [110, 112]],
  ['22:00-02:00', [10, 14]],
  ['22:00 \u2013 23:30', [10, 11.5]],
  ['22:00-24:00', [10, 12]],
  ['until 24:00', [0, 12]],
  ['10pm-2am', [10, 14]],
  ['between 22:00 and 23:00', [10, 11]],
  ['02:00-04:00 CET', [13, 15]],
  ['from 02:00 to 04:00 CET', [13, 15]],
  ['from 02:00 UTC+1 to 04:00', [13, 15]],
  ['from 02:00-05:00 to 04:00-05:00', [19, 21]],
  ['2026-11-23T18:00-04:00', [0, 10]],
  ['2026-11-23 18:00:00-04:00', [0, 10]],
  ['18:00 UTC-4', [0, 10]],
  ['2026-11-23 18:00 -04:00', [0, 10]],
  ['until 18:00 -04:00', [0, 10]],
  ['from 02:00 -05:00 to 04:00 -05:00', [19, 21]],
  ['from 02:00 -05:00 to 04:00', [19, 21]],
  ['from 02:00 -05:00 for 2h', [19, 21]],
  ['02:00 - 04:00', [14, 16]],
  ['02:00- 04:00', [14, 16]],
  ['22:00 -23:00', [10, 11]],
  ['02:00 -04:00 CET', [13, 15]],
  ['2026-11-24 02:00-04:00', 'unread'],
  ['until 18:00-04:00', 'unread'],
  ['11:00-13:00', 'under-way'],
  ['monday 11:00-13:00', 'under-way'],
  ['today 11:00-13:00', [0, 1]],
  ['today 09:00-11:00', 'over'],
  ['until wednesday', [0, 36]],
  ['wednesday', 'unread'],
  ['1M', 'unread'],
  ['30M', [0, 0.5]],
])('reads the period "%s" at noon', (text, expected) => {
  const period = parseMutePeriod(text, NOON);
  expect(
    period.ok ? [period.value.from, period.value.until].map((at) => (at - NOON) / 3_600_000) : period.error.of,
  ).toEqual(expected);
});

test('each line of a reported request for a planned window works, or is refused with the reason', () => {
  const file = new URL('../../tools/cases/typed/botkube199-mute-for-a-planned-window.json', import.meta.url);
  const [later, repeated, oneMember] = replay('mute', readFileSync(file)).planned;
  expect(parseMutePeriod(later.values.until, NOON)).toMatchObject({ value: { from: Date.UTC(2026, 10, 24, 2) } });
  expect(parseMutePeriod(repeated.values.until, NOON)).toMatchObject({ error: { of: 'recurring' } });
  expect(oneMember.problem.text).toContain('would silence all members of prod');
});

test.each([
  ['until friday', '2026-11-27T00:00Z'],
  ['2026-12-31', '2026-12-31T00:00Z'],
  ['--until 2026-12-31', '2026-12-31T00:00Z'],
  ['--for=2d', '2026-11-25T12:00Z'],
  ['2026-12-31 02:00 -04:00', '2026-12-31T06:00Z'],
  ['forever', null],
  ['until monday', 'no-time'],
  ['3M', 'minutes-or-months'],
])('an acceptance with "%s" on a Monday ends at %s', (text, expected) => {
  const end = parseAcceptanceEnd(text, NOON);
  if (expected?.endsWith('Z') === false) expect(end).toMatchObject({ error: { error: { of: expected } } });
  else expect(end).toEqual({ ok: true, value: expected && Date.parse(expected) });
});

test('a start time that could be a range or have an offset is refused with both readings', () => {
  expect(parseTimeOrDuration('tue 02:00-04:00', NOON, 'next')).toEqual({
    ok: false,
    error: { of: 'range', start: 'tue 02:00', offset: 'UTC-04:00' },
  });
  expect(parseTimeOrDuration('tue 02:00 UTC-04:00', NOON, 'next').value).toBe(Date.parse('2026-11-24T06:00Z'));
});

test.each([
  ['2027-01-10 02:00 -04:00', '2027-01-10T06:00Z'],
  ['2027-01-10 02:00 -0400', '2027-01-10T06:00Z'],
  ['2027-01-10 02:00 -04', '2027-01-10T06:00Z'],
  ['2027-01-10 02:00 -03:30', '2027-01-10T05:30Z'],
  ['2027-01-10 02:00 -04:00 (AST)', '2027-01-10T06:00Z'],
  ['10 Jan 2027 2am -4', '2027-01-10T06:00Z'],
  ['tue 02:00 -04:00', '2026-11-24T06:00Z'],
])('the hyphen in "%s" is the sign of an offset', (text, expected) => {
  expect(parseTimeOrDuration(text, NOON, 'next')).toEqual({ ok: true, value: Date.parse(expected) });
});
