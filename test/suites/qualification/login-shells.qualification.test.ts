/**
 * Checks that a probe works under every common login shell, with real sshd, real sudo with the rule from `deploy/`, and
 * startup files that print text without a trailing newline. Also prints how many bytes sudo writes to syslog per probe.
 *
 * @covers deploy/sudoers src/adapters/ssh src/lxd/envelope.ts
 */
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { buildCheckCall } from '../../../src/lxd/compile.ts';
import { requireRunId } from '../../../src/domain/common/ids.ts';
import { parseFrame } from '../../../src/lxd/parse/frame.ts';
import { buildProbeCall } from '../../../src/lxd/probe-calls.ts';
import { buildCallScript } from '../../../src/lxd/program.ts';
import { parseStepCheck } from '../../../src/lxd/step-result.ts';
import type { ExecOutcome, Transport } from '../../../src/ports/transport.ts';
import { createSshTransport } from '../../../src/adapters/ssh/transport.ts';
import { type Sshd, startSshd } from '../../support/ssh/sshd.ts';
import { createMemoryLog, realClock, realTimers } from '../../support/ssh/system.ts';
import { createSshWorld, type SshWorld } from '../../support/ssh/world.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';

/** Each shell with the startup file that it reads even for a single command. dash has none. */
const SHELLS = [
  ['bash', '.bashrc'],
  ['dash', null],
  ['zsh', '.zshenv'],
  ['fish', '.config/fish/config.fish'],
  ['tcsh', '.tcshrc'],
  ['csh', '.cshrc'],
] as const;
const OWN_USERS = fileURLToPath(new URL('../../tools/lab/host/own-users.sh', import.meta.url));
const RULE = readFileSync(new URL('../../../deploy/sudoers', import.meta.url), 'utf8');
/** Limit for sudo's syslog output per probe, so that monitoring does not flood the log. */
const MAX_LOG_BYTES = 300;

let world: SshWorld;
let directory: TemporaryDirectory;
let sshd: Sshd;
let transport: Transport;

beforeAll(async () => {
  world = createSshWorld();
  directory = makeTemporaryDirectory('lockstep-shells-');
  chmodSync(directory.path, 0o755);
  const write = (name: string, text: string, mode: number): void => {
    mkdirSync(dirname(join(directory.path, name)), { recursive: true });
    writeFileSync(join(directory.path, name), text, { mode });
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
    mkdirSync(join(directory.path, 'home', shell), { recursive: true });
    if (file !== null) write(join('home', shell, file), `printf 'welcome to ${shell}'\n`, 0o644);
  }
  sshd = await startSshd({
    authorizedKeys: [world.clientKey],
    config: [`AuthorizedKeysFile ${join(directory.path, 'authorized_keys')}`],
    within: ['unshare', '--mount', '--propagation', 'private', 'sh', OWN_USERS, directory.path],
  });
  world.writeKnownHosts(sshd.knownHostsText());
  transport = createSshTransport({ clock: realClock, timers: realTimers, log: createMemoryLog() });
});

afterAll(async () => {
  await transport.close();
  await sshd.close();
  directory.remove();
  world.remove();
});

function send(shell: string, text: string): Promise<ExecOutcome> {
  const target = world.target({ port: sshd.port, name: shell }, { user: `ops-${shell}`, sudo: true });
  return transport.exec(target, { text, timeoutMs: 60_000, maxOutputBytes: 4 * 1024 * 1024 });
}

/** Returns the messages that sudo sent to syslog, without the pam_limits warnings that a container causes. */
async function readSudoLog(): Promise<string> {
  const read = (): string => readFileSync(join(directory.path, 'syslog'), 'utf8');
  // The last message of a session is logged after its command has exited.
  const countOpen = (): number =>
    read().split('(sudo:session): session opened').length - read().split('(sudo:session): session closed').length;
  await expect.poll(countOpen, { timeout: 60_000 }).toBe(0);
  const lines = read().split('\n');
  const texts = lines.map((line) => line.replace(/^<\d+>\w+ +\d+ [\d:]+ sudo: +/, ''));
  return texts.filter((text) => !text.startsWith('pam_limits')).join('\n');
}

test.each(SHELLS)(
  'a probe and a postcondition check work under %s, and sudo logs fewer than 300 bytes',
  async (shell) => {
    const before = (await readSudoLog()).length;
    const outcome = await send(shell, buildCallScript(buildProbeCall({ nonce: 'n1' })));
    const log = (await readSudoLog()).slice(before);
    console.log(
      `sudo log for one probe, login shell ${shell}: ${log.length} bytes, ${log.trim().split('\n').length} lines`,
    );

    expect(outcome).toMatchObject({ kind: 'exited', code: 0 });
    expect('stdout' in outcome && parseFrame(outcome.stdout, 'n1').ok).toBe(true);
    expect(log).toContain('COMMAND=');
    expect(log.length).toBeLessThan(MAX_LOG_BYTES);

    const check = await send(
      shell,
      buildCallScript(buildCheckCall({ call: { kind: 'back-up', run: requireRunId('r000001'), consistent: true } })),
    );
    expect('code' in check && parseStepCheck('back-up', check.stdout, check.code)).toBe('not-done');
    const ended = await send(shell, `printf '%s' "$(id -u)"; exit 3`);
    expect(ended).toMatchObject({ kind: 'exited', code: 3, stdout: Buffer.from('0') });
  },
);
