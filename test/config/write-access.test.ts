import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { nodeFiles, listGroupMembers } from '../../src/config/files.ts';
import { loadConfig } from '../../src/config/load.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../support/system/temporary-directory.ts';
import { goodYaml, load, requireConfig } from './support.ts';

const EVERYBODY = { everybody: true, group: 'ops', people: [] };
const OPS = { everybody: false, group: 'ops', people: ['bob', 'carol'] };
const OWN = { everybody: false, group: 'alice', people: [] };

function loadProblems(loaded: Parameters<typeof load>[0]): readonly string[] {
  const result = load(loaded);
  const problems = result.ok ? result.value.warnings : result.error;
  return problems.map(({ severity, text, next }) => `${severity}: ${text} ${next}`);
}

describe('write access to configuration files', () => {
  test.each([
    ['/etc/lockstep/clusters.yaml', 'modify /etc/lockstep/clusters.yaml'],
    ['/etc/lockstep/.env', 'modify /etc/lockstep/.env'],
    ['/home/op/.ssh/known_hosts', 'modify /home/op/.ssh/known_hosts'],
    ['/etc/lockstep', 'replace files in /etc/lockstep'],
    ['/home/op', 'replace files in /home/op'],
  ])(
    '%s is refused if world-writable, causes a warning if writable by a shared group, and is accepted for a private group',
    (path, risk) => {
      const loaded = { yaml: goodYaml(), dotEnv: '\n' };
      expect(loadProblems({ ...loaded, writers: { [path]: EVERYBODY } })).toEqual([
        expect.stringMatching(`^error: All users .* can ${risk},.* chmod o-w '${path}'$`),
      ]);
      expect(load({ ...loaded, writers: { [path]: EVERYBODY } }).ok).toBe(false);
      expect(loadProblems({ ...loaded, writers: { [path]: OPS } })).toEqual([
        expect.stringMatching(`^warning: .*group ops \\(bob, carol\\) can ${risk},.* chmod g-w '${path}'$`),
      ]);
      expect(loadProblems({ ...loaded, writers: { [path]: OWN } })).toEqual([]);
      expect(loadProblems({ ...loaded, writers: { [path]: { ...OPS, people: null } } })[0]).toContain(
        'group ops (membership unknown)',
      );
    },
  );

  test('is not checked for the simulated cluster', () => {
    const writers = { '/etc/lockstep': EVERYBODY };
    expect(loadProblems({ yaml: goodYaml(), writers, options: { clusters: 'rehearsal' } })).toEqual([]);
  });

  test('lists the members of a group, except for the owner, root and the current user', () => {
    const tables = {
      passwd: 'root:x:0:0::/root:/bin/sh\nalice:x:1000:1000::/:/bin/sh\nbob:x:1001:50::/:/bin/sh\n',
      group: 'alice:x:1000:\nstaff:x:50:root,alice,carol,lockstep\n',
    };
    const membersOfGroup = (gid: number) => listGroupMembers(tables, { gid, owner: 1000, self: 'lockstep' });
    expect([membersOfGroup(1000), membersOfGroup(50)]).toEqual([
      { group: 'alice', people: [] },
      { group: 'staff', people: ['carol', 'bob'] },
    ]);
    expect(membersOfGroup(7777).people).toBeNull();
    expect(listGroupMembers({ passwd: '', group: '' }, { gid: 7, owner: 7, self: 'x' }).people).toEqual([]);
  });
});

describe('on a real file system', () => {
  let directory: TemporaryDirectory;
  afterEach(() => directory.remove());

  test('a world-writable directory is refused unless it has the sticky bit', () => {
    directory = makeTemporaryDirectory();
    const folder = join(directory.path, 'etc');
    mkdirSync(folder);
    const clustersPath = join(folder, 'clusters.yaml');
    writeFileSync(clustersPath, 'clusters: {}\n', { mode: 0o600 });
    const errors = (mode: number): string => {
      chmodSync(folder, mode);
      const loaded = loadConfig({ cwd: folder, env: {}, clusters: 'required', clustersPath });
      return loaded.ok ? '' : loaded.error.map(({ next }) => next).join('\n');
    };
    expect(errors(0o777)).toContain(`chmod o-w '${folder}'`);
    expect(errors(0o1777)).not.toContain('chmod');
    expect(nodeFiles.writers(join(folder, 'nothing'))).toBe(null);
  });
});

test('a configuration file that is too large is refused without being read', () => {
  const directory = makeTemporaryDirectory();
  const path = join(directory.path, 'clusters.yaml');
  writeFileSync(path, `clusters: {}\n${'#'.repeat(1_048_576)}`);
  const read = nodeFiles.read(path);
  const loaded = loadConfig({ cwd: directory.path, env: {}, clusters: 'required' });
  directory.remove();
  expect(read).toEqual({ kind: 'unreadable', reason: 'too-large' });
  expect(loaded).toMatchObject({ error: [{ next: expect.stringMatching(/^Check that this is the right file/) }] });
});

describe('security warnings and defaults at startup', () => {
  test('"*" in breakGlass causes a warning', () => {
    const yaml = goodYaml({ 15: '      breakGlass: ["*"]' });
    expect(loadProblems({ yaml })).toEqual([expect.stringMatching(/^warning: "\*" allows anyone/)]);
  });

  test("Slack's HTTP mode listens on the loopback interface unless SLACK_HOST is set", () => {
    const http = `SLACK_BOT_TOKEN=xoxb-1234567890-abcdef\nSLACK_SIGNING_SECRET=${'0a'.repeat(16)}\nSLACK_PORT=3000\n`;
    const receiverFor = (dotEnv: string) => requireConfig({ dotEnv }).slack?.receive;
    expect(receiverFor(http)).toMatchObject({ host: '127.0.0.1' });
    expect(receiverFor(`${http}SLACK_HOST=::\n`)).toMatchObject({ host: '::' });
    expect(load({ dotEnv: `${http}SLACK_HOST=http://x/\n` }).ok).toBe(false);
  });
});
