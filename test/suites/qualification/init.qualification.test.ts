/**
 * `lockstep init` where the login is not simple or a member fails. `setup-guide.qualification.test.ts` has the normal path.
 *
 * @covers src/cli/init src/cli/member-setup
 */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { requirePage } from '../docs/pages.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { cleanUpTest } from '../../support/lab/cluster.ts';
import {
  createWorkstation,
  DOCTOR,
  listSetUpMembers,
  requireSudoPassword,
  type Workstation,
} from '../../support/lab/workstation.ts';
import { waitUntilSettled } from '../../tools/lab/state.ts';

const MEMBERS = ['m1', 'm2', 'm3'];
const INIT = 'lockstep init admin@m1 --yes';
const NO_TEAM = [
  [/Channel/, ''],
  [/Person 1/, ''],
] as const;
const DEFAULTS = [...NO_TEAM, [/Access \(/, '']] as const;
let lab: Lab;
let workstation: Workstation;

beforeAll(async () => {
  lab = await startLab();
});

beforeEach(async () => {
  await lab.reset();
  workstation = await createWorkstation(lab);
});

afterEach(cleanUpTest);

afterAll(async () => {
  await lab.down();
});

async function expectExit(code: number, running: ReturnType<Workstation['run']>): Promise<string> {
  const result = await running;
  expect(result.code, result.output).toBe(code);
  return result.output;
}

async function expectNoChange(): Promise<void> {
  expect(workstation.listFiles()).toEqual([]);
  expect(await listSetUpMembers(lab)).toEqual([]);
  // No connection of the administrator is left open.
  await lab.waitUntil('the sessions end', async () => (await lab.sh('m1', 'pgrep -u admin')).code === 1);
}

const getAddress = (member: string): string => lab.members.find(({ name }) => name === member)?.host ?? '';
const writeSshFile = (name: string, text: string): void => writeFileSync(join(workstation.sshDirectory, name), text);

/** Puts the lines at the top of the member's sshd_config, where they take precedence. */
async function configureSshd(member: string, lines: string): Promise<void> {
  const script = 'cat - /lab/sshd_config > /lab/new && mv /lab/new /lab/sshd_config && labctl sshd-restart';
  await lab.exec(member, ['sh', '-c', script], `${lines}\n`);
  await lab.waitUntil('sshd listens', async () => (await lab.must(member, 'ss -Hltn sport = :22')) !== '');
}

test('a dry run, a refusal and --yes with an unknown host key all change nothing', async () => {
  expect(await expectExit(1, workstation.run(INIT))).toContain('--accept-new-host-keys');
  await expectExit(1, workstation.runInTerminal(INIT, [[/Trust 1 new host key\?/, 'no']]));
  const plan = await expectExit(0, workstation.run('lockstep init admin@m1 --dry-run --accept-new-host-keys'));
  expect(plan).toContain(`{name: m3, host: ${getAddress('m3')}}`);
  expect(readdirSync(workstation.sshDirectory)).toEqual(['id_ed25519']);
  workstation.trustMembers();
  const declined = [...DEFAULTS, [/members now\?/, 'no'], [/only the files/, 'no']] as const;
  await expectExit(1, workstation.runInTerminal('lockstep init admin@m1', declined));
  await expectNoChange();
});

test('can write only the files, and prints the command that completes the setup', async () => {
  workstation.trustMembers();
  const answers = [...NO_TEAM, [/members now\?/, 'no'], [/only the files/, 'yes']] as const;
  const output = await expectExit(0, workstation.runInTerminal('lockstep init admin@m1 --allow snap', answers));
  expect(await listSetUpMembers(lab)).toEqual([]);
  const command = /lockstep member-setup .*/.exec(output)?.[0] ?? '';
  expect(await expectExit(0, workstation.run(command.replace('ADMIN@HOST', 'admin@m2')))).toContain(
    'restricted (snap)',
  );
});

test('sets up the others if a member is down or has a changed key, and completes the setup later', async () => {
  workstation.trustMembers();
  await lab.partition('m2');
  await lab.changeHostKey('m3');
  const output = await expectExit(1, workstation.run(`${INIT} --accept-new-host-keys`));
  expect(output).toContain("ssh-keygen -R 'm3'");
  expect(await listSetUpMembers(lab)).toEqual(['m1']);
  const config = workstation.read('clusters.yaml');
  expect(config.match(/name: m\d/g)).toHaveLength(3);

  await lab.heal('m2');
  await workstation.run("ssh-keygen -R 'm3'");
  await expectExit(0, workstation.run(`${INIT} --accept-new-host-keys`));
  expect(await listSetUpMembers(lab)).toEqual(MEMBERS);
  expect(workstation.read('clusters.yaml')).toBe(config);
});

test('a new member is a warning, and its steps lead to a healthy cluster', async () => {
  workstation.trustMembers();
  await lab.partition('m3');
  await expectExit(1, workstation.run(`${INIT} --allow database`));
  await lab.heal('m3');
  await waitUntilSettled(lab);
  await workstation.run("sed -i '/name: m3/d' clusters.yaml");

  const card = await expectExit(1, workstation.run('lockstep status'));
  const [init] = /lockstep init --name \S+/.exec(card) ?? [card];
  await expectExit(0, workstation.run(`${init} --login admin --yes --accept-new-host-keys`));
  expect(await listSetUpMembers(lab), card).toEqual(MEMBERS);
  expect(await lab.must('m3', "sed -n 's/^allow //p' /etc/lockstep/member.conf | xargs")).toBe('database');
  await expectExit(0, workstation.run('lockstep status'));
});

test('refuses to add a configured cluster under a second name, even at other addresses', async () => {
  workstation.trustMembers();
  await expectExit(0, workstation.run(INIT));
  const config = workstation.read('clusters.yaml');
  const again = `lockstep init admin@${getAddress('m2')} --name other --yes --accept-new-host-keys`;
  expect(await expectExit(1, workstation.run(again))).toContain('under the name lxd');
  expect(workstation.read('clusters.yaml')).toBe(config);
});

test('changes the access and updates the program of the others while the first member is down', async () => {
  workstation.trustMembers();
  workstation.logInAsAdmin();
  await expectExit(0, workstation.run(INIT));
  await lab.must('m3', "echo '# another version' >> /usr/local/bin/lockstep-member");
  await lab.partition('m1');
  const output = await expectExit(1, workstation.run('lockstep update-program'));
  expect(output).toMatch(/m1: skipped.*m3: updated.*2 of 3 members/s);
  await expectExit(1, workstation.run('lockstep init --add-groups disaster --yes'));
  expect(await lab.must('m2', "sed -n 's/^allow //p' /etc/lockstep/member.conf | xargs")).toBe('disaster');
  expect(workstation.read('clusters.yaml')).toContain('access: restricted');
});

test('finds a member whose alias is wrong, and does not set up a host of another cluster', async () => {
  workstation.trustMembers();
  writeSshFile('config', 'Host m2\n  HostName m1\n');
  const certificate = '/var/snap/lxd/common/lxd/cluster.crt';
  await lab.must('m3', `cp /var/snap/lxd/common/lxd/server.crt ${certificate}`);
  await expectExit(1, workstation.run(`${INIT} --accept-new-host-keys`));
  expect(await listSetUpMembers(lab)).toEqual(['m1', 'm2']);
  for (const member of ['m2', 'm3'])
    expect(workstation.read('clusters.yaml')).toContain(`{name: ${member}, host: ${getAddress(member)}}`);
});

test("asks for the sudo password once, and a second administrator's setup keeps the first one working", async () => {
  workstation.trustMembers();
  await expectExit(0, workstation.run(`${INIT} --allow database --config first/clusters.yaml`));
  const password = "it's $(touch /tmp/executed) secret";
  for (const member of ['m1', 'm3']) await requireSudoPassword(lab, member, password);
  expect(await expectExit(1, workstation.run(INIT))).toContain('terminal');
  const answers = [
    [/sudo password/, 'wrong'],
    [/sudo password/, password],
  ] as const;
  const output = await expectExit(0, workstation.runInTerminal(INIT, answers));
  expect(output.match(/sudo password/g)).toHaveLength(2);
  expect(output).not.toContain('secret');
  expect(output).toContain('access: read-only');
  expect(await lab.must('m3', 'ls /tmp; cat /lab/state/sudo.log')).not.toContain('executed');
  expect(await lab.must('m3', 'cat /etc/lockstep/member.conf')).toContain('allow database');
  await expectExit(0, workstation.run(`${DOCTOR} --config first/clusters.yaml`));
});

test("gives the key to the service's user if root writes into the service's directory", async () => {
  workstation.trustMembers();
  await workstation.run('echo lockstep:x:990:991::/:/bin/false >> ~/etc/passwd; install -d -m 0750 -g 991 service');
  await expectExit(0, workstation.run(`LOCKSTEP_CONFIG=service/clusters.yaml ${INIT}`));
  expect((await workstation.run('stat -c "%u %a" service/lxd.key')).output).toBe('990 600\n');
});

test("applies an alias's user, key and port to the other members", async () => {
  for (const member of MEMBERS) await configureSshd(member, `ListenAddress ${getAddress(member)}:2222`);
  await workstation.run('mv ~/.ssh/id_ed25519 ~/.ssh/work; : > ~/etc/hosts');
  writeSshFile(
    'config',
    `Host lxd1\n  HostName ${getAddress('m1')}\n  Port 2222\n  User admin\n  IdentityFile ~/.ssh/work\n`,
  );
  await expectExit(0, workstation.run('lockstep init lxd1 --yes --accept-new-host-keys'));
  const config = workstation.read('clusters.yaml');
  for (const member of MEMBERS) expect(config).toContain(`{name: ${member}, host: ${getAddress(member)}, port: 2222}`);
  expect(config).not.toContain('openssh');
});

test.each([
  ['--jump', '', 'admin@m1 --jump admin@m3'],
  [
    'a ProxyJump chain',
    'Host lxd1\n  HostName m1\n  ProxyJump ops@m3,inner\nHost inner\n  HostName m2\n  User ops\n',
    'admin@lxd1',
  ],
])('reaches members that only accept connections through %s', async (_, sshConfig, args) => {
  // The members cannot resolve each other's names, and Lockstep's user may not log in from the workstation.
  const hosts = lab.members.map(({ name, host }) => `${host} ${name}`).join('\n');
  for (const member of MEMBERS) await lab.must(member, `echo '${hosts}' > /etc/hosts`);
  writeSshFile('config', sshConfig);
  const from = lab.members.map(({ host }) => host).join(',');
  await expectExit(0, workstation.run(`lockstep init ${args} --from ${from} --yes --accept-new-host-keys`));
  expect(workstation.read('clusters.yaml')).toContain('client: openssh');
  await expectExit(0, workstation.run(`lockstep init ${args} --yes`));
  await expectExit(0, workstation.run('lockstep update-program --login admin'));
  expect(await expectExit(2, workstation.run('lockstep service-setup'))).toContain('Jump hosts');
});

test('a service without an agent or aliases passes a jump host as docs/deployment.md describes', async () => {
  await expectExit(
    0,
    workstation.run(`lockstep init admin@${getAddress('m1')} --jump admin@m3 --yes --accept-new-host-keys`),
  );
  const options = /`(restrict,port-forwarding[^`]*)`/.exec(requirePage('deployment.md').text)?.[1];
  const addUser =
    "useradd --home-dir /tmp/jump --password '*' jump && mkdir -p /tmp/jump/.ssh && cat > /tmp/jump/.ssh/authorized_keys";
  await lab.exec('m3', ['sh', '-c', addUser], `${options} ${workstation.read('lxd.key.pub')}`);
  await expectExit(0, workstation.run(`rm -r ~/.ssh; sed -i 's/config: .*/jump: jump@m3/' clusters.yaml; ${DOCTOR}`));
});

test('Ctrl-C at a prompt closes the connections and changes nothing', async () => {
  workstation.trustMembers();
  await expectExit(
    130,
    workstation.runInTerminal('lockstep init admin@m1', [...DEFAULTS, [/members now\?/, '\u0003']]),
  );
  await expectNoChange();
});

test('selects the OpenSSH client for host certificates and for post-quantum key exchange', async () => {
  await lab.must(
    'm1',
    "ssh-keygen -q -t ed25519 -N '' -f /lab/state/ca && ssh-keygen -q -s /lab/state/ca -h -I m1 -n m1 /lab/state/hostkey.pub",
  );
  await configureSshd('m1', 'HostCertificate /lab/state/hostkey-cert.pub');
  workstation.trustMembers();
  const plain = readFileSync(join(workstation.sshDirectory, 'known_hosts'), 'utf8');
  writeSshFile(
    'known_hosts',
    `@cert-authority m? ${await lab.must('m1', 'cat /lab/state/ca.pub')}\n${plain.replace(/^m1 .*\n/m, '')}`,
  );
  await expectExit(0, workstation.run(INIT));
  expect(workstation.read('clusters.yaml')).toContain('client: openssh');
  expect(workstation.read('lxd.known_hosts')).toMatch(/^@cert-authority m1 /m);

  workstation.trustMembers();
  for (const name of workstation.listFiles()) rmSync(join(workstation.directory, name));
  expect(await expectExit(0, workstation.run('lockstep init admin@m1 --dry-run'))).not.toContain('client: openssh');
  await configureSshd('m2', 'KexAlgorithms sntrup761x25519-sha512@openssh.com');
  await expectExit(0, workstation.run(INIT));
  expect(workstation.read('clusters.yaml')).toContain('client: openssh');
});
