/** Scheduled runs: `recover … --at` is approved now and starts later. */
import { afterEach, expect, test } from 'vitest';
import type { RunId } from '../../src/domain/common/ids.ts';
import { aCluster, type ClusterOptions } from '../support/observation/cluster.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, only, type World } from './world.ts';

const NIGHT_WINDOW = { days: ['tue'], from: '01:00', to: '04:00', timezone: 'UTC' } as const;

let world: World;
afterEach(() => world.close());

/** The clock starts on Monday, 2026-11-23, at 04:40 UTC. */
function setUp(cluster: ClusterOptions = {}): void {
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster(cluster)] });
}

test.each([
  ['--at "tue 02:00"', '2026-11-24T02:00:00.000Z'],
  ['--at tue 02:00 --reason "after the refresh"', '2026-11-24T02:00:00.000Z'],
  ['--at Tue 24 Nov 02:00 UTC', '2026-11-24T02:00:00.000Z'],
  ['--at Tue 24 Nov 02:00 UTC (Mon 21:00 America/New_York)', '2026-11-24T02:00:00.000Z'],
  ['--at 18\u223600+01:00', '2026-11-23T17:00:00.000Z'],
  ['--at 18:00', '2026-11-23T18:00:00.000Z'],
  ['--at 90 min', '2026-11-23T06:10:00.000Z'],
  ['--at "2026-11-24 03:00+01:00"', '2026-11-24T02:00:00.000Z'],
])('parses the start time in %s', async (typed, startsAt) => {
  setUp();
  expect(only(await world.type('alice', `recover prod ${typed}`), 'plan')).toMatchObject({ startsAt });
});

test('the card shows the start time before and after approval, and how to cancel the run', async () => {
  setUp({ changeWindow: NIGHT_WINDOW });
  const requested = await world.type('alice', 'recover prod --at window');
  const { run, startsAt } = only(requested, 'plan');
  expect(startsAt).toBe('2026-11-24T01:00:00.000Z');
  expect(JSON.stringify(requested)).toContain('Tue 24 Nov 01:00 UTC');
  const approved = (await world.type('bob', 'approve')).findLast(({ data }) => data?.kind === 'run');
  expect(approved?.message.summary).toBe('prod: approved, will recover the cluster at Tue 24 Nov 01:00 UTC');
  expect(approved?.message.actions.map(({ label }) => label)).toEqual(['Cancel run']);
  const refusal = only(await world.type('alice', 'recover prod --at window'), 'refusal');
  expect(refusal.reasons[0]?.text).toContain('is scheduled for Tue 24 Nov 01:00 UTC');
  expect(refusal.next).toContain(`/lxd abort ${run}`);
  await world.type('alice', 'abort');
  expect(world.store.findRun(run as RunId)).toMatchObject({ state: 'aborted', startedAt: null });
});

test("the card shows the start in the window's own zone too", async () => {
  setUp({ changeWindow: { ...NIGHT_WINDOW, timezone: 'Europe/Berlin' } });
  const requested = await world.type('alice', 'recover prod --at window');
  expect(JSON.stringify(requested)).toContain('Tue 24 Nov 00:00 UTC (01:00 Europe/Berlin)');
});

test('a scheduled run does not block immediate work, or the advice for it', async () => {
  setUp();
  const scheduled = only(await world.type('alice', 'recover prod --at "tue 02:00"'), 'plan');
  await world.type('bob', 'approve');
  expect(only(await world.type('alice', 'status prod'), 'status').remediation[0].lockstep).toBe('recover prod');
  const urgent = only(await world.type('alice', 'recover prod'), 'plan');
  expect(only(await world.type('alice', 'recover prod'), 'refusal').reasons[0].text).toContain(urgent.run);
  expect(only(await world.type('alice', 'abort'), 'refusal').reasons).toMatchObject([
    { code: 'ambiguous-run', text: expect.stringMatching(/on prod \(recovery, approved, scheduled for .*02:00/) },
  ]);
  expect(world.store.findRun(scheduled.run as RunId)).toMatchObject({ state: 'approved' });
});

test('a start time outside the maintenance window is refused when the run is requested', async () => {
  setUp({ changeWindow: NIGHT_WINDOW });
  const refusal = only(await world.type('alice', 'recover prod --at "tue 05:00"'), 'refusal');
  expect(refusal.reasons).toEqual([
    {
      code: 'outside-change-window',
      text: expect.stringMatching(
        /^Tue 24 Nov 05:00 UTC is outside .* prod .*Tue from 01:00 to 04:00 \(UTC\)/,
      ) as string,
    },
  ]);
  expect(refusal.next).toContain('--at window');
  expect(world.store.listRuns({})).toEqual([]);
});

test.each([
  ['--at window', 'prod has no maintenance window'],
  ['--at "2026-11-20 02:00"', 'Fri 20 Nov 02:00 UTC is in the past'],
  ['--at "40 days"', 'more than 30 days in the future'],
  ['--at soon', 'not a valid duration or time'],
])('%s is refused with an example of a valid start time', async (typed, expectedError) => {
  setUp();
  const problem = only(await world.type('alice', `recover prod ${typed}`), 'problem');
  expect(problem.text).toContain(expectedError);
  expect(problem.next).toContain('--at "tue 02:00"');
});

test('the approval request expires no later than the start time', async () => {
  setUp();
  const { expiresAt } = only(await world.type('alice', 'recover prod --at 5m'), 'plan');
  expect(expiresAt).toBe('2026-11-23T04:45:00.000Z');
});

test('the command that a dry run suggests keeps the start time', async () => {
  setUp();
  const lines = await world.type('alice', 'recover prod --at "tue 02:00" --dry-run');
  expect(JSON.stringify(lines)).toContain(String.raw`--at \"Tue 24 Nov 02:00 UTC\"`);
  const again = only(await world.type('alice', 'recover prod --at "Tue 2026-11-24 02:00Z"'), 'plan');
  expect(again.startsAt).toBe('2026-11-24T02:00:00.000Z');
});

test.each([
  'tue 02:00 (CET)',
  '2026-11-24 02:00 (CET)',
  '02:00 (Berlin time)',
  '02:00+01:00 (UTC)',
  '02:00+01:75',
  '02:00+15:00',
  '-2h',
  '2h ago',
  'last week',
  'month 02:00',
  'sunrise 05:00',
  '5 decent 02:00',
  'tue 2026-11-25 02:00',
  'tonight 10:00',
])('--at "%s" is refused instead of being partly parsed', async (typed) => {
  setUp();
  expect(only(await world.type('alice', `recover prod --at "${typed}"`), 'problem').code).toBe('bad-argument');
  expect(world.store.listRuns({})).toEqual([]);
});

test('--at window skips a week in which the change to daylight saving time removes the window', async () => {
  setUp({ changeWindow: { days: ['sun'], from: '02:00', to: '03:00', timezone: 'Europe/Berlin' } });
  world.clock.now = Date.parse('2027-03-27T12:00:00Z');
  expect(only(await world.type('alice', 'recover prod --at window'), 'plan').startsAt).toBe('2027-04-04T00:00:00.000Z');
});

test('a start time that passes during the probe is refused, and no run is created', async () => {
  setUp();
  world.beforeProbe = async () => void (world.clock.now += 90_000);
  expect(only(await world.type('alice', 'recover prod --at 1m'), 'problem').code).toBe('bad-argument');
  expect(world.store.listRuns({})).toEqual([]);
});
