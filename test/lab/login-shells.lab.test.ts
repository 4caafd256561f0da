/**
 * What a look costs on a member, and that it comes through, under every usual login shell: real sshd, real sudo with the rule of
 * `deploy/`, and login files that speak without an end of line. Prints the bytes that sudo writes to the system's log for each look.
 */
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { compileStepCheck } from '../../src/lxd/compile.ts';
import { requireRunId } from '../../src/domain/common/ids.ts';
import { parseFrame } from '../../src/lxd/parse/frame.ts';
import { compileProbe } from '../../src/lxd/probe/probe-script.ts';
import { parseStepCheck } from '../../src/lxd/step-result.ts';
import type { ExecOutcome, Transport } from '../../src/ports/transport.ts';
import { createSshTransport } from '../../src/adapters/ssh/transport.ts';
import { type Sshd, startSshd } from '../support/ssh/sshd.ts';
import { createMemoryLog, realClock, realTimers } from '../support/ssh/system.ts';
import { createSshWorld, type SshWorld } from '../support/ssh/world.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../support/temporary-directory.ts';

/** Each with the file that it reads also when it runs a single command; dash has none. */
const SHELLS = [
  ['bash', '.bashrc'],
  ['dash', null],
  ['zsh', '.zshenv'],
  ['fish', '.config/fish/config.fish'],
  ['tcsh', '.tcshrc'],
  ['csh', '.cshrc'],
] as const;
const OWN_USERS = fileURLToPath(new URL('host/own-users.sh', import.meta.url));
const RULE = readFileSync(new URL('../../deploy/sudoers', import.meta.url), 'utf8');
/** What an operator reads as "quiet": the issue's own figure. */
const MOST_BYTES = 300;

let world: SshWorld;
let place: TemporaryDirectory;
let sshd: Sshd;
let transport: Transport;

beforeAll(async () => {
  world = createSshWorld();
  place = makeTemporaryDirectory('lockstep-shells-');
  chmodSync(place.path, 0o755);
  const write = (name: string, text: string, mode: number): void => {
    mkdirSync(dirname(join(place.path, name)), { recursive: true });
    writeFileSync(join(place.path, name), text, { mode });
  };
  const users = SHELLS.map(([shell], index) => ({ name: `ops-${shell}`, shell, id: 6001 + index }));
  const lines = users.map(({ name, shell, id }) => `${name}:x:${id}:${id}::/home/${shell}:/bin/${shell}\n`);
  write('passwd', readFileSync('/etc/passwd', 'utf8') + lines.join(''), 0o644);
  write(
    'shadow',
    ['root', ...users.map(({ name }) => name)].map((name) => `${name}:*:19000:0:99999:7:::\n`).join(''),
    0o600,
  );
  const rules = users.map(({ name }) => RULE.replace(/^ops /m, `${name} `)).join('');
  write('sudoers', `Defaults env_reset,use_pty\nDefaults secure_path="/usr/sbin:/usr/bin:/sbin:/bin"\n${rules}`, 0o440);
  write('authorized_keys', `${world.clientKey.publicText}\n`, 0o644);
  write('syslog', '', 0o600);
  for (const [shell, file] of SHELLS) {
    mkdirSync(join(place.path, 'home', shell), { recursive: true });
    if (file !== null) write(join('home', shell, file), `printf 'welcome to ${shell}'\n`, 0o644);
  }
  sshd = await startSshd({
    authorizedKeys: [world.clientKey],
    config: [`AuthorizedKeysFile ${join(place.path, 'authorized_keys')}`],
    within: ['unshare', '--mount', '--propagation', 'private', 'sh', OWN_USERS, place.path],
  });
  world.writeKnownHosts(sshd.knownHostsText());
  transport = createSshTransport({ clock: realClock, timers: realTimers, log: createMemoryLog() });
});

afterAll(async () => {
  await transport.close();
  await sshd.close();
  place.remove();
  world.remove();
});

function send(shell: string, text: string): Promise<ExecOutcome> {
  const target = world.target({ port: sshd.port, name: shell }, { user: `ops-${shell}`, sudo: true });
  return transport.exec(target, { text, timeoutMs: 60_000, maxOutputBytes: 4 * 1024 * 1024 });
}

/** What sudo and its session sent to the system's log: the texts, without what a container may not set. */
async function logged(): Promise<string> {
  // The last message of a session is sent after its command has ended.
  await realTimers.sleep(500);
  const lines = readFileSync(join(place.path, 'syslog'), 'utf8').split('\n');
  const texts = lines.map((line) => line.replace(/^<\d+>\w+ +\d+ [\d:]+ sudo: +/, ''));
  return texts.filter((text) => !text.startsWith('pam_limits')).join('\n');
}

test.each(SHELLS)('a look and a step’s own look come through %s, and sudo logs less than 300 bytes', async (shell) => {
  const before = (await logged()).length;
  const outcome = await send(shell, compileProbe({ nonce: 'n1' }));
  const log = (await logged()).slice(before);
  console.log(
    `sudo's log of one look, login shell ${shell}: ${log.length} bytes, ${log.trim().split('\n').length} lines`,
  );

  expect(outcome).toMatchObject({ kind: 'exited', code: 0 });
  expect('stdout' in outcome && parseFrame(outcome.stdout, 'n1').ok).toBe(true);
  expect(log).toContain('COMMAND=');
  expect(log.length).toBeLessThan(MOST_BYTES);

  const look = await send(
    shell,
    compileStepCheck({ call: { kind: 'back-up', run: requireRunId('r000001'), consistent: true } }),
  );
  expect('code' in look && parseStepCheck('back-up', look.stdout, look.code)).toBe('not-done');
  const ended = await send(shell, `printf '%s' "$(id -u)"; exit 3`);
  expect(ended).toMatchObject({ kind: 'exited', code: 3, stdout: Buffer.from('0') });
});
