/** The script is only printed and parsed here. `member-setup.root.test.ts` and the lab run it. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { readVersion } from '../../../src/cli/shared/installation.ts';
import { memberSetupCommand } from '../../../src/cli/member-setup/member-setup-command.ts';
import { derivePublicKeys } from '../../../src/cli/member-setup/public-keys.ts';
import { buildInstalledProgram } from '../../../src/lxd/program.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

const directory = makeTemporaryDirectory();
const at = (name: string): string => join(directory.path, name);
const readKey = (name: string): string =>
  readFileSync(at(`${name}.pub`), 'utf8')
    .split(' ')
    .slice(0, 2)
    .join(' ');

beforeAll(() => {
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', "it's $(id)", '-f', at('key')]);
  execFileSync('ssh-keygen', ['-q', '-t', 'ecdsa', '-N', 'secret phrase', '-a', '1', '-f', at('locked')]);
  const ssh = 'key: key, knownHosts: known_hosts';
  const clusters = [
    `watched: {members: [m1], ssh: {access: read-only, user: monitor, ${ssh}}}`,
    `prod: {members: [m2], ssh: {access: restricted, user: lockstep-member, ${ssh}}}`,
    `old: {members: [m3], ssh: {user: ops, sudo: true, ${ssh}}}`,
    `mixed: {members: [m4, {name: m5, host: m5, user: b}], ssh: {access: restricted, user: a, ${ssh}}}`,
  ];
  writeFileSync(at('clusters.yaml'), `clusters: {${clusters.join(', ')}}`, { mode: 0o600 });
  writeFileSync(at('both.pub'), `# rotation\r\n${readFileSync(at('key.pub'), 'utf8')}\n${readKey('locked')}\r\n`);
  writeFileSync(at('options.pub'), `command="id" ${readKey('key')}\n`);
  writeFileSync(at('empty.pub'), '');
});
afterEach(() => vi.restoreAllMocks());
afterAll(() => directory.remove());

async function run(line: string) {
  const output = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const)
    vi.spyOn(process[stream], 'write').mockImplementation((text) => Boolean((output[stream] += String(text))));
  const args = line.split(' ').map((word) => word.replace(/^\.\//, `${directory.path}/`));
  const code = await memberSetupCommand(line.startsWith('--') ? args : [...args, '--config', at('clusters.yaml')]);
  vi.restoreAllMocks();
  const header = output.stdout.split('\n\n')[0] ?? '';
  const settings = Object.fromEntries([...header.matchAll(/^(\w+)='([^']*)'$/gm)].map((match) => match.slice(1)));
  return { code, settings, ...output };
}

test.each([
  ['watched', { ACCOUNT: 'monitor', ALLOW: '', POLICY: 'replace', OTHER_KEYS: 'keep', FROM: '' }],
  ['prod', { ACCOUNT: 'lockstep-member', ALLOW: 'service database', POLICY: 'keep' }],
  ['prod --allow snap,service', { ALLOW: 'service snap', POLICY: 'replace' }],
  ['prod --allow all', { ALLOW: 'service instances database snap packages reboot disaster' }],
  ['prod --access read-only', { ALLOW: '', POLICY: 'replace' }],
  ['prod --from 10.0.0.5,10.1.0.0/16,fd00::/8,::1/128', { FROM: '10.0.0.5,10.1.0.0/16,fd00::/8,::1/128' }],
  ['old --access restricted', { ACCOUNT: 'lockstep-member', ALLOW: 'service database' }],
  ['mixed --user b', { ACCOUNT: 'b' }],
  ['--public-key ./key.pub', { ACCOUNT: 'lockstep-member', ALLOW: '', POLICY: 'keep', OTHER_KEYS: 'remove' }],
])('member-setup %s', async (line, expected) => {
  const { code, settings } = await run(line);
  expect({ code, settings }).toMatchObject({
    code: 0,
    settings: { ACTION: 'install', KEYS: readKey('key'), ...expected },
  });
});

test.each([
  ['watched --remove', 'monitor'],
  ['old --remove', 'lockstep-member'],
  ['--remove', 'lockstep-member'],
])('member-setup %s removes the user %s', async (line, user) => {
  expect((await run(line)).settings).toEqual({ ACTION: 'remove', ACCOUNT: user });
});

test('names the settings that a migrating cluster needs, and is otherwise silent', async () => {
  expect((await run('old --allow all')).stderr).toMatch(/ssh\.access: restricted.*ssh\.user: lockstep-member/);
  expect((await run('prod')).stderr).toBe('');
});

test('authorizes every key in a file', async () => {
  expect((await run('prod --public-key ./both.pub')).settings['KEYS']).toBe(`${readKey('key')}\n${readKey('locked')}`);
});

test('takes the public key of a key with a passphrase from its .pub file', () => {
  expect(derivePublicKeys(at('locked'))).toEqual({ ok: true, value: [readKey('locked')] });
});

test.each([
  ['prdo', 'Did you mean'],
  ['prod old', 'at most one'],
  ['--config ./clusters.yaml', 'watched, prod, old and mixed'],
  ['old', '--access restricted'],
  ['mixed', '--user'],
  ['prod --access shell', '--access read-only'],
  ['prod --access read-only --allow snap', '--allow'],
  ['prod --allow snap,', 'service,instances,database,snap'],
  ['prod --remove --allow snap', '--remove'],
  ['prod --allow watch --access restricted', 'cannot be combined'],
  ['prod --user root', '--user lockstep-member'],
  ["prod --user a';id;'", '--user lockstep-member'],
  ['prod --user a.b', '--user lockstep-member'],
  ['prod --from 10.0.0.5/24', 'host bits'],
  ['prod --from fd00::1/64', 'host bits'],
  ['prod --from 10.0.0.0/33', 'host bits'],
  ['prod --from *",command="id', 'IP address'],
  ['prod --public-key ./key', 'private key'],
  ['prod --public-key ./options.pub', 'Line 1'],
  ['prod --public-key ./empty.pub', '0 public keys'],
  ['prod --public-key ./missing.pub', 'ENOENT'],
])('member-setup %s is refused, and prints nothing for the shell', async (line, expected) => {
  expect(await run(line)).toMatchObject({ code: 2, stdout: '', stderr: expect.stringContaining(expected) });
});

describe('the script', () => {
  test('contains the program verbatim and no private key', async () => {
    const { stdout } = await run('prod');
    const embedded = /<<'(END_OF_\w+)'\n([\s\S]*?)^\1$/m.exec(stdout)?.[2];
    expect(embedded).toBe(buildInstalledProgram({ version: readVersion() }));
    expect(stdout).not.toMatch(/PRIVATE KEY-----\n/);
  });

  // With -n, the shell only parses. A script that is one compound command runs nothing unless all of it parses.
  test.each(['sh', 'bash'])('is a syntax error for %s wherever it is truncated', async (shell) => {
    const script = (await run('prod')).stdout;
    // bash reads a pipe one byte at a time, so the script is in a file.
    const parses = (length: number): boolean => {
      writeFileSync(at('truncated.sh'), script.slice(0, length));
      return spawnSync(shell, ['-n', at('truncated.sh')]).status === 0;
    };
    expect(script).toMatch(/^#!\/bin\/sh\n\{\n/);
    expect(parses(script.length)).toBe(true);
    const afterFunctions = [...script.matchAll(/^\}\n/gm)].map(({ index }) => index + 2).slice(0, -1);
    const lengths = [
      12,
      ...afterFunctions.filter((_, index) => index % 8 === 0),
      ...afterFunctions.slice(-2),
      script.length - 2,
    ];
    expect(lengths.filter(parses)).toEqual([]);
  });
});
