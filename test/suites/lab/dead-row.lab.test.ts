/**
 * Break-glass recovery on real daemons: one member is dead, and its row in the nodes table keeps the others offline.
 * The requester and the approver use separate processes, and the result is read on the members. The last test powers
 * the dead member on again.
 *
 * @covers commands/recover.ts src/lxd/member/lib/nodes-update.sh src/lxd/member/steps/end-change.sh
 * @covers src/procedures/recover
 */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { reachAndDiagnose } from '../../support/lab/diagnosis.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { allDaemonsReady, readNodeRows, isDaemonReady } from '../../tools/lab/state.ts';
import { cleanUpTest, readMemberPids, newDirectory } from '../../support/lab/cluster.ts';
import { type ConsoleResult, formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';

const SURVIVORS = ['m1', 'm2'];
const RECOVER = 'recover lab --strategy unblock-dead-row';

let lab: Lab;
let data: string;

beforeAll(async () => {
  lab = await startLab();
});

afterEach(cleanUpTest);

afterAll(async () => {
  await lab.down();
});

function runAs(as: string, ...commands: readonly string[]): Promise<ConsoleResult> {
  return runConsole({ config: lab.configPath, data, as, commands });
}

function refusalCodes(end: ConsoleResult): readonly string[] {
  return requireLastData(end, 'refusal').reasons.map(({ code }) => code);
}

test.each([
  { scenario: 'dead-row', count: 313, dead: 318 },
  { scenario: 'dead-row-waiting', count: 318, dead: 313 },
] as const)(
  "$scenario: break-glass changes the dead member's API extension count from $dead to $count, and the others come online",
  async (testCase) => {
    data = newDirectory();
    await reachAndDiagnose(lab, testCase.scenario);
    const pids = await readMemberPids(lab, SURVIVORS);

    expect(refusalCodes(await runAs('alice', 'recover lab'))).toContain('member-unreachable');
    const requested = await runConsole({ config: lab.configPath, data, as: 'alice', commands: [RECOVER] });
    const plan = requireLastData(requested, 'plan');
    expect(plan, formatConsoleResult(requested)).toMatchObject({ strategy: 'unblock-dead-row', recommended: false });
    expect(plan.steps.map(({ member }) => member)).not.toContain('m3');
    expect(refusalCodes(await runAs('bob', 'approve'))).toEqual(['not-allowed']);
    expect(refusalCodes(await runAs('carol', 'approve'))).toEqual(['break-glass-required']);

    const ended = await runAs(
      'carol',
      'approve --break-glass "the board of m3 is burnt"',
      'status lab',
      'timeline lab',
    );
    expect(requireLastData(ended, 'run'), formatConsoleResult(ended)).toMatchObject({
      run: plan.run,
      state: 'succeeded',
    });
    expect(ended.code).toBe(0);
    const { entries } = requireLastData(ended, 'timeline');
    expect(entries.map(({ text }) => text)).toContainEqual(expect.stringContaining('the board of m3 is burnt'));
    expect(entries.find(({ kind }) => kind === 'verified')?.text).toMatch(/\bm3\b.*\bremove\b/);

    expect(await readNodeRows(lab, 'm1')).toEqual(
      ['m1', 'm2', 'm3'].map((name) => ({ name, schema: 60, extensions: testCase.count })),
    );
    expect(await allDaemonsReady(lab, SURVIVORS)).toBe(true);
    expect(await readMemberPids(lab, SURVIVORS)).toEqual(pids);
    expect(await Promise.all(SURVIVORS.map((member) => lab.impact(member)))).toEqual([[], []]);
    expect(
      (await lab.sh('m1', 'lxc cluster remove --force --yes m3 || yes yes | lxc cluster remove --force m3')).code,
    ).toBe(0);
    expect((await readNodeRows(lab, 'm2')).map(({ name }) => name)).toEqual(SURVIVORS);
  },
);

test('marks the approved plan as stale if the dead member has come back', async () => {
  data = newDirectory();
  await lab.scenario('dead-row-waiting');
  const requested = await runConsole({ config: lab.configPath, data, as: 'alice', commands: [RECOVER] });
  expect(requireLastData(requested, 'plan')).toMatchObject({ strategy: 'unblock-dead-row' });
  await lab.powerOn('m3');
  const ended = await runAs('carol', 'approve --break-glass "it is dead"');
  expect(requireLastData(ended, 'run'), formatConsoleResult(ended)).toMatchObject({ state: 'stale' });
  expect(requireLastData(ended, 'run').steps.every(({ state }) => state === 'pending')).toBe(true);
  expect(refusalCodes(await runAs('alice', RECOVER))).toContain('member-not-dead');
  expect(await isDaemonReady(lab, 'm1')).toBe(false);
});
