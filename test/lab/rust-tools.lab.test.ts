/**
 * Members as Ubuntu 26.04 has them: uutils in the place of GNU's coreutils, sudo-rs in that of sudo, with the rule of `deploy/`. Between them
 * the recoveries send every kind of step; `LOCKSTEP_LAB_RUST=forky` takes newer tools than Debian 13's.
 */
import { readFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { fetchRustTools, type Lab, startLab } from './lab.ts';
import type { ScenarioName } from './scenarios.ts';
import { healing, setHealing } from './state.ts';
import { cleanUpTest, impactOf, livesOf, newDirectory } from './support/cluster.ts';
import { type ConsoleEnd, describeEnd, lastOf, runConsole } from './support/console.ts';
import { expectHealed, expectInStep } from './support/healed.ts';

const RULE = readFileSync(new URL('../../deploy/sudoers', import.meta.url), 'utf8');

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

function say(...commands: readonly string[]): Promise<ConsoleEnd> {
  return runConsole({ config: lab.configPath, data: newDirectory(), as: 'alice', commands });
}

test('a member has these tools and no others', async () => {
  const asked = ['stat', 'timeout', 'sudo', 'cp'].map((name) => `${name} --version 2>&1 | head -n 1`).join('; ');
  const said = (await lab.must('m1', asked)).split('\n');
  console.log(said.join(', '));
  expect(said).toEqual([
    expect.not.stringContaining('GNU'),
    expect.not.stringContaining('GNU'),
    expect.stringContaining('sudo-rs'),
    expect.stringContaining('cp (GNU coreutils)'),
  ]);
});

test('the doctor finds nothing, and a look everything', async () => {
  await begin('healthy');
  const ended = await say('doctor', 'status lab');
  const failed = lastOf(ended, 'doctor').checks.filter(({ state }) => state !== 'ok');
  expect(failed, describeEnd(ended)).toEqual([]);
  expectInStep(ended, 318);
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
  // A change of snapd hangs on the member that goes back.
  { scenario: 'upgrade-waiting', line: '--strategy align-revision --to 5.0.1', strategy: 'align-revision' },
] as const)('$scenario: brought back in step by $strategy, and no instance notices', async (wanted) => {
  const { scenario, line, strategy } = wanted;
  await begin(scenario);
  const heals = strategy === 'sql-live';
  if (heals) await setHealing(lab, 'm1', 300);
  const lives = await livesOf(lab);
  const ended = await say(`recover lab ${line}`, '/as bob', 'approve', 'status lab');
  expect(lastOf(ended, 'run'), describeEnd(ended)).toMatchObject({ strategy, state: 'succeeded' });
  expectInStep(ended, 313);
  await expectHealed(lab, 313);
  expect(await livesOf(lab)).toEqual(lives);
  expect((await impactOf(lab)).filter((event) => !event.startsWith('m1 daemon-killed'))).toEqual([]);
  expect(await healing(lab, 'm1')).toBe(heals ? '300' : '');
});
