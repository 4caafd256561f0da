/**
 * `members`, `instances`, `warnings`, `operations` and `logs` on real daemons. The daemons log at the debug level, and
 * the cluster has a join token and cloud-init data, which must appear nowhere.
 *
 * @covers src/*listing* src/lxd/member/commands/list-*.sh src/lxd/member/commands/read-log.sh
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { DATA_SCHEMA } from '../../../src/json/data.ts';
import { CLI } from '../../support/runner/build.ts';
import { asLogin } from '../../support/system/login.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { allDaemonsReady, isDaemonReady, journalContains, waitUntilSettled } from '../../tools/lab/state.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import type { Data, DataOf } from '../../support/lab/console.ts';

const MEMBERS = ['m1', 'm2', 'm3'];
const USER_DATA = 'cloud-init-canary-4f1d';
const SERVICE = 'snap.lxd.daemon.service';

let lab: Lab;
let secrets: readonly string[];

beforeAll(async () => {
  lab = await startLab();
  await lab.must('m1', `touch /lab/state/debug; systemctl reload ${SERVICE}`);
  await lab.waitUntil('m1 logs at the debug level', () => journalContains(lab, 'm1', 'level=debug'));
  await lab.waitUntil('all daemons are ready', () => allDaemonsReady(lab, MEMBERS));
  await waitUntilSettled(lab);
  for (const member of MEMBERS) await lab.must('m1', `lxc storage create local dir --target ${member}`);
  await lab.must('m1', 'lxc storage create local dir && lxc project create shop -c features.profiles=false');
  await lab.must('m1', `lxc init --empty cart -s local --project shop --target m2 -c user.user-data=${USER_DATA}`);
  const token = (await lab.must('m1', 'lxc cluster add m4 --quiet')).trim();
  secrets = [token, JSON.parse(Buffer.from(token, 'base64').toString()).secret, USER_DATA];
  // The secrets are within reach of the commands.
  expect(await lab.must('m2', 'lxc query /1.0/operations?recursion=1')).toContain(secrets[1]);
  for (const secret of secrets.slice(1)) expect(await journalContains(lab, 'm1', secret)).toBe(true);
});

afterEach(cleanUpTest);

afterAll(async () => {
  await lab.down();
});

function expectNoSecret(text: string): void {
  expect(secrets.filter((secret) => text.includes(secret))).toEqual([]);
}

function lockstep(args: readonly string[], input = '') {
  const env = { ...process.env, ...asLogin('alice'), LOCKSTEP_LOG_LEVEL: 'debug' };
  const result = spawnSync(process.execPath, [CLI, ...args], { env, input, encoding: 'utf8', maxBuffer: 2 ** 26 });
  expectNoSecret(result.stdout + result.stderr);
  return result;
}

function read<K extends Data['kind']>(config: string, kind: K, args = 'lab', code = 0): DataOf<K> {
  const { status, stdout } = lockstep([
    kind,
    ...args.split(' '),
    '--json',
    '--config',
    config,
    '--data',
    newDirectory(),
  ]);
  expect(status, stdout).toBe(code);
  const [{ health: _health, ...data }] = JSON.parse(stdout).results;
  return DATA_SCHEMA.parse(data) as DataOf<K>;
}

async function expectListings(config: string): Promise<void> {
  const { members } = read(config, 'members');
  expect(members.map(({ role, status }) => `${role} ${status}`).toSorted()).toEqual([
    'leader online',
    'voter online',
    'voter online',
  ]);
  const { instances } = read(config, 'instances', 'm2');
  expect(instances).toContainEqual(expect.objectContaining({ project: 'shop', name: 'cart', state: 'stopped' }));
  const running = instances.filter(({ state }) => state === 'running').map(({ name }) => name);
  expect(running).toEqual((await lab.instances('m2')).toSorted());
  const listed: { uuid: string; status: string }[] = JSON.parse(await lab.must('m1', 'lxc warning list -f json'));
  const expected = listed.filter(({ status }) => status === 'new').map(({ uuid }) => uuid);
  expect(expected).not.toEqual([]);
  expect(
    read(config, 'warnings')
      .warnings.map(({ id }) => id)
      .toSorted(),
  ).toEqual(expected.toSorted());
  expect(read(config, 'operations')).toMatchObject({ tokens: 1, truncated: false, unknownMembers: [] });
  const texts = read(config, 'logs', 'm1 --lines 5000').lines.map(({ text }) => text);
  expect(texts).toContain('=> Starting LXD');
  expect(texts.filter((text) => text.includes('level=debug'))).toEqual([]);
}

test.each(['shell', 'restricted', 'read-only'] as const)('lists the cluster with %s access', async (mode) => {
  await expectListings(await setUpAccess(lab, mode));
});

test('lists the cluster if the members have no curl', async () => {
  for (const member of MEMBERS) await lab.must(member, 'mv /usr/bin/curl /usr/bin/curl.off');
  try {
    await expectListings(lab.configPath);
  } finally {
    for (const member of MEMBERS) await lab.must(member, 'mv /usr/bin/curl.off /usr/bin/curl');
  }
});

test('the secrets do not leave the member', async () => {
  await setUpAccess(lab, 'read-only');
  const options = ['-F', 'none', '-i', lab.key, '-o', 'BatchMode=yes', '-o', `UserKnownHostsFile=${lab.knownHosts}`];
  for (const [call, expected] of [
    ['list-operations', '"class":"token"'],
    ['list-instances source=live', 'cart'],
    ['read-log lines=10000', 'Starting LXD'],
  ] as const) {
    const command = [...options, `lockstep-member@${lab.members[0]?.host}`, `lockstep-member ${call} nonce=n`];
    const { stdout, stderr } = spawnSync('ssh', command, { encoding: 'utf8' });
    expect(stdout).toContain(expected);
    expectNoSecret(stdout + stderr);
  }
});

test('lists an operation of another member and project', async () => {
  // The download waits for a server that accepts the connection and never answers.
  const listener = `import socket, time; s = socket.create_server(("127.0.0.1", 8099)); time.sleep(300)`;
  const pid = (await lab.must('m3', `python3 -c '${listener}' >/dev/null 2>&1 </dev/null & echo $!`)).trim();
  try {
    await lab.waitUntil(
      'the server listens',
      async () => (await lab.sh('m3', 'grep -q :1FA3 /proc/net/tcp')).code === 0,
    );
    const source = JSON.stringify({
      source: { type: 'image', mode: 'pull', protocol: 'simplestreams', server: 'http://127.0.0.1:8099', alias: 'any' },
    });
    const { id } = JSON.parse(await lab.must('m3', `lxc query -X POST -d '${source}' '/1.0/images?project=shop'`));
    expect(read(lab.configPath, 'operations').operations).toContainEqual(
      expect.objectContaining({ id, member: 'm3', class: 'task', status: 'running' }),
    );
  } finally {
    await lab.must('m3', `kill ${pid}`);
  }
});

test('a frozen daemon blocks no command', async () => {
  const { members } = read(lab.configPath, 'members');
  const frozen = members.find(({ name, role }) => name !== 'm1' && role !== 'leader')?.name ?? '';
  const pid = (await lab.must(frozen, 'cat /var/snap/lxd/common/lxd.pid')).trim();
  await lab.must(frozen, `kill -STOP ${pid}`);
  try {
    await lab.waitUntil(`${frozen} is offline`, async () =>
      (await lab.must('m1', 'lxc cluster list')).includes('OFFLINE'),
    );
    expect(read(lab.configPath, 'operations')).toMatchObject({ tokens: 1, unknownMembers: [frozen] });
    expect(read(lab.configPath, 'warnings').warnings[0]?.type).toBe('Offline cluster member');
    expect(read(lab.configPath, 'instances', frozen)).toMatchObject({ source: { kind: 'live' }, unknownMembers: [] });
    expect(read(lab.configPath, 'logs', frozen).lines).not.toEqual([]);
  } finally {
    await lab.must(frozen, `kill -CONT ${pid}`);
  }
  await waitUntilSettled(lab);
});

test('with LXD stopped everywhere, the commands answer, start nothing and store no secret', async () => {
  const config = await setUpAccess(lab, 'read-only');
  await Promise.all(MEMBERS.map((member) => lab.must(member, `systemctl stop ${SERVICE}`)));
  expect(read(config, 'members').members.map(({ daemon }) => daemon)).toEqual(['stopped', 'stopped', 'stopped']);
  expect(read(config, 'instances', 'lab --project shop')).toMatchObject({
    source: { kind: 'disk' },
    instances: [{ name: 'cart', member: 'm2', state: 'stopped' }],
  });
  const { source, warnings } = read(config, 'warnings');
  expect(source?.kind).toBe('disk');
  expect(warnings[0]).toMatchObject({ type: expect.not.stringMatching(/^Type/), lastSeenAt: expect.any(String) });
  expect(read(config, 'operations', 'lab', 1).error?.code).toBe('no-source');

  const data = newDirectory();
  const commands = ['incident open lab LXD is down', 'logs m1', 'instances', 'explain', 'timeline lab --format json'];
  const { stdout } = lockstep(['console', '--config', config, '--data', data], `${commands.join('\n')}\n`);
  expect(stdout).toContain('=> LXD exited cleanly');
  for (const entry of readdirSync(data, { recursive: true, withFileTypes: true })) {
    if (entry.isFile()) expectNoSecret(readFileSync(join(entry.parentPath, entry.name), 'latin1'));
  }
  for (const member of MEMBERS)
    expect((await lab.sh(member, `systemctl is-active ${SERVICE}`)).stdout).not.toMatch(/^activ/);
});

test('a member that waits for the others is not asked, and its log is read', async () => {
  await lab.must('m1', `systemctl start ${SERVICE}`);
  const { lines } = read(lab.configPath, 'logs', 'm1 --since 10m');
  expect(lines.map(({ text }) => text)).toContain('=> Starting LXD');
  expect(read(lab.configPath, 'instances', 'lab --name cart')).toMatchObject({
    source: { kind: 'disk' },
    instances: [{}],
  });
  expect(read(lab.configPath, 'operations', 'lab', 1).error?.code).toBe('no-source');
  expect(await isDaemonReady(lab, 'm1')).toBe(false);
});
