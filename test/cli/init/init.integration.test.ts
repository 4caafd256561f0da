/** The parts of `lockstep init` that need no member. The lab tests it from start to end. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { openAdminSsh } from '../../../src/cli/init/admin-ssh.ts';
import { appendLines, createFile } from '../../../src/cli/init/local-files.ts';
import { listHostNames, listMembers } from '../../../src/cli/init/member-list.ts';
import { parseInitOptions } from '../../../src/cli/init/options.ts';
import { listCandidateRoutes, type MemberHosts, resolveRoute } from '../../../src/cli/init/routes.ts';
import { CLI } from '../../support/runner/build.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';

let directory: TemporaryDirectory;
const at = (name: string): string => join(directory.path, name);

beforeEach(() => {
  directory = makeTemporaryDirectory();
});
afterEach(() => directory.remove());

describe('the member argument', () => {
  test.each([
    ['lxd1', { user: null, host: 'lxd1', port: null }],
    ['ssh://ada@10.0.0.1:2222', { user: 'ada', host: '10.0.0.1', port: 2222 }],
    ['ada@example.net@m1', { user: 'ada@example.net', host: 'm1', port: null }],
    ['ada@fd00::1', { user: 'ada', host: 'fd00::1', port: null }],
    ['[fd00::1]:22', { user: null, host: 'fd00::1', port: 22 }],
  ])('accepts %s', (typed, seed) => {
    expect(parseInitOptions([typed])).toMatchObject({ value: { seed } });
  });

  test.each([
    [['m1', 'm2']],
    [['--', '-oProxyCommand=id']],
    [['ada@$(id)']],
    [['a b@m1']],
    [['@m1']],
    [['m1:0']],
    [['https://10.0.0.1:8443']],
    [['m1', '--jump', 'a;id@bastion']],
    [['m1', '--name', '../prod']],
    [['m1', '--access', 'shell']],
    [['m1', '--login', 'a b']],
    [['m1', '--add-groups', 'snap', '--allow', 'repair']],
  ])('refuses %j', (args) => {
    expect(parseInitOptions(args).ok).toBe(false);
  });
});

describe('the member list', () => {
  const node = (name: string | null, host: number) => ({ name, address: `10.0.0.${host}:8443`, state: 'created' });
  const list = (source: string, rows: readonly object[], raft: readonly object[], clusterList: unknown = null) =>
    listMembers({ nodes: { source, rows }, raft, clusterList } as never).map(({ name }) => name);

  test('comes from the running cluster, without members that are still joining', () => {
    expect(list('live', [node('m1', 1), { ...node('m2', 2), state: 'pending' }], [node('gone', 9)])).toEqual(['m1']);
    expect(list('disk', [node('gone', 9)], [], [{ name: 'm1', url: 'https://10.0.0.1:8443' }])).toEqual(['m1']);
  });

  test('includes members that joined or were renamed after the copy on disk was written', () => {
    expect(list('disk', [node('m1', 1), node('old', 2)], [node(null, 1), node('m2', 2), node('m3', 3)])).toEqual([
      'm1',
      'm2',
      'm3',
    ]);
  });

  test.each([null, 'm2\nroles: x'])('is empty, not incomplete, if a name is %j', (name) => {
    expect(list('disk', [node('m1', 1)], [node(name, 2)])).toEqual([]);
  });
});

describe('the routes to another member', () => {
  /** `ssh -G` only reads the configuration. */
  async function listRoutes(config: string, hosts: Partial<MemberHosts>): Promise<readonly string[]> {
    writeFileSync(at('config'), `UserKnownHostsFile ${at('known')}\nGlobalKnownHostsFile /dev/null\n${config}\n`, {
      mode: 0o600,
    });
    const ssh = openAdminSsh({ sshConfig: at('config'), isInteractive: false });
    try {
      const seed = await resolveRoute(ssh, { user: null, host: 'm1', port: null, jumps: [] });
      if (!seed.ok) throw new Error(seed.error);
      const routes = await listCandidateRoutes(ssh, seed.value, {
        configured: null,
        names: ['m2'],
        address: '10.0.0.2',
        ...hosts,
      });
      return routes.map(({ hostName, port, jumps }) =>
        [`${hostName}:${port}`, ...jumps.map((jump) => jump.hostName)].join(' via '),
      );
    } finally {
      ssh.close();
    }
  }

  test('start with its address, unless ssh knows its name', async () => {
    expect(await listRoutes('', {})).toEqual(['10.0.0.2:22', 'm2:22']);
    expect(await listRoutes('Host m2\nHostName b.example.net', {})).toEqual(['b.example.net:22', '10.0.0.2:22']);
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', at('key')]);
    writeFileSync(at('known'), `m2 ${readFileSync(at('key.pub'), 'utf8')}`);
    expect(await listRoutes('', {})).toEqual(['m2:22', '10.0.0.2:22']);
  });

  test("inherit the first member's port and jump hosts", async () => {
    const config = 'Host m1\nPort 2222\nProxyJump inner\nHost inner\nProxyJump outer';
    expect(await listRoutes(config, { names: [] })).toEqual(['10.0.0.2:2222 via outer via inner', '10.0.0.2:22']);
  });

  test.each(['-oProxyCommand=id', 'a b', '$(id)', '%h', 'm2;id'])('never use %j as a host', async (text) => {
    expect(await listRoutes('', { names: [text], address: text })).toEqual([]);
  });

  test("include its name in the first member's domain", () => {
    expect(listHostNames({ name: 'm2', address: '' }, { name: 'm1', host: 'm1.example.net' })).toEqual([
      'm2.example.net',
      'm2',
    ]);
  });
});

test('an existing file is never replaced, and known_hosts is only appended to', () => {
  writeFileSync(at('file'), 'first');
  expect(createFile(at('file'), 'second', 0o600).ok).toBe(false);
  appendLines(at('file'), ['first', 'third']);
  expect(readFileSync(at('file'), 'utf8')).toBe('first\nthird\n');
  expect(readdirSync(directory.path)).toEqual(['file']);
});

describe('before any connection', () => {
  function run(args: string, path = process.env['PATH']) {
    writeFileSync(
      at('ssh_config'),
      'Host loop\nProxyJump again\nHost again\nProxyJump loop\nHost *\nProxyCommand false\n',
      { mode: 0o600 },
    );
    const argv = [CLI, 'init', '--ssh-config', 'ssh_config', ...args.split(' ')];
    return spawnSync(process.execPath, argv, {
      cwd: directory.path,
      env: { PATH: path, HOME: directory.path },
      encoding: 'utf8',
    });
  }

  test('without a terminal, --yes is required', () => {
    expect(run('ada@m1')).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(/Next: lockstep init .*ada@m1 --yes\n/),
    });
  });

  test.each([
    ['--yes', 'requires one member'],
    ['ada@m1 --yes --channel #ops', 'not the name of the channel'],
    ['ada@m1 --yes --person ada', 'has no user ID'],
  ])('%s is incomplete', (args, cause) => {
    expect(run(args)).toMatchObject({ status: 2, stderr: expect.stringContaining(cause) });
  });

  test('a wrong token', () => {
    writeFileSync(at('.env'), 'SLACK_BOT_TOKEN=xapp-1\nSLACK_APP_TOKEN=xoxb-1\n', { mode: 0o600 });
    expect(run('ada@m1 --yes')).toMatchObject({ status: 2, stdout: '', stderr: expect.stringContaining('swapped') });
  });

  test('a new channel needs none, and the file keeps its line endings and its mode', () => {
    const yaml = 'clusters:\r\n  prod: # rack A\r\n    members: [m1]\r\n    ssh: {client: openssh}\r\n';
    writeFileSync(at('clusters.yaml'), yaml, { mode: 0o600 });
    expect(run('--channel C01OPS --yes').status).toBe(0);
    expect(readFileSync(at('clusters.yaml'), 'utf8')).toBe(`${yaml}    channels: {slack: C01OPS}\r\n`);
    expect(statSync(at('clusters.yaml')).mode & 0o777).toBe(0o600);
  });

  test('ssh is not installed', () => {
    expect(run('ada@m1 --yes', '/nonexistent')).toMatchObject({ status: 2, stderr: expect.stringContaining('ENOENT') });
  });

  test('the jump hosts form a loop', () => {
    expect(run('loop --yes')).toMatchObject({ status: 2, stderr: expect.stringContaining('more than 10 jump hosts') });
  });

  test.each(['ada@other', 'ada@other --name prod', 'ada@m1:2222'])(
    '%s is not in the existing configuration',
    (args) => {
      const yaml = 'clusters: {prod: {members: [m1], ssh: {client: openssh, access: read-only, user: a}}}';
      writeFileSync(at('clusters.yaml'), yaml, { mode: 0o600 });
      expect(run(`${args} --yes`)).toMatchObject({
        status: 2,
        stderr: expect.stringContaining('a new name with --name'),
      });
      expect(readFileSync(at('clusters.yaml'), 'utf8')).toBe(yaml);
    },
  );
});
