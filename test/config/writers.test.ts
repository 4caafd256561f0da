import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { nodeFiles } from '../../src/config/files.ts';
import { listGroupMembers } from '../../src/config/group-members.ts';
import { loadConfig } from '../../src/config/load.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../support/temporary-directory.ts';
import { goodYaml, load, requireConfig } from './support.ts';

const EVERYBODY = { everybody: true, group: 'ops', people: [] };
const OPS = { everybody: false, group: 'ops', people: ['bob', 'carol'] };
const OWN = { everybody: false, group: 'alice', people: [] };
const TOKENS = 'SLACK_BOT_TOKEN=xoxb-1234567890-abcdef\nSLACK_APP_TOKEN=xapp-1234567890-abcdef\n';

function saidOf(loaded: Parameters<typeof load>[0]): readonly string[] {
  const result = load(loaded);
  const problems = result.ok ? result.value.warnings : result.error;
  return problems.map(({ severity, text, next }) => `${severity}: ${text} ${next}`);
}

describe('who may write the files that decide', () => {
  test.each([
    ['/etc/lockstep/clusters.yaml', 'change /etc/lockstep/clusters.yaml'],
    ['/etc/lockstep/.env', 'change /etc/lockstep/.env'],
    ['/home/op/.ssh/known_hosts', 'change /home/op/.ssh/known_hosts'],
    ['/etc/lockstep', 'put other files into /etc/lockstep'],
    ['/home/op', 'put other files into /home/op'],
  ])('%s: everybody is refused, a group with others is told, one of one’s own is neither', (path, what) => {
    const loaded = { yaml: goodYaml(), dotEnv: '\n' };
    expect(saidOf({ ...loaded, writers: { [path]: EVERYBODY } })).toEqual([
      `error: Everybody on this machine may ${what}, and so decide what happens to the clusters. Run chmod o-w '${path}'`,
    ]);
    expect(load({ ...loaded, writers: { [path]: EVERYBODY } }).ok).toBe(false);
    expect(saidOf({ ...loaded, writers: { [path]: OPS } })).toEqual([
      `warning: The group ops (bob, carol) may ${what}, and so decide what happens to the clusters. If it is not meant to, run chmod g-w '${path}'`,
    ]);
    expect(saidOf({ ...loaded, writers: { [path]: OWN } })).toEqual([]);
    expect(saidOf({ ...loaded, writers: { [path]: { ...OPS, people: null } } })[0]).toContain(
      'The group ops (nobody here knows who is in it) may',
    );
  });

  test('a rehearsal has no files that decide', () => {
    const writers = { '/etc/lockstep': EVERYBODY };
    expect(saidOf({ yaml: goodYaml(), writers, options: { clusters: 'rehearsal' } })).toEqual([]);
  });

  test('members of a group are told without the owner, root and ourselves', () => {
    const tables = {
      passwd: 'root:x:0:0::/root:/bin/sh\nalice:x:1000:1000::/:/bin/sh\nbob:x:1001:50::/:/bin/sh\n',
      group: 'alice:x:1000:\nstaff:x:50:root,alice,carol,lockstep\n',
    };
    const of = (gid: number) => listGroupMembers(tables, { gid, owner: 1000, self: 'lockstep' });
    expect([of(1000), of(50)]).toEqual([
      { name: 'alice', people: [] },
      { name: 'staff', people: ['carol', 'bob'] },
    ]);
    expect(of(7777).people).toBeNull();
    expect(listGroupMembers({ passwd: '', group: '' }, { gid: 7, owner: 7, self: 'x' }).people).toEqual([]);
  });
});

describe('on a real disk', () => {
  let place: TemporaryDirectory;
  afterEach(() => place.remove());

  test('a folder that everybody may write is refused, and one where each keeps his own files is not', () => {
    place = makeTemporaryDirectory();
    const folder = join(place.path, 'etc');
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

test('a file that is far too large to be one of settings is refused unread', () => {
  const place = makeTemporaryDirectory();
  const path = join(place.path, 'clusters.yaml');
  writeFileSync(path, `clusters: {}\n${'#'.repeat(1_048_576)}`);
  const read = nodeFiles.read(path);
  place.remove();
  expect(read).toEqual({ kind: 'unreadable', reason: 'too-large' });
});

describe('what is told at the start', () => {
  test('"*" for break-glass', () => {
    const yaml = goodYaml({ 15: '      breakGlass: ["*"]' });
    expect(saidOf({ yaml })).toEqual([expect.stringMatching(/^warning: "\*" lets everybody/)]);
  });

  test('approvals on the console beside a chat, while a name there can give one', () => {
    const asserted = expect.stringMatching(/typed on the console counts.*console: false/);
    expect(saidOf({ yaml: goodYaml(), dotEnv: TOKENS })).toEqual([asserted]);
    expect(saidOf({ yaml: goodYaml() })).toEqual([]);
    expect(saidOf({ yaml: goodYaml({ 15: '      console: false' }), dotEnv: TOKENS })).toEqual([]);
    expect(saidOf({ yaml: goodYaml({ 13: '      approvers: [slack:U01ALICE]' }), dotEnv: TOKENS })).toEqual([]);
  });

  test('Slack over HTTP listens on this machine alone unless SLACK_HOST names an address', () => {
    const http = `SLACK_BOT_TOKEN=xoxb-1234567890-abcdef\nSLACK_SIGNING_SECRET=${'0a'.repeat(16)}\nSLACK_PORT=3000\n`;
    const hostOf = (dotEnv: string) => requireConfig({ dotEnv }).slack?.receive;
    expect(hostOf(http)).toMatchObject({ host: '127.0.0.1' });
    expect(hostOf(`${http}SLACK_HOST=::\n`)).toMatchObject({ host: '::' });
    expect(load({ dotEnv: `${http}SLACK_HOST=http://x/\n` }).ok).toBe(false);
  });
});
