import { expect, test } from 'vitest';
import { isWithinWindow, findNextOpening } from '../../src/domain/policy/change-window.ts';
import type { ChangeWindow } from '../../src/domain/observation/cluster.ts';
import { formatAccessDenied } from '../../src/messages/access.ts';

const night: ChangeWindow = { days: ['mon', 'fri'], from: '22:00', to: '02:00', timezone: 'UTC' };
const berlin: ChangeWindow = { days: ['sun'], from: '01:00', to: '05:00', timezone: 'Europe/Berlin' };
const halfHours: ChangeWindow = { days: ['wed'], from: '09:30', to: '10:45', timezone: 'Asia/Kolkata' };
const allDay: ChangeWindow = { days: ['sat'], from: '00:00', to: '00:00', timezone: 'UTC' };

/** 2026-11-23 is a Monday. */
test.each<[string, ChangeWindow, string, boolean]>([
  ['its start belongs to it', night, '2026-11-23T22:00:00Z', true],
  ['a minute before does not', night, '2026-11-23T21:59:59Z', false],
  ['it runs over midnight', night, '2026-11-24T01:59:59Z', true],
  ['its end does not belong to it', night, '2026-11-24T02:00:00Z', false],
  ['the night after the evening that is not listed', night, '2026-11-25T01:00:00Z', false],
  ['the early hours of a listed day belong to the day before', night, '2026-11-23T01:00:00Z', false],
  ['Friday night reaches into Saturday', night, '2026-11-28T01:00:00Z', true],
  ['local time decides, in winter', berlin, '2026-11-29T00:00:00Z', true],
  ['local time decides, in summer', berlin, '2026-07-04T23:00:00Z', true],
  ['and not UTC', berlin, '2026-07-05T03:30:00Z', false],
  ['the minutes of both ends count: at the start', halfHours, '2026-11-25T04:00:00Z', true],
  ['a minute before the start', halfHours, '2026-11-25T03:59:00Z', false],
  ['the last minute', halfHours, '2026-11-25T05:14:00Z', true],
  ['the end itself', halfHours, '2026-11-25T05:15:00Z', false],
  ['Saturday night reaches into Sunday', { ...night, days: ['sat'] }, '2026-11-29T01:00:00Z', true],
  ['equal times are the whole day', allDay, '2026-11-28T23:59:59Z', true],
  ['and no more than that', allDay, '2026-11-29T00:00:00Z', false],
])('%s', (_name, window, at, expected) => {
  expect(isWithinWindow(window, Date.parse(at))).toBe(expected);
});

test('a time zone that does not exist is an error, not an open window', () => {
  expect(() => isWithinWindow({ ...night, timezone: 'Nowhere/Land' }, 0)).toThrow();
});

test('a window in words has its days, its times and the zone that they are of', () => {
  expect(formatAccessDenied({ of: 'window', cluster: 'prod', window: night })).toBe(
    'Cluster prod may only be changed mon, fri from 22:00 to 02:00 (UTC).',
  );
});

test.each<[string, ChangeWindow, string, string | null]>([
  ['later on the same day', night, '2026-11-23T04:40:30Z', '2026-11-23T22:00:00Z'],
  ['over the days that are not listed', night, '2026-11-24T02:00:00Z', '2026-11-27T22:00:00Z'],
  ['a week ahead', berlin, '2026-11-29T04:00:00Z', '2026-12-06T00:00:00Z'],
  ['after the clocks went forward', berlin, '2026-03-28T12:00:00Z', '2026-03-29T00:00:00Z'],
  ['after the clocks went back', berlin, '2026-10-24T12:00:00Z', '2026-10-24T23:00:00Z'],
  [
    'in the hour that the clocks leave out, with the next one',
    { ...berlin, from: '02:30' },
    '2026-03-28T12:00:00Z',
    '2026-03-29T01:30:00Z',
  ],
  ['not while it is open', night, '2026-11-23T23:00:00Z', null],
])('its next opening: %s', (_name, window, now, expected) => {
  const at = findNextOpening(window, Date.parse(now));
  expect(at === null ? null : new Date(at).toISOString()).toBe(expected?.replace('Z', '.000Z') ?? null);
});
