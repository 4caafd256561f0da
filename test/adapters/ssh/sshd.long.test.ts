/** @covers src/adapters/ssh */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { createHostKeyScanner } from '../../../src/adapters/ssh/host-keys.ts';
import type { SshSettings } from '../../../src/domain/observation/cluster-config.ts';
import { describeEachClient, requireStderr, requireStdout } from '../../support/ssh/harness.ts';
import { OPENSSH_TOOLS } from '../../support/ssh/openssh.ts';
import { type Sshd, startSshd, findSshdSkipReason } from '../../support/ssh/sshd.ts';
import { realTimers } from '../../support/ssh/system.ts';

const request = { text: 'true', timeoutMs: 25_000 };
const running: Sshd[] = [];
const children: ChildProcess[] = [];

afterEach(async () => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  await Promise.all(running.splice(0).map((sshd) => sshd.close()));
});

/**
 * A script that kills the sshd process of its own session, whether that process is its parent or, with a login shell in
 * between, its grandparent.
 */
const KILL_SESSION =
  'p=$PPID; case $(ps -o comm= -p $p) in sshd*) ;; *) p=$(ps -o ppid= -p $p) ;; esac; kill -KILL $p; sleep 5';

const skipReason = findSshdSkipReason();
const title = skipReason === null ? 'sshd' : `sshd (skipped: ${skipReason})`;

describe.skipIf(skipReason !== null)(title, () =>
  describeEachClient((harness) => {
    async function start(...config: string[]): Promise<Sshd> {
      const sshd = await startSshd({ authorizedKeys: [harness.world().clientKey], config });
      running.push(sshd);
      harness.world().writeKnownHosts(running.map((each) => each.knownHostsText()).join(''));
      return sshd;
    }

    function buildTarget(sshd: Sshd, ssh: Partial<SshSettings> = {}, name = 'm1') {
      return harness.world().target({ port: sshd.port, name }, { user: sshd.user, timeoutMs: 20_000, ...ssh });
    }

    test('runs a command and reuses the connection for the next one', async () => {
      const sshd = await start();
      const transport = harness.transport();
      const first = await transport.exec(buildTarget(sshd), {
        text: 'echo $SSH_CONNECTION; echo e >&2; exit 5',
        timeoutMs: 25_000,
      });
      const second = await transport.exec(buildTarget(sshd), { text: 'echo $SSH_CONNECTION', timeoutMs: 25_000 });
      expect(first).toMatchObject({ kind: 'exited', code: 5 });
      expect(requireStderr(first)).toBe('e\n');
      expect(requireStdout(second)).toBe(requireStdout(first));
    });

    test('reports the signal that terminated a command', async () => {
      const sshd = await start();
      const outcome = await harness.transport().exec(buildTarget(sshd), { text: 'kill -TERM $$', timeoutMs: 25_000 });
      expect(outcome).toMatchObject({ kind: 'signalled', signal: 'SIGTERM' });
    });

    test('transfers a 100 kB script with every metacharacter byte for byte', async () => {
      const sshd = await start();
      const noise = `$HOME \`id\` $(id) "q" 'q' \\ \\n ! * ? [a] {a,b} ~ # & | ; < > ( ) % = \t é € 😀 \r\u0001`;
      const body = Array.from({ length: 1000 }, (_, index) => `${index} ${noise}`).join('\n');
      const outcome = await harness
        .transport()
        .exec(buildTarget(sshd), { text: `cat <<'END-OF-TEXT'\n${body}\nEND-OF-TEXT\n`, timeoutMs: 25_000 });
      expect(requireStdout(outcome)).toBe(`${body}\n`);
    });

    test('drains 50 MB of output and retains it only up to the limit', async () => {
      const sshd = await start();
      const before = process.memoryUsage().rss;
      const text = 'head -c 52428800 /dev/zero; exit 9';
      const outcome = await harness
        .transport()
        .exec(buildTarget(sshd), { text, timeoutMs: 25_000, maxOutputBytes: 1000 });
      expect(outcome).toMatchObject({ kind: 'exited', code: 9, truncated: true });
      expect(outcome.kind === 'exited' && outcome.stdout.byteLength).toBe(1000);
      expect(process.memoryUsage().rss - before).toBeLessThan(80 * 1024 * 1024);
    });

    test('reports a command as lost when its session process is killed', async () => {
      const sshd = await start();
      const transport = harness.transport();
      const outcome = await transport.exec(buildTarget(sshd), { text: KILL_SESSION, timeoutMs: 25_000 });
      expect(outcome).toMatchObject({ kind: 'lost' });
      expect(await transport.exec(buildTarget(sshd), request)).toMatchObject({ kind: 'exited', code: 0 });
    });

    test('reports the member as unreachable when sshd refuses sessions (MaxSessions 0)', async () => {
      const sshd = await start('MaxSessions 0');
      expect(await harness.transport().exec(buildTarget(sshd), request)).toMatchObject({ kind: 'unreachable' });
    });

    test('reports exit code 1 and the nologin message for a user without a shell', async () => {
      const shell = harness
        .world()
        .writeFile('nologin', '#!/bin/sh\necho This account is currently not available.\nexit 1\n');
      const sshd = await start(`ForceCommand sh ${shell}`);
      const outcome = await harness.transport().exec(buildTarget(sshd), request);
      expect(outcome).toMatchObject({ kind: 'exited', code: 1 });
      expect(requireStderr(outcome)).toContain('not available');
    });

    test('reports an authentication failure for a user who is denied login', async () => {
      const sshd = await start('DenyUsers *');
      expect(await harness.transport().exec(buildTarget(sshd), request)).toMatchObject({ kind: 'auth-failed' });
    });

    test('reports an authentication failure for an unauthorized key with MaxAuthTries 1', async () => {
      const sshd = await start('MaxAuthTries 1', 'AuthorizedKeysFile none');
      expect(await harness.transport().exec(buildTarget(sshd), request)).toMatchObject({ kind: 'auth-failed' });
    });

    test('returns the complete output despite frequent rekeying', async () => {
      // With OpenSSH's default, a post-quantum key exchange, the rekeying alone can exceed the timeout on a busy machine.
      const sshd = await start('RekeyLimit 64K', 'KexAlgorithms curve25519-sha256');
      const text = 'head -c 1000000 /dev/zero';
      const outcome = await harness.transport().exec(buildTarget(sshd), { text, timeoutMs: 25_000 });
      expect(outcome).toMatchObject({ kind: 'exited', code: 0, truncated: false });
      expect(outcome.kind === 'exited' && outcome.stdout.byteLength).toBe(1_000_000);
    });

    test('connects through a second sshd as a jump host', async () => {
      const bastion = await start();
      const member = await start('AllowTcpForwarding no');
      const target = buildTarget(member, { jump: `${bastion.user}@127.0.0.1:${bastion.port}` });
      const outcome = await harness.transport().exec(target, { text: 'echo inside', timeoutMs: 25_000 });
      expect(requireStdout(outcome)).toBe('inside\n');
    });

    test('returns all host keys in a scan', async () => {
      const sshd = await start();
      const scanner = createHostKeyScanner({ timers: realTimers });
      const result = await scanner.scan({ label: 'm1', host: sshd.host, port: sshd.port, ssh: buildTarget(sshd).ssh });
      scanner.close();
      const presented = result.kind === 'scanned' ? result.keys.map((key) => key.key.toString('base64')) : [];
      expect(presented).toEqual(sshd.hostKeys.map((key) => key.publicBlob.toString('base64')));
    });

    test('reports the member as unreachable after sshd is stopped', async () => {
      const sshd = await start();
      const transport = harness.transport();
      await transport.exec(buildTarget(sshd), request);
      await transport.exec(buildTarget(sshd), { text: KILL_SESSION, timeoutMs: 25_000 });
      await running.pop()?.close();
      expect(await transport.exec(buildTarget(sshd), request)).toMatchObject({ kind: 'unreachable' });
    });

    test('logs in with a key from a real ssh-agent', async (context) => {
      const socket = join(harness.world().directory, 'agent.sock');
      const agent = spawn(OPENSSH_TOOLS.agent, ['-D', '-a', socket], { stdio: ['ignore', 'pipe', 'ignore'] });
      const started = await new Promise<boolean>((resolve) => {
        agent.once('error', () => resolve(false));
        agent.stdout.once('data', () => resolve(true));
      });
      if (!started) return context.skip();
      children.push(agent);
      const add = spawn(OPENSSH_TOOLS.add, ['-q', harness.world().keyPath], {
        env: { ...process.env, SSH_AUTH_SOCK: socket },
      });
      await new Promise((resolve) => add.once('close', resolve));
      const sshd = await start();
      const outcome = await harness
        .transport({ agentSocket: socket })
        .exec(buildTarget(sshd, { keyPath: null, agent: true }), request);
      expect(outcome).toMatchObject({ kind: 'exited', code: 0 });
      return undefined;
    });

    test("returns the script's own stdout and exit code when a login profile writes to both streams", async () => {
      const home = join(harness.world().directory, 'home');
      mkdirSync(home);
      writeFileSync(join(home, 'greeting'), 'welcome\n');
      const sshd = await start(
        `ForceCommand cat ${home}/greeting; cat ${home}/greeting >&2; eval "$SSH_ORIGINAL_COMMAND"`,
      );
      const outcome = await harness
        .transport()
        .exec(buildTarget(sshd), { text: 'echo out; exit 2', timeoutMs: 25_000 });
      expect(outcome).toMatchObject({ kind: 'exited', code: 2 });
      expect([requireStdout(outcome), requireStderr(outcome)]).toEqual(['out\n', 'welcome\n']);
    });

    test('runs queued commands back to back with MaxSessions 1', async () => {
      const sshd = await start('MaxSessions 1');
      const transport = harness.transport();
      const outcomes = await Promise.all(Array.from({ length: 10 }, () => transport.exec(buildTarget(sshd), request)));
      expect(outcomes.filter(({ kind }) => kind !== 'exited')).toEqual([]);
    });

    test("answers the server's keepalives while a command is silent", async () => {
      const sshd = await start('ClientAliveInterval 1', 'ClientAliveCountMax 1');
      const outcome = await harness.transport().exec(buildTarget(sshd), { text: 'sleep 3', timeoutMs: 25_000 });
      expect(outcome).toMatchObject({ kind: 'exited', code: 0 });
    });

    test("sends a script that is larger than the server's window", async () => {
      const sshd = await start();
      const text = `#${'x'.repeat(3_000_000)}\necho done`;
      expect(requireStdout(await harness.transport().exec(buildTarget(sshd), { text, timeoutMs: 25_000 }))).toBe(
        'done\n',
      );
    });
  }),
);
