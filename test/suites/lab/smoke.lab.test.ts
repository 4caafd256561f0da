/**
 * The smoke suite of the CI gate. It runs each main path once on one cluster of real LXD daemons, without downloads,
 * and verifies every result on the members. Add a test here only after it has passed ten times in a row.
 */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { REVISIONS } from '../../tools/lab/machines.ts';
import { waitForHeartbeats } from '../../tools/lab/state.ts';
import {
  cleanUpTest,
  readImpact,
  readWorkloadPids,
  newDirectory,
  listLockstepFiles,
} from '../../support/lab/cluster.ts';
import {
  type ConsoleResult,
  listData,
  formatConsoleResult,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';
import { MEMBERS } from '../../support/lab/expected.ts';
import { expectClusterRecovered, expectHealthyStatus } from '../../support/lab/assertions.ts';

const ALL = ['m1', 'm2', 'm3'];

let lab: Lab;

beforeAll(async () => {
  lab = await startLab();
});

afterEach(cleanUpTest);

afterAll(() => lab?.down());

function runCommands(...commands: readonly string[]): Promise<ConsoleResult> {
  return runConsole({ config: lab.configPath, data: newDirectory(), as: 'alice', commands });
}

function refusalCodes(end: ConsoleResult): readonly (string | undefined)[] {
  return listData(end, 'refusal').map(({ reasons }) => reasons[0]?.code);
}

test('reports a healthy cluster and refuses to recover it', async () => {
  await lab.scenario('healthy');
  await waitForHeartbeats(lab, ALL);
  const end = await runCommands('status lab', 'recover lab');
  expectHealthyStatus(end, 318);
  expect(requireLastData(end, 'status').members).toEqual(MEMBERS.healthy);
  expect(refusalCodes(end), formatConsoleResult(end)).toEqual(['in-step']);
  expect(await listLockstepFiles(lab)).toEqual([]);
});

test('reports a single downgraded member, and refuses both a patch and self-approval', async () => {
  await lab.scenario('downgraded-one');
  const end = await runCommands('status lab', 'recover lab --strategy patch-in-place', 'recover lab', 'approve');
  const { findings, members } = requireLastData(end, 'status');
  expect(findings[0], formatConsoleResult(end)).toMatchObject({ kind: 'mixed-binaries', members: ['m3'] });
  expect(members).toEqual(MEMBERS['downgraded-one']);
  expect(refusalCodes(end), formatConsoleResult(end)).toEqual(['mixed-binaries', 'own-approval']);
  expect(await listLockstepFiles(lab)).toEqual([]);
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
  '$strategy succeeds with verification and restarts no instance',
  async ({ strategy, scenario, request, revision }) => {
    await lab.scenario(scenario);
    const pids = await readWorkloadPids(lab);
    const end = await runCommands(request, '/as bob', 'approve', 'status lab', 'timeline lab');
    expect(requireLastData(end, 'run'), formatConsoleResult(end)).toMatchObject({ strategy, state: 'succeeded' });
    expect(requireLastData(end, 'timeline').entries.map(({ kind }) => kind)).toContain('verified');
    expect(end.code).toBe(0);
    expectHealthyStatus(end, REVISIONS[revision].extensions);
    await expectClusterRecovered(lab, REVISIONS[revision].extensions);
    for (const member of ALL) expect(await lab.must(member, 'readlink /snap/lxd/current')).toBe(revision);
    expect(await readWorkloadPids(lab)).toEqual(pids);
    // During an upgrade, the last old daemons have no leader, so the snap's stop script kills them.
    const allowed = (event: string): boolean => strategy === 'upgrade' && event.includes('daemon-killed');
    expect((await readImpact(lab)).filter((event) => !allowed(event))).toEqual([]);
  },
);
