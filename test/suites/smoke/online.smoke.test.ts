/** The smoke tests in which a member stays online. */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { waitForHeartbeats } from '../../tools/lab/state.ts';
import { cleanUpTest, newDirectory, listLockstepFiles } from '../../support/lab/cluster.ts';
import {
  type ConsoleResult,
  listData,
  formatConsoleResult,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';
import { MEMBERS } from '../../support/lab/expected.ts';
import { expectHealthyStatus } from '../../support/lab/assertions.ts';
import { expectStrategySucceeds } from './strategy.ts';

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
  { strategy: 'sql-live', scenario: 'stale-while-serving', request: 'recover lab', revision: '501' },
  { strategy: 'align-revision', scenario: 'downgraded-one', request: 'recover lab', revision: '502' },
])('$strategy succeeds with verification and restarts no instance', (run) => expectStrategySucceeds(lab, run));
