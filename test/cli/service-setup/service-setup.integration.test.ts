/** The script is only printed and read here. `setup.lab.test.ts` and `installed.root.test.ts` run it. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { CLI } from '../../support/runner/build.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';

const TOKEN = `${'a'.repeat(26)}.bbbbbb.${'c'.repeat(38)}`;
const OWN_FILES = 'user: a, key: ~/.ssh/id, knownHosts: ~/.ssh/known_hosts';
let home: TemporaryDirectory;

const write = (name: string, text: string): void => writeFileSync(join(home.path, name), text, { mode: 0o600 });

beforeEach(() => {
  home = makeTemporaryDirectory();
  mkdirSync(join(home.path, '.ssh'), { mode: 0o700 });
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', join(home.path, '.ssh/id')]);
  write('.ssh/known_hosts', '');
});
afterEach(() => home.remove());

function print(ssh: string, env: object = {}) {
  write('clusters.yaml', `clusters:\n  prod: # Ada's $(rack)\n    members: [m1]\n    ssh: {${ssh}}\n`);
  return spawnSync(process.execPath, [CLI, 'service-setup'], {
    cwd: home.path,
    env: { PATH: process.env['PATH'], HOME: home.path, ...env },
    encoding: 'utf8',
  });
}

/** Defines the script's variables and functions without running it, and then runs `commands`. */
function evaluate(script: string, commands: string): string {
  return execFileSync('sh', { input: script.replace(/^run_script <.*/m, () => commands), encoding: 'utf8' });
}

test('files from the home directory get names in the directory of the service, and comments stay', () => {
  const { stdout } = print(OWN_FILES);
  expect(evaluate(stdout, 'printf %s "$CLUSTERS"')).toBe(
    "clusters:\n  prod: # Ada's $(rack)\n    members: [m1]\n    ssh: {user: a, key: prod.key, knownHosts: prod.known_hosts}",
  );
  expect(evaluate(stdout, 'copy_file() { echo "$@"; }; install_ssh_files').replaceAll(home.path, '~')).toBe(
    '~/.ssh/id prod.key lockstep:lockstep 600\n~/.ssh/id.pub prod.key.pub root:lockstep 640\n~/.ssh/known_hosts prod.known_hosts root:lockstep 640\n',
  );
});

test.each([
  ['.env', `DISCORD_BOT_TOKEN=${TOKEN}\n`],
  ['.env as Windows saves it', `\ufeffDISCORD_BOT_TOKEN="${TOKEN}" # bot\r\nLOCKSTEP_DATA=\r\n`],
  ['a file of its own', 'DISCORD_BOT_TOKEN_FILE=~/token\n'],
])('the script reads a token from %s, and does not contain it', (_name, dotEnv) => {
  write('.env', dotEnv);
  write('token', `${TOKEN}\n`);
  const { stdout } = print(OWN_FILES);
  expect(stdout).not.toContain(TOKEN);
  const install = `CONFIG_DIR=${home.path}; create_file() { echo "\${1##*/} $2 $3 $4"; }; install_variables`;
  expect(evaluate(stdout, install)).toBe(`DISCORD_BOT_TOKEN root:root 600 ${TOKEN}\n`);
});

test.each([
  ['an exported token', OWN_FILES, { DISCORD_BOT_TOKEN: TOKEN }, 'Put it in .env'],
  ["a proxy's password", OWN_FILES, { HTTPS_PROXY: 'http://a:b@127.0.0.1:1' }, 'Put it in .env'],
  ['an SSH agent', 'user: a, agent: true, knownHosts: ~/.ssh/known_hosts', { SSH_AUTH_SOCK: '/none' }, 'own SSH agent'],
  ['unknown host keys', 'user: a, key: ~/.ssh/id, knownHosts: none', {}, 'lockstep trust prod'],
  ["a jump host in the user's configuration", `client: openssh, ${OWN_FILES}`, {}, 'Jump hosts'],
  ['a file that includes that one', `client: openssh, config: routes, ${OWN_FILES}`, {}, 'Jump hosts'],
])('prints no script for a setup with %s', (_name, ssh, env, advice) => {
  write('.ssh/config', 'Host m1\n  ProxyJump bastion\n');
  write('routes', 'Include ~/.ssh/config\n');
  expect(print(ssh, env)).toMatchObject({ status: 2, stdout: '', stderr: expect.stringContaining(advice) });
});

test("the OpenSSH client is accepted if the user's configuration does not change the route", () => {
  write('.ssh/config', 'Host m1\n  User admin\n');
  expect(print(`client: openssh, ${OWN_FILES}`)).toMatchObject({ status: 0, stderr: '' });
});
