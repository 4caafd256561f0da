import { describe, expect, test } from 'vitest';
import { findCoveredUntil, findNextRound, listRequestTimes } from '../../src/domain/policy/update-rounds.ts';

const scheduled = (name, week, day, more = {}) => ({
  name,
  updateSchedule: { week, day, time: '02:00', timezone: 'Europe/Berlin', options: {}, ...more },
});
const after = (cluster, upgradeAfter) => ({ ...cluster, upgradeAfter });
const iso = (at: number) => new Date(at).toISOString().slice(0, 16);

function listRounds(clusters, cluster, from = '2027-01-01', until = '2028-01-01') {
  const rounds = [findNextRound(clusters, cluster, Date.parse(from))];
  while (rounds.at(-1).startsAt < Date.parse(until))
    rounds.push(findNextRound(clusters, cluster, rounds.at(-1).startsAt));
  return rounds.slice(0, -1);
}

test('a round keeps its local time, and is requested on the three working days before', () => {
  const prod = scheduled('prod', 2, 'tue');
  const [march, april] = listRounds([prod], prod, '2027-03-01');
  expect([march, april].map(({ startsAt }) => iso(startsAt))).toEqual(['2027-03-09T01:00', '2027-04-13T00:00']);
  expect(listRequestTimes(april).map(iso)).toEqual(['2027-04-08T07:00', '2027-04-09T07:00', '2027-04-12T07:00']);
});

test.each(['02:00', '02:30'])('daylight saving time neither skips nor repeats every Sunday at %s', (time) => {
  const prod = scheduled('prod', 'every', 'sun', { time });
  const days = listRounds([prod], prod).map(({ startsAt }) => iso(startsAt).slice(0, 10));
  expect([days.length, new Set(days).size]).toEqual([52, 52]);
});

describe.each([
  [2, 'tue', 2, 'thu', 12, 2],
  [2, 'tue', 2, 'tue', 12, 7],
  [2, 'tue', 3, 'tue', 12, 7],
  ['last', 'tue', 4, 'thu', 12, 2],
  ['last', 'fri', 1, 'mon', 12, 3],
  ['every', 'tue', 'every', 'mon', 52, 6],
  ['every', 'tue', 1, 'thu', 12, 2],
])('staging on the %s %s, and prod on the %s %s', (firstWeek, firstDay, week, day, count, days) => {
  const staging = scheduled('staging', firstWeek, firstDay);
  const prod = after(scheduled('prod', week, day), 'staging');
  const rounds = listRounds([staging, prod], prod);

  test('each round of prod follows one of its own on staging, and is requested with it', () => {
    expect(new Set(rounds.map(({ follows }) => follows.startsAt)).size).toBe(count);
    expect(Math.min(...rounds.map((round) => Math.round((round.startsAt - round.follows.startsAt) / 864e5)))).toBe(
      days,
    );
    expect(rounds.map(listRequestTimes)).toEqual(rounds.map(({ follows }) => listRequestTimes(follows)));
  });
});

test('a third cluster is requested with the first', () => {
  const clusters = [
    scheduled('dev', 2, 'mon'),
    after(scheduled('staging', 2, 'tue'), 'dev'),
    after(scheduled('prod', 2, 'thu'), 'staging'),
  ];
  const [dev, staging, prod] = clusters.map((cluster) => findNextRound(clusters, cluster, Date.parse('2027-09-01')));
  expect([dev, staging, prod].map(({ startsAt }) => iso(startsAt).slice(5, 10))).toEqual(['09-13', '09-14', '09-16']);
  expect(listRequestTimes(prod)).toEqual(listRequestTimes(dev));
});

test('a round covers the updates before its request, from a week after its start', () => {
  const prod = scheduled('prod', 2, 'tue');
  const covered = ['2027-04-19', '2027-04-21'].map((now) => iso(findCoveredUntil([prod], prod, Date.parse(now))));
  expect(covered).toEqual(['2027-03-04T08:00', '2027-04-08T07:00']);
  expect(findCoveredUntil([], { name: 'edge' }, 0)).toBeUndefined();
});
