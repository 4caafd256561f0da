/**
 * What Lockstep's key can and cannot do on members that `lockstep member-setup` has set up, with real sshd and sudo.
 *
 * @covers src/cli/member-setup src/lxd/member/core
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { fetchRustTools, type Lab, startLab } from '../../tools/lab/lab.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { cleanUpTest } from '../../support/lab/cluster.ts';
import { createWorkstation, requireSudoPassword } from '../../support/lab/workstation.ts';

describe.each(['GNU coreutils and sudo', 'uutils and sudo-rs'])('with %s', (tools) => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await startLab({ members: 1, ...(tools.startsWith('GNU') ? {} : { tools: await fetchRustTools() }) });
  });

  afterEach(cleanUpTest);

  afterAll(async () => {
    await lab.down();
  });

  function send(command: string) {
    const options = ['-F', 'none', '-i', lab.key, '-o', 'BatchMode=yes', '-o', `UserKnownHostsFile=${lab.knownHosts}`];
    return spawnSync('ssh', [...options, `lockstep-member@${lab.members[0]?.host}`, command], { encoding: 'utf8' });
  }

  test.each(['read-only', 'restricted'] as const)('a %s key can only make valid calls of the program', async (mode) => {
    await lab.reset();
    await setUpAccess(lab, mode);
    expect(send('lockstep-member version')).toMatchObject({ status: 0, stderr: '' });
    expect(send('id')).toMatchObject({ status: 64, stdout: '' });
    expect(send('lockstep-member version; id')).toMatchObject({ status: 64, stdout: '' });
    expect(send('lockstep-member no-such-step').stdout).toContain('reason=unknown-command');
    expect(send('lockstep-member version timeout=soon').stdout).toContain('reason=bad-argument');
  });

  test("the journal names a step that the member's policy refuses", async () => {
    await setUpAccess(lab, 'restricted', { groups: ['snap'] });
    expect(send('lockstep-member await-patch-consumed wait=1').stdout).toContain('reason=not-allowed group=database');
    expect(await lab.must('m1', 'journalctl -t lockstep-member')).toContain('denied: await-patch-consumed');
  });

  test('init sets up a member whose sudo needs a password', async () => {
    await lab.reset();
    const workstation = await createWorkstation(lab);
    workstation.trustMembers();
    await requireSudoPassword(lab, 'm1', 'right');
    const answers = ['wrong', 'right'].map((password) => [/sudo password/, password] as const);
    const { code, output } = await workstation.runInTerminal('lockstep init admin@m1 --yes', answers);
    expect(code, output).toBe(0);
  });

  test("the setup changes only the member's own files, and a reset undoes it", async () => {
    await setUpAccess(lab, 'read-only');
    expect(['/usr/local/bin/lockstep-member', '/var/lib/lockstep-member'].filter(existsSync)).toEqual([]);
    await lab.reset();
    expect(send('lockstep-member version').status).toBe(255);
    expect(await lab.must('m1', 'cat /etc/passwd; ls /etc/sudoers.d /usr/local/bin')).not.toContain('lockstep');
  });
});
