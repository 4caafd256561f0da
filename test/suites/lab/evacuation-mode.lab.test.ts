/**
 * Evacuations that keep local disks where they are, on real members: the snap's LXD 5.0.2 has no mode `stop`, and Incus
 * has one. The instances are read on the members.
 *
 * @covers src/lxd/member/lib/evacuation-mode.sh src/procedures/shared/evacuation-choice.ts
 */
import { readFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectSucceeded } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, writeConfig } from '../../support/lab/cluster.ts';
import { holdConsole, requireLastData, runConsole } from '../../support/lab/console.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';

const DESCRIPTION = String.raw`the "shop" <db> \ größe`;

describe.each(['signed', 'incus'] as const)('%s', (packaging) => {
  const pkg = LAB_PACKAGINGS[packaging];
  let lab: Lab;
  let options: { config: string; data: string; as: string };

  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab({ kind: 'real', packaging });
  });
  beforeEach(async () => {
    await lab.reset();
    const yaml = await readFile(await setUpAccess(lab, 'restricted'), 'utf8');
    options = { config: await writeConfig(`${yaml}    reboot: {settleTime: 0s}\n`), data: newDirectory(), as: 'alice' };
  });
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());

  const type = (...commands: readonly string[]) => runConsole({ ...options, commands });
  const client = (words: string) => lab.must('m1', `${pkg.client} ${words} </dev/null`);

  /** A disk that was copied has another inode, even if it is back. */
  async function readInstance(name: string) {
    const { description, config, location, status } = JSON.parse(await client(`query /1.0/instances/${name}`));
    const settings = Object.entries(config).filter(([key]) => !key.startsWith('volatile.'));
    const inode = await lab.must('m2', `stat -c %i ${pkg.dataDir}/containers/${name}/`);
    return { description, settings, location, status, inode };
  }

  test('a reboot copies no disk and changes no instance, although Lockstep is killed during the evacuation', async () => {
    await client('copy c2 idle --target m2');
    // The mode `stop` would override this one, so Incus needs the temporary settings too.
    await client(`config set idle cluster.evacuate=${pkg.hasSnapd ? 'auto' : 'force-stop'}`);
    const patch = { description: DESCRIPTION, config: { 'cluster.evacuate': 'migrate' } };
    await client(`query -X PATCH -d '${JSON.stringify(patch)}' /1.0/instances/c2`);
    const readBoth = () => Promise.all(['c2', 'idle'].map(readInstance));
    const before = await readBoth();
    expect(before).toMatchObject([{ description: DESCRIPTION, status: 'Running' }, { status: 'Stopped' }]);

    const commands = ['reboot lab m2', '/as bob', 'approve --confirm-stop 1'];
    const held = await holdConsole({ ...options, commands }, { failpoint: 'after-exec', step: 'evacuate' });
    await held.kill();
    expectSucceeded(await type());

    expect(await readBoth()).toEqual(before);
    expect(await lab.must('m2', 'journalctl -q -o cat -u systemd-user-sessions.service | grep -c ^Finished')).toBe('2');
  });

  test('evacuate asks, and its first answer stops the instance in place until the restore', async () => {
    const before = await readInstance('c2');
    const { reasons, next } = requireLastData(await type('evacuate lab m2'), 'refusal');
    expect(reasons).toMatchObject([{ code: 'choice-required' }]);
    const [stop] = next.split(' or ');
    expectSucceeded(await type(stop, '/as bob', 'approve --confirm-stop 1'));
    expect(await readInstance('c2')).toEqual({ ...before, status: 'Stopped' });
    expectSucceeded(await type('restore lab m2', '/as bob', 'approve'));
    expect(await readInstance('c2')).toEqual(before);
  });
});
