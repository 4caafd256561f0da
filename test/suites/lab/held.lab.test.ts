/**
 * Checks on real hosts with real sudo that another installation's lock file blocks a recovery until the lock expires.
 *
 * @covers src/engine/lease src/lxd/lock.ts src/lxd/member/commands/*-lock.sh src/lxd/member/lib/lock-file.sh
 */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import { formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';
import { expectClusterRecovered } from '../../support/lab/assertions.ts';

const LOCK_FILE = '/var/snap/lxd/common/lockstep/marker';
const MEMBERS = ['m1', 'm2', 'm3'];

let lab: Lab;

beforeAll(async () => {
  lab = await startLab();
});

afterEach(cleanUpTest);

afterAll(async () => {
  await lab.down();
});

async function writeLockFiles(seconds: number): Promise<void> {
  const line = `"lockstep-marker 1 elsewhere-1 r999999 $(($(date +%s) + ${seconds})) 1000 slack:U01CAROL"`;
  for (const member of MEMBERS) {
    await lab.sh(member, `umask 077; mkdir -p /var/snap/lxd/common/lockstep; echo ${line} >${LOCK_FILE}`);
  }
}

test('refuses a locked cluster and names the owner, then takes over once the lock has expired', async () => {
  await lab.scenario('downgraded-all');
  const data = newDirectory();
  const runAs = (as: string, ...commands: readonly string[]): ReturnType<typeof runConsole> =>
    runConsole({ config: lab.configPath, data, as, commands });
  await writeLockFiles(3600);
  const refused = await runAs('alice', 'recover lab');
  expect(requireLastData(refused, 'refusal').reasons[0]).toMatchObject({
    code: 'held-elsewhere',
    text: expect.stringMatching(/elsewhere-1.*r999999/),
  });
  await writeLockFiles(-1);
  await runConsole({ config: lab.configPath, data, as: 'alice', commands: ['recover lab'] });
  const ended = await runAs('bob', 'approve');
  expect(requireLastData(ended, 'run'), formatConsoleResult(ended)).toMatchObject({ state: 'succeeded' });
  await expectClusterRecovered(lab, 313);
  for (const member of MEMBERS) {
    const { stdout } = await lab.sh(member, `ls -A /var/snap/lxd/common/lockstep`);
    expect(stdout).not.toContain('marker');
  }
});
