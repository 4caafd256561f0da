/**
 * Runs recoveries on members with the tools of Ubuntu 26.04: uutils instead of GNU coreutils, and sudo-rs with the rule
 * from `deploy/`. Together the recoveries cover every step type. Set `LOCKSTEP_LAB_RUST=forky` to use newer tools than
 * those of Debian 13.
 *
 * @covers deploy/sudoers src/lxd/compile.ts src/lxd/member src/lxd/program.ts
 */
import { readFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { fetchRustTools, type Lab, startLab } from '../../tools/lab/lab.ts';
import type { ScenarioName } from '../../tools/lab/scenarios.ts';
import { readHealingThreshold, setHealing } from '../../tools/lab/state.ts';
import { cleanUpTest, readImpact, readWorkloadPids, newDirectory } from '../../support/lab/cluster.ts';
import { type ConsoleResult, formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';
import { expectClusterRecovered, expectHealthyStatus } from '../../support/lab/assertions.ts';

const RULE = readFileSync(new URL('../../../deploy/sudoers', import.meta.url), 'utf8');

let lab: Lab;

beforeAll(async () => {
  lab = await startLab({ tools: await fetchRustTools() });
});

afterEach(cleanUpTest);

afterAll(async () => {
  await lab.down();
});

async function begin(scenario: ScenarioName): Promise<void> {
  await lab.scenario(scenario);
  for (const { name } of lab.members) await lab.exec(name, ['sh', '-c', 'cat > /etc/sudoers.d/ops'], RULE);
}

function runCommands(...commands: readonly string[]): Promise<ConsoleResult> {
  return runConsole({ config: lab.configPath, data: newDirectory(), as: 'alice', commands });
}

test('members use uutils and sudo-rs, and GNU only for cp', async () => {
  const command = ['stat', 'timeout', 'sudo', 'cp'].map((name) => `${name} --version 2>&1 | head -n 1`).join('; ');
  const versions = (await lab.must('m1', command)).split('\n');
  console.log(versions.join(', '));
  expect(versions).toEqual([
    expect.not.stringContaining('GNU'),
    expect.not.stringContaining('GNU'),
    expect.stringContaining('sudo-rs'),
    expect.stringContaining('cp (GNU coreutils)'),
  ]);
});

test('doctor reports no problem on a member, and the probe is complete', async () => {
  await begin('healthy');
  const ended = await runCommands('doctor', 'status lab');
  const failed = requireLastData(ended, 'doctor').checks.filter(({ state }) => state !== 'ok');
  // The lab has no chat.
  expect(failed, formatConsoleResult(ended)).toMatchObject([{ id: 'config', state: 'warn' }, { id: 'alerts' }]);
  expectHealthyStatus(ended, 318);
});

test.each([
  { scenario: 'downgraded-all', line: '', strategy: 'patch-in-place' },
  {
    scenario: 'downgraded-all',
    line: '--strategy stop-patch-start --instances keep',
    strategy: 'stop-patch-start',
  },
  { scenario: 'stale-while-serving', line: '', strategy: 'sql-live' },
  { scenario: 'upgraded', line: '--strategy planned-downgrade --to 5.0.1', strategy: 'planned-downgrade' },
  // In this scenario, a snapd change is stuck on the member that is rolled back.
  { scenario: 'upgrade-waiting', line: '--strategy align-revision --to 5.0.1', strategy: 'align-revision' },
] as const)('$scenario: $strategy restores the cluster without affecting instances', async (testCase) => {
  const { scenario, line, strategy } = testCase;
  await begin(scenario);
  const heals = strategy === 'sql-live';
  if (heals) await setHealing(lab, 'm1', 300);
  const pids = await readWorkloadPids(lab);
  const ended = await runCommands(`recover lab ${line}`, '/as bob', 'approve', 'status lab');
  expect(requireLastData(ended, 'run'), formatConsoleResult(ended)).toMatchObject({ strategy, state: 'succeeded' });
  expectHealthyStatus(ended, 313);
  await expectClusterRecovered(lab, 313);
  expect(await readWorkloadPids(lab)).toEqual(pids);
  expect((await readImpact(lab)).filter((event) => !event.startsWith('m1 daemon-killed'))).toEqual([]);
  expect(await readHealingThreshold(lab, 'm1')).toBe(heals ? '300' : '');
});
