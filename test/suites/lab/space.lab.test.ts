/**
 * A storage pool on a small file system of its own fills up and is cleared, while a console monitors real members.
 *
 * @covers src/domain/diagnosis/rules/storage.ts src/domain/diagnosis/rules/disks.ts src/domain/diagnosis/shared/pool*
 * @covers src/domain/diagnosis/shared/disk-space.ts src/domain/diagnosis/shared/zfs-module.ts
 * @covers src/lxd/member/probe/pools.sh src/probe/pool-readings.ts
 */
import { spawn } from 'node:child_process';
import { appendFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { setUpAccess } from '../../support/lab/access.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { CLI } from '../../support/runner/build.ts';
import { asLogin } from '../../support/system/login.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { Session } from '../qualification/commands/session.ts';

const MEMBERS = ['m1', 'm2', 'm3'];
const SOURCE = '/mnt/small';

describe.each(['snap', 'incus'] as const)('%s', (packaging) => {
  let lab: Lab;

  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => void (lab = await startLab({ kind: 'real', packaging })));
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());

  async function createPool(): Promise<void> {
    const session = new Session(lab, LAB_PACKAGINGS[packaging]);
    for (const member of MEMBERS) {
      await lab.must(member, `mkdir -p ${SOURCE} && mount -t tmpfs -o size=200m small ${SOURCE}`);
      await session.client(`storage create small dir source=${SOURCE} --target ${member}`, 'm1');
    }
    await session.client('storage create small dir', 'm1');
    await session.client('init busybox tenant --storage small --target m2', 'm2');
  }

  const leaveFree = (mebibytes: number) =>
    lab.must(
      'm2',
      `rm -f ${SOURCE}/filler; fallocate -l $(($(df --output=avail -m ${SOURCE} | tail -1) - ${mebibytes}))M ${SOURCE}/filler`,
    );

  /** Returns a function that types a line, and resolves to the data of its answer. */
  function openConsole(config: string) {
    const args = [CLI, 'console', '--json', '--config', config, '--data', newDirectory()];
    const child = spawn(process.execPath, args, {
      stdio: ['pipe', 'pipe', 'inherit'],
      env: { ...process.env, ...asLogin('alice') },
    });
    onTestFinished(() => void child.stdin.end());
    const answers = [];
    createInterface({ input: child.stdout }).on('line', (line) => answers.push(JSON.parse(line).data));
    return async (line: string, kind: string) => {
      const from = answers.length;
      const find = () => answers.slice(from).find((data) => data?.kind === kind);
      child.stdin.write(`${line}\n`);
      await lab.waitUntil(`${line} is answered`, async () => find() !== undefined);
      return find();
    };
  }

  test('a warning, an incident that names the instance, and the all-clear', { timeout: 600_000 }, async () => {
    await createPool();
    await leaveFree(15);
    const config = await setUpAccess(lab, 'restricted');
    await appendFile(config, '    watch: {every: 10s}\n');
    const ask = openConsole(config);
    const listFindings = async () =>
      (await ask('status lab', 'status')).findings.filter(({ severity }) => severity !== 'info');
    const listIncidents = async () => (await ask('incident list', 'incidents')).incidents;
    await ask('watch on lab', 'watch');
    expect(await listFindings()).toMatchObject([{ kind: 'space-low', severity: 'warning', members: ['m2'] }]);
    expect(await listIncidents()).toEqual([]);

    await leaveFree(1);
    await lab.waitUntil('the pool is full', async () => (await listFindings())[0]?.severity === 'critical');
    await lab.waitUntil('an incident is open', async () => (await listIncidents()).length > 0);
    expect(await listIncidents()).toMatchObject([
      { severity: 'major', title: expect.stringMatching(/small is full on m2/) },
    ]);

    await lab.must('m2', `rm ${SOURCE}/filler`);
    await lab.waitUntil('the incident is resolved', async () => (await listIncidents())[0].state === 'resolved');
    expect(await listFindings()).toEqual([]);
  });
});
