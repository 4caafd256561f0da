/**
 * Runs the commands of the setup and member access pages verbatim, on real sshd, sudo and LXD. A block is named by its `for=` mark.
 *
 * @covers src/cli/init src/cli/member-setup
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { requirePage } from '../docs/pages.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { cleanUpTest, listLockstepFiles, readImpact } from '../../support/lab/cluster.ts';
import { createWorkstation, DOCTOR, listSetUpMembers, type Workstation } from '../../support/lab/workstation.ts';

const MEMBERS = ['m1', 'm2', 'm3'];
const SET_UP = [/now\? \(yes/, 'yes'] as const;
const LOGIN = [/Your SSH login/, 'admin'] as const;
const DEFAULTS = [[/Channel/, ''], [/Person 1/, ''], [/Access \(/, ''], SET_UP] as const;
let lab: Lab;

beforeAll(async () => {
  lab = await startLab();
});

afterEach(cleanUpTest);

afterAll(async () => {
  await lab.down();
});

function requireBlock(name: string): string {
  const block = ['setup.md', 'members.md']
    .flatMap((page) => requirePage(page).blocks)
    .find(({ marks }) => marks.includes(`for=${name}`));
  if (block === undefined) throw new Error(`the docs have no block for=${name}`);
  return block.text.trim();
}

async function succeed(running: ReturnType<Workstation['run']>): Promise<string> {
  const { code, output } = await running;
  expect(code, output).toBe(0);
  return output;
}

function editConfig(workstation: Workstation, edit: (text: string) => string): void {
  writeFileSync(join(workstation.directory, 'clusters.yaml'), edit(workstation.read('clusters.yaml')));
}

const readPolicy = (member: string): Promise<string> =>
  lab.must(member, "sed -n 's/^allow //p' /etc/lockstep/member.conf | xargs");

test('one command leads from an empty directory to the status, and the other sections follow from there', async () => {
  await lab.scenario('healthy');
  const workstation = await createWorkstation(lab);
  const trust = [/Trust \d new host keys?\?/, 'yes'] as const;
  const output = await succeed(workstation.runInTerminal(requireBlock('init'), [trust, trust, ...DEFAULTS]));
  for (const member of MEMBERS)
    expect(output).toContain((await lab.must(member, 'ssh-keygen -lf /lab/state/hostkey.pub')).split(' ')[1]);
  expect(output).toMatch(/prod.*healthy/);
  expect(output).not.toMatch(/warning/i);
  expect(workstation.listFiles()).toEqual(['clusters.yaml', 'prod.key', 'prod.key.pub', 'prod.known_hosts']);
  expect(workstation.read('clusters.yaml')).not.toContain('openssh');
  expect(await readPolicy('m2')).toBe('');
  expect(await listLockstepFiles(lab)).toEqual([]);
  expect(await readImpact(lab)).toEqual([]);

  const files = workstation.listFiles().map((name) => workstation.read(name));
  const listInstalled = (): Promise<readonly string[]> =>
    Promise.all(MEMBERS.map((member) => lab.must(member, "stat -c '%i %y' /usr/local/bin/lockstep-member")));
  const installed = await listInstalled();
  await succeed(workstation.runInTerminal(requireBlock('init'), DEFAULTS));
  expect(await listInstalled()).toEqual(installed);
  expect(workstation.listFiles().map((name) => workstation.read(name))).toEqual(files);

  editConfig(workstation, (text) => text.replace('access: read-only', 'access: read-only   # for now'));
  const changed = await succeed(workstation.runInTerminal(requireBlock('change'), [LOGIN, [/Channel/, ''], SET_UP]));
  expect(changed).toMatch(/equals root.*- +access: read-only.*\+ +access: restricted.*Apply this now/s);
  expect(workstation.read('clusters.yaml')).toContain('access: restricted   # for now');
  await succeed(workstation.run(DOCTOR));

  workstation.trustMembers();
  await lab.must('m1', "sed -i 's/^VERSION=.*/VERSION=0.0.1/' /usr/local/bin/lockstep-member");
  expect(await succeed(workstation.run(requireBlock('update')))).toMatch(/^changed\n$/m);
  expect(await succeed(workstation.run(requireBlock('update')))).toMatch(/^unchanged\n$/m);
  await lab.must('m2', "sed -i 's/^VERSION=.*/VERSION=0.0.1/' /usr/local/bin/lockstep-member");
  expect(await succeed(workstation.runInTerminal(requireBlock('program'), [LOGIN]))).toMatch(
    /m2: updated.*all 3 members/s,
  );
  expect(await lab.must('m2', 'grep ^VERSION= /usr/local/bin/lockstep-member')).not.toContain('0.0.1');
  expect(await readPolicy('m1')).toBe('service instances database snap packages reboot');
  await succeed(workstation.runInTerminal(requireBlock('groups'), [LOGIN, [/Channel/, ''], SET_UP]));
  expect(await readPolicy('m1')).toBe('service instances database snap packages reboot disaster');

  await succeed(workstation.run('cp prod.key old.key'));
  await succeed(workstation.run(requireBlock('rotate')));
  await succeed(workstation.run('lockstep status'));
  const withOldKey = await workstation.run('ssh -i old.key lockstep-member@m2 lockstep-member version');
  expect(withOldKey.output).toContain('Permission denied');

  await succeed(workstation.run(requireBlock('remove')));
  expect(await listSetUpMembers(lab)).toEqual(['m2', 'm3']);
  expect(await lab.must('m1', 'ls /etc /etc/sudoers.d /usr/local/bin /var/lib')).not.toContain('lockstep');
  expect(await succeed(workstation.run(requireBlock('remove')))).toMatch(/^unchanged\n$/m);

  // Ansible and cloud-init execute the file, and cloud-init gives it no terminal and almost no environment.
  await succeed(workstation.run(requireBlock('save')));
  const execute = 'cat > /tmp/user-data && chmod +x /tmp/user-data && env -i /tmp/user-data </dev/null';
  expect((await lab.exec('m1', ['sh', '-c', execute], workstation.read('lockstep-member.sh'))).stdout).toMatch(
    /\nchanged\n$/,
  );
  await succeed(workstation.run(DOCTOR));
});

test('init finds the members while LXD is down, and a read-only key is enough for the diagnosis', async () => {
  await lab.scenario('downgraded-all');
  const workstation = await createWorkstation(lab);
  workstation.trustMembers();
  await succeed(workstation.runInTerminal(requireBlock('init'), DEFAULTS));
  expect(await listSetUpMembers(lab)).toEqual(MEMBERS);
  const status = await workstation.run('lockstep status prod --json');
  expect(status.code).toBe(2);
  expect(JSON.parse(status.output).results).toMatchObject([
    { findings: [{ kind: 'stale-counter', members: MEMBERS }] },
  ]);
  expect(await listLockstepFiles(lab)).toEqual([]);
});

test('a cluster with shell access migrates to restricted access', async () => {
  await lab.scenario('healthy');
  const workstation = await createWorkstation(lab);
  workstation.trustMembers();
  const rule = readFileSync(new URL('../../../deploy/sudoers', import.meta.url), 'utf8');
  for (const member of MEMBERS) {
    await lab.exec(member, ['sh', '-c', 'cat > /etc/sudoers.d/lockstep; rm /etc/sudoers.d/ops'], rule);
    await lab.must(
      member,
      'mkdir -p /home/old && cp -a /home/ops/.ssh /home/old && chown ops /home/old && usermod --home /home/old ops',
    );
  }
  writeFileSync(
    join(workstation.directory, 'clusters.yaml'),
    lab.clustersYaml.replace(/host: [\d.]+\.(\d+)/g, 'host: m$1').replace(lab.knownHosts, '~/.ssh/known_hosts'),
  );
  const output = await succeed(workstation.runInTerminal(requireBlock('migrate'), [[/Channel/, ''], SET_UP]));
  expect(output).toMatch(/\+ +user: lockstep-member.*OK: lab: healthy/s);
  for (const member of MEMBERS) await lab.must(member, `set -e\n${requireBlock('retire')}`);
  await succeed(workstation.run(`${DOCTOR} && lockstep status`));
});
