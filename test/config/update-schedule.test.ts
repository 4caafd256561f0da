import { expect, test } from 'vitest';
import { goodYaml, loadErrors, requireConfig } from './support.ts';

const WINDOW = 'changeWindow: {days: [tue], from: "01:00", to: "05:00", timezone: Europe/Berlin}';

const withKeys = (...keys: readonly string[]) => goodYaml({ 16: keys.map((key) => `    ${key}`).join('\n') });
const loadSchedule = (...keys: readonly string[]) =>
  requireConfig({ yaml: withKeys(...keys) }).clusters[0].updateSchedule;

function withStaging(staging: string, prod: string): string {
  const first = withKeys(`updateSchedule: {when: ${staging}}`).replace('clusters:\n  prod:', '  staging:');
  return withKeys('upgradeAfter: staging', `updateSchedule: {when: ${prod}}`) + first;
}

test.each([
  ['every Tuesday 02:00', 'every'],
  ['every week on Tuesday at 2:00', 'every'],
  ['weekly on Tuesdays, 02:00', 'every'],
  ['second tue 02:00', 2],
  ['Second Tuesday at 2 AM', 2],
  ['the 2nd Tuesday of the month at 02:00', 2],
  ['monthly on the last Tuesday 02:00', 'last'],
  ['First Tuesday of every month, 02:00', 1],
])('reads "%s"', (when, week) => {
  const expected = { week, day: 'tue', time: '02:00', timezone: 'UTC', options: {} };
  expect(loadSchedule(`updateSchedule: {when: "${when}"}`)).toEqual(expected);
});

test.each([
  'every second Tuesday 02:00',
  'Tuesday 02:00',
  'every week',
  'monthly every Tuesday 02:00',
  'fifth Tuesday 02:00',
  'every Tuesday 2',
  'every Tuesday 02:00 CET',
  '0 2 * * 2',
])('refuses "%s"', (when) => {
  expect(loadErrors({ yaml: withKeys(`updateSchedule: {when: "${when}"}`) })).toEqual([
    expect.stringContaining('is not a valid schedule'),
  ]);
});

test("has the options of update-hosts, and the maintenance window's time zone", () => {
  const keys = 'when: every Tuesday 02:00, security: yes, except: [docker-ce, linux], evacuation: stop-instances';
  expect(loadSchedule(WINDOW, `updateSchedule: {${keys}}`)).toMatchObject({
    timezone: 'Europe/Berlin',
    options: { security: true, except: 'docker-ce,linux', 'stop-instances': true },
  });
});

test.each([
  ['another day', withKeys(WINDOW, 'updateSchedule: {when: every Monday 02:00}'), 'outside the maintenance window'],
  [
    'a time that leaves the window in summer',
    withKeys(WINDOW, 'updateSchedule: {when: first Tuesday 03:30, timezone: UTC}'),
    'outside the maintenance window for part of the year',
  ],
  ['a name that no package has', withKeys('updateSchedule: {when: every Monday 02:00, only: "a;b"}'), 'a;b'],
  ['a name in both lists', withKeys('updateSchedule: {when: every mon 02:00, only: sudo, except: sudo}'), 'both name'],
  [
    'an evacuation without a reboot',
    withKeys('updateSchedule: {when: every mon 02:00, noReboot: true, evacuation: stop-local}'),
    'no effect',
  ],
  ['more rounds than staging', withStaging('second Tuesday 02:00', 'every Thursday 02:00'), 'only once a month'],
  ["staging's time", withStaging('every Tuesday 02:00', 'second Tuesday 02:00'), 'at the same time'],
])('refuses %s', (_, yaml, text) => {
  expect(loadErrors({ yaml })).toEqual([expect.stringContaining(text)]);
});
