import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { BEGIN_LINE, buildEnvelope } from '../../../src/lxd/envelope.ts';
import { isSudoRefusal } from '../../../src/lxd/parse/sudo.ts';
import { requireStderr, requireStdout, useSshHarness } from '../../support/ssh/harness.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

const harness = useSshHarness();

/** Shell metacharacters, control characters and non-ASCII characters, including bytes that dash treats specially. */
const EVERY_CHARACTER = `$HOME \`id\` $(id) "q" 'q' \\ \\n ! * ? [a] {a,b} ~ # & | ; < > ( ) % = \t é ÁÈ € 😀 \r\u0001`;

describe('the remote command line', () => {
  test('stays short for a long script and uses sudo -n if the cluster is configured for it', async () => {
    const server = await harness.serve({ onExec: (exec) => exec.exit(0) });
    const transport = harness.transport();
    const request = { text: `echo '${'x'.repeat(5000)}'`, timeoutMs: 20_000 };
    await transport.exec(harness.world().target(server), request);
    await transport.exec(harness.world().target(server, { sudo: true }), request);
    const [withoutSudo = '', withSudo = ''] = server.commands;
    expect(withSudo).toBe(withoutSudo.replace('env LC_ALL=C ', 'env LC_ALL=C sudo -n -- '));
    expect(withSudo).toContain(' 5007)');
    expect(withSudo.length).toBeLessThan(130);
  });

  test("makes sudo report errors in English regardless of the member's locale", async () => {
    const server = await harness.serve({ onExec: (exec) => exec.exit(0) });
    await harness.transport().exec(harness.world().target(server, { sudo: true }), { text: ':', timeoutMs: 20_000 });
    const tools = makeTemporaryDirectory();
    const sudoScript =
      'case ${LC_ALL:-$LANG} in de*) echo "sudo: Ein Passwort ist notwendig" ;; *) echo "sudo: a password is required" ;; esac';
    writeFileSync(join(tools.path, 'sudo'), `#!/bin/sh\n${sudoScript} >&2\nexit 1\n`, { mode: 0o755 });
    const env = { PATH: `${tools.path}:/usr/bin:/bin`, LANG: 'de_DE.UTF-8', LC_ALL: 'de_DE.UTF-8' };
    const refused = spawnSync('sh', ['-c', server.commands[0] ?? ''], { env, encoding: 'utf8' });
    tools.remove();
    expect(refused.status).toBe(1);
    expect(isSudoRefusal(refused.stderr)).toBe(true);
    expect(isSudoRefusal(`welcome to m1${refused.stderr}`)).toBe(true);
  });

  test('transfers a 20 kB script with every metacharacter byte for byte', async () => {
    const server = await harness.serve();
    const body = Array.from({ length: 250 }, (_, index) => `${index} ${EVERY_CHARACTER}`).join('\n');
    const text = `cat <<'END-OF-TEXT'\n${body}\nEND-OF-TEXT\n`;
    expect(Buffer.byteLength(text)).toBeGreaterThan(20_000);
    const outcome = await harness.transport().exec(harness.world().target(server), { text, timeoutMs: 20_000 });
    expect(outcome).toMatchObject({ kind: 'exited', code: 0 });
    expect(requireStdout(outcome)).toBe(`${body}\n`);
  });

  test('runs nothing and names the likely cause if a login file consumed part of the script', async () => {
    const server = await harness.serve({
      onExec: (exec) => {
        const child = spawnSync('sh', ['-c', exec.command], { input: 'cho the rest of it', encoding: 'utf8' });
        exec.greet(child.stdout);
        exec.exit(child.status ?? 255);
      },
    });
    const request = { text: 'echo the rest of it', timeoutMs: 20_000 };
    const outcome = await harness.transport().exec(harness.world().target(server), request);
    expect(outcome).toMatchObject({ kind: 'exited', code: 1 });
    expect([requireStdout(outcome), requireStderr(outcome)]).toEqual([
      '',
      expect.stringContaining('shell startup files'),
    ]);
  });
});

/** The login shells installed on this machine. The lab tests cover all of these shells with a real sshd and sudo. */
const LOGIN_SHELLS = ['sh', 'bash', 'dash', 'zsh', 'fish', 'tcsh', 'csh'].filter((name) => existsSync(`/bin/${name}`));

describe.each(LOGIN_SHELLS)('the login shell %s', (shell) => {
  const text = `printf '%s' '${EVERY_CHARACTER.replaceAll("'", '')}'\nwc -c\nexit 5\n\n`;
  const { command, input } = buildEnvelope({ text }, { sudo: false, access: 'shell' });
  const run = (bytes: Uint8Array) => spawnSync(`/bin/${shell}`, ['-c', command], { input: bytes, encoding: 'utf8' });

  test('runs a complete script with an empty standard input', () => {
    const { stdout, status } = run(Buffer.concat([input, Buffer.from('echo more')]));
    expect(stdout).toBe(`${BEGIN_LINE}${EVERY_CHARACTER.replaceAll("'", '')}0\n`);
    expect(status).toBe(5);
  });

  test.each([0, 1, input.length - 1])('runs nothing if the script is truncated after %i bytes', (length) => {
    expect(run(input.subarray(0, length))).toMatchObject({ stdout: '', status: 1 });
  });
});
