import { expect, test } from 'vitest';
import { isWithinWindow, findNextOpening, findWindowEnd } from '../../src/domain/policy/change-window.ts';
import type { ChangeWindow } from '../../src/domain/observation/cluster-config.ts';
import { formatAccessDenied } from '../../src/messages/access.ts';

const night: ChangeWindow = { days: ['mon', 'fri'], from: '22:00', to: '02:00', timezone: 'UTC' };
const berlin: ChangeWindow = { days: ['sun'], from: '01:00', to: '05:00', timezone: 'Europe/Berlin' };
const halfHours: ChangeWindow = { days: ['wed'], from: '09:30', to: '10:45', timezone: 'Asia/Kolkata' };
const allDay: ChangeWindow = { days: ['sat'], from: '00:00', to: '00:00', timezone: 'UTC' };

/** 2026-11-23 is a Monday. */
test.each<[string, ChangeWindow, string, boolean]>([
  ['includes the start time', night, '2026-11-23T22:00:00Z', true],
  ['excludes the minute before the start', night, '2026-11-23T21:59:59Z', false],
  ['continues past midnight', night, '2026-11-24T01:59:59Z', true],
  ['excludes the end time', night, '2026-11-24T02:00:00Z', false],
  ['excludes the night that follows an unlisted day', night, '2026-11-25T01:00:00Z', false],
  ['assigns the early hours of a listed day to the previous day', night, '2026-11-23T01:00:00Z', false],
  ['continues from Friday night into Saturday', night, '2026-11-28T01:00:00Z', true],
  ['uses local time in winter', berlin, '2026-11-29T00:00:00Z', true],
  ['uses local time in summer', berlin, '2026-07-04T23:00:00Z', true],
  ['excludes a time that is inside the window only in UTC', berlin, '2026-07-05T03:30:00Z', false],
  ['includes a start time that is not on the hour', halfHours, '2026-11-25T04:00:00Z', true],
  ['excludes the minute before a start time that is not on the hour', halfHours, '2026-11-25T03:59:00Z', false],
  ['includes the last minute', halfHours, '2026-11-25T05:14:00Z', true],
  ['excludes an end time that is not on the hour', halfHours, '2026-11-25T05:15:00Z', false],
  ['continues from Saturday night into Sunday', { ...night, days: ['sat'] }, '2026-11-29T01:00:00Z', true],
  ['covers the whole day if the start and end times are equal', allDay, '2026-11-28T23:59:59Z', true],
  ['includes the last minute before 24:00', { ...night, to: '24:00' }, '2026-11-23T23:59:59Z', true],
  ['ends at 24:00', { ...night, to: '24:00' }, '2026-11-24T00:00:00Z', false],
  ['opens at the end of a listed day for 24:00', { ...night, from: '24:00' }, '2026-11-24T00:00:00Z', true],
  ['does not open at the start of that day', { ...night, from: '24:00' }, '2026-11-23T00:00:00Z', false],
  ['ends a whole-day window at midnight', allDay, '2026-11-29T00:00:00Z', false],
])('%s', (_name, window, at, expected) => {
  expect(isWithinWindow(window, Date.parse(at))).toBe(expected);
});

test('a window from 24:00 next opens when its day ends', () => {
  const opening = findNextOpening(
    { ...night, days: ['mon', 'tue'], from: '24:00' },
    Date.parse('2026-11-23T12:00:00Z'),
  );
  expect(opening).toBe(Date.parse('2026-11-24T00:00:00Z'));
});

test('throws for an unknown time zone instead of treating the window as open', () => {
  expect(() => isWithinWindow({ ...night, timezone: 'Nowhere/Land' }, 0)).toThrow();
});

test('formats a change window with its days, times and time zone', () => {
  expect(formatAccessDenied({ of: 'window', cluster: 'prod', window: night })).toContain(
    'Mon, Fri from 22:00 to 02:00 (UTC)',
  );
});

test.each<[string, ChangeWindow, string, string | null]>([
  ['later on the same day', night, '2026-11-23T04:40:30Z', '2026-11-23T22:00:00Z'],
  ['skipping unlisted days', night, '2026-11-24T02:00:00Z', '2026-11-27T22:00:00Z'],
  ['a week ahead', berlin, '2026-11-29T04:00:00Z', '2026-12-06T00:00:00Z'],
  ['after the clocks went forward', berlin, '2026-03-28T12:00:00Z', '2026-03-29T00:00:00Z'],
  ['after the clocks went back', berlin, '2026-10-24T12:00:00Z', '2026-10-24T23:00:00Z'],
  [
    'an hour later if daylight saving time skips the start time',
    { ...berlin, from: '02:30' },
    '2026-03-28T12:00:00Z',
    '2026-03-29T01:30:00Z',
  ],
  ['none while the window is open', night, '2026-11-23T23:00:00Z', null],
])('finds the next opening: %s', (_name, window, now, expected) => {
  const at = findNextOpening(window, Date.parse(now));
  expect(at === null ? null : new Date(at).toISOString()).toBe(expected?.replace('Z', '.000Z') ?? null);
});

test.each([
  ['the same day', { from: '02:00', to: '06:10' }, '2027-03-02T02:07:30Z', '2027-03-02T06:10:00Z'],
  ['the next day', { from: '22:00', to: '02:00' }, '2027-03-02T23:00:00Z', '2027-03-03T02:00:00Z'],
  ['whole days', { from: '00:00', to: '24:00', days: ['sat', 'sun'] }, '2027-03-06T08:00:00Z', '2027-03-08T00:00:00Z'],
  ['a skipped hour', { to: '02:30', timezone: 'Europe/Berlin' }, '2027-03-28T00:10:00Z', '2027-03-28T01:00:00Z'],
  ['a closed window', { from: '02:00', to: '06:00' }, '2027-03-02T07:00:00Z', null],
  ['a window that never closes', { from: '00:00', to: '24:00' }, '2027-03-02T07:00:00Z', null],
])('findWindowEnd: %s', (_, fields, at, end) => {
  const window = { days: ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'], from: '01:00', timezone: 'UTC', ...fields };
  expect(findWindowEnd(window, Date.parse(at))).toBe(end === null ? null : Date.parse(end));
});
