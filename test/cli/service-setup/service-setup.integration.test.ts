/** Only single functions of the script run here. `setup.lab.test.ts` and `installed.root.test.ts` run it whole. */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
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
  ['.env with blanks', ` \n  # Discord\nLOCKSTEP_DATA= \n \nexport DISCORD_BOT_TOKEN = ${TOKEN}\n`],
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

describe('once the service runs', () => {
  const DOT_ENV = `\ufeffDISCORD_BOT_TOKEN=${TOKEN}\r\nOTHER=1\nDISCORD_GUILD_ID=123456\n`;
  const has = (name: string): boolean => existsSync(join(home.path, name));
  const read = (name: string): string => readFileSync(join(home.path, name), 'utf8');

  /** Installs into directories of the test, runs `change` in the home directory, and removes the originals. */
  function install({ key = 'prod.key', comment = 'lockstep', change = ':' }): void {
    write('.env', DOT_ENV);
    execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', comment, '-f', join(home.path, key)]);
    evaluate(
      print(`user: a, key: ${key}, knownHosts: ~/.ssh/known_hosts`).stdout,
      `cd ${home.path}; mkdir etc run
      CONFIG_DIR=$PWD/etc CONFIG_FILE=$PWD/etc/clusters.yaml ENV_FILE=$PWD/etc/env RUNTIME_DIR=$PWD/run
      systemctl() { :; }
      create_file() { printf '%s\\n' "$4" >"$1"; }
      install_variables; install_configuration; cp etc/DISCORD_BOT_TOKEN run
      ${change}
      remove_originals`,
    );
  }

  test('no configuration, key or token is left', () => {
    install({ change: 'echo older > clusters.yaml.moved-to-service' });
    expect(['clusters.yaml', 'prod.key'].filter(has)).toEqual([]);
    expect(read('clusters.yaml.moved-to-service')).toContain("Ada's");
    expect(read('clusters.yaml.moved-to-service.~1~')).toBe('older\n');
    expect(read('.env').replaceAll(home.path, '')).toBe(
      '# DISCORD_BOT_TOKEN was moved to /etc/DISCORD_BOT_TOKEN\nOTHER=1\n# DISCORD_GUILD_ID was moved to /etc/env\n',
    );
  });

  test.each([
    ['is in another directory', { key: '.ssh/lockstep' }],
    ['init did not write', { comment: 'ada@laptop' }],
    ['the service does not have', { change: 'echo other > etc/prod.key' }],
    ['the service uses through a link', { change: 'ln -sf ../prod.key etc/prod.key' }],
    ["the service's configuration names", { change: 'echo "key: $PWD/prod.key" >> etc/clusters.yaml' }],
  ])('a key stays that %s', (_name, setup: Parameters<typeof install>[0]) => {
    install(setup);
    expect([setup.key ?? 'prod.key', 'clusters.yaml'].map(has)).toEqual([true, false]);
  });

  test.each([
    ['no token', 'rm run/DISCORD_BOT_TOKEN'],
    ['another token', 'echo other > run/DISCORD_BOT_TOKEN'],
  ])('a token stays if the service has %s', (_name, change) => {
    install({ change });
    expect(read('.env')).toContain(TOKEN);
  });

  test.each([
    ["is the service's own", 'ln -sf ../clusters.yaml etc/clusters.yaml'],
    ['has a cluster that the service lacks', 'rm etc/prod.key'],
  ])('everything stays if the configuration %s', (_name, change) => {
    install({ change });
    expect([has('clusters.yaml'), has('prod.key'), read('.env')]).toEqual([true, true, DOT_ENV]);
  });
});
