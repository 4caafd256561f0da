/**
 * The smoke suite of the CI gate: each main path once, on one cluster of real LXD daemons and without downloads. Every result is also
 * read on the members. A test joins this file only after ten passes in a row.
 */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { type Lab, startLab } from './lab.ts';
import { REVISIONS } from './machines.ts';
import { waitForHeartbeats } from './state.ts';
import { cleanUpTest, impactOf, livesOf, newDirectory, writtenOn } from './support/cluster.ts';
import { type ConsoleEnd, dataOf, describeEnd, lastOf, runConsole } from './support/console.ts';
import { MEMBERS } from './support/expected.ts';
import { expectHealed, expectInStep } from './support/healed.ts';

const ALL = ['m1', 'm2', 'm3'];

let lab: Lab;

beforeAll(async () => {
  lab = await startLab();
});

afterEach(cleanUpTest);

afterAll(() => lab?.down());

function type(...commands: readonly string[]): Promise<ConsoleEnd> {
  return runConsole({ config: lab.configPath, data: newDirectory(), as: 'alice', commands });
}

function refusalsOf(end: ConsoleEnd): readonly (string | undefined)[] {
  return dataOf(end, 'refusal').map(({ reasons }) => reasons[0]?.code);
}

test('a healthy cluster: status reports it, and recover is refused', async () => {
  await lab.scenario('healthy');
  await waitForHeartbeats(lab, ALL);
  const end = await type('status lab', 'recover lab');
  expectInStep(end, 318);
  expect(lastOf(end, 'status').members).toEqual(MEMBERS.healthy);
  expect(refusalsOf(end), describeEnd(end)).toEqual(['in-step']);
  expect(await writtenOn(lab)).toEqual([]);
});

test('one member downgraded: status names it, and a patch and self-approval are refused', async () => {
  await lab.scenario('downgraded-one');
  const end = await type('status lab', 'recover lab --strategy patch-in-place', 'recover lab', 'approve');
  const { findings, members } = lastOf(end, 'status');
  expect(findings[0], describeEnd(end)).toMatchObject({ kind: 'mixed-binaries', members: ['m3'] });
  expect(members).toEqual(MEMBERS['downgraded-one']);
  expect(refusalsOf(end), describeEnd(end)).toEqual(['mixed-binaries', 'own-approval']);
  expect(await writtenOn(lab)).toEqual([]);
});

test.each([
  { strategy: 'patch-in-place', scenario: 'downgraded-all', request: 'recover lab', revision: '501' },
  {
    strategy: 'stop-patch-start',
    scenario: 'downgraded-all',
    request: 'recover lab --strategy stop-patch-start --instances keep',
    revision: '501',
  },
  { strategy: 'sql-live', scenario: 'stale-while-serving', request: 'recover lab', revision: '501' },
  { strategy: 'align-revision', scenario: 'downgraded-one', request: 'recover lab', revision: '502' },
  { strategy: 'upgrade', scenario: 'newer-in-channel', request: 'upgrade lab', revision: '502' },
] as const)(
  '$strategy ends verified, and no instance is restarted',
  async ({ strategy, scenario, request, revision }) => {
    await lab.scenario(scenario);
    const lives = await livesOf(lab);
    const end = await type(request, '/as bob', 'approve', 'status lab', 'timeline lab');
    expect(lastOf(end, 'run'), describeEnd(end)).toMatchObject({ strategy, state: 'succeeded' });
    expect(lastOf(end, 'timeline').entries.map(({ kind }) => kind)).toContain('verified');
    expect(end.code).toBe(0);
    expectInStep(end, REVISIONS[revision].extensions);
    await expectHealed(lab, REVISIONS[revision].extensions);
    for (const member of ALL) expect(await lab.must(member, 'readlink /snap/lxd/current')).toBe(revision);
    expect(await livesOf(lab)).toEqual(lives);
    // In an upgrade the last old daemons have no leader, and the snap's stop script kills them.
    const allowed = (event: string): boolean => strategy === 'upgrade' && event.includes('daemon-killed');
    expect((await impactOf(lab)).filter((event) => !allowed(event))).toEqual([]);
  },
);
