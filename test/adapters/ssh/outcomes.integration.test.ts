import { Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { BEGIN_LINE } from '../../../src/lxd/envelope.ts';
import { describeEachClient, requireStderr, requireStdout } from '../../support/ssh/harness.ts';
import type { ScriptedExec } from '../../support/ssh/ssh-server.ts';
import { createManualTimers } from '../../support/ssh/system.ts';

describeEachClient((harness) => {
  async function execAgainst(onExec: (exec: ScriptedExec) => void, maxOutputBytes?: number) {
    const server = await harness.serve({ onExec });
    const cap = maxOutputBytes === undefined ? {} : { maxOutputBytes };
    return await harness.transport().exec(harness.world().target(server), { text: 'true', timeoutMs: 20_000, ...cap });
  }

  describe('a command that exits', () => {
    test('returns its exit code, stdout, stderr and duration', async () => {
      const server = await harness.serve();
      const outcome = await harness
        .transport()
        .exec(harness.world().target(server), { text: 'echo out; echo err >&2; exit 3', timeoutMs: 20_000 });
      expect(outcome).toMatchObject({ kind: 'exited', code: 3, truncated: false });
      expect(requireStdout(outcome)).toBe('out\n');
      expect(requireStderr(outcome)).toBe('err\n');
      expect(outcome.kind === 'exited' && outcome.durationMs > 0).toBe(true);
    });

    test('reports exit code 0 even if it writes to stderr', async () => {
      const outcome = await execAgainst((exec) => {
        exec.stderr('perl: warning: Setting locale failed.\n');
        exec.exit(0);
      });
      expect(outcome).toMatchObject({ kind: 'exited', code: 0 });
      expect(requireStderr(outcome)).toContain('Setting locale failed');
    });

    test('reports exit code 255 as its own, not as a failure of the connection', async () => {
      const outcome = await execAgainst((exec) => {
        exec.stderr('ssh: connect to host m1 port 22: Connection refused\nHost key verification failed.\n');
        exec.exit(255);
      });
      expect(outcome).toMatchObject({ kind: 'exited', code: 255 });
    });

    test('reports the signal that terminated it', async () => {
      const outcome = await execAgainst((exec) => exec.exitBySignal('KILL'));
      expect(outcome).toMatchObject({ kind: 'signalled', signal: 'SIGKILL' });
    });

    test('reports exit code 1 and the nologin message for a user whose shell is nologin', async () => {
      const outcome = await execAgainst((exec) => {
        exec.greet('This account is currently not available.\n');
        exec.exit(1);
      });
      expect(outcome).toMatchObject({ kind: 'exited', code: 1 });
      expect([requireStdout(outcome), requireStderr(outcome)]).toEqual([
        '',
        'This account is currently not available.\n\n',
      ]);
    });

    test('gets an empty standard input', async () => {
      const server = await harness.serve();
      const outcome = await harness
        .transport()
        .exec(harness.world().target(server), { text: 'wc -c', timeoutMs: 20_000 });
      expect(requireStdout(outcome).trim()).toBe('0');
    });
  });

  describe('command output', () => {
    test('excludes what the login shell printed before the script, regardless of how the data is chunked', async () => {
      const outcome = await execAgainst((exec) => {
        exec.greet('x'.repeat(100_000));
        for (const letter of `no line end${BEGIN_LINE}`) exec.greet(letter);
        exec.channel.write(`answer\n${BEGIN_LINE}`);
        exec.exit(0);
      });
      expect(outcome).toMatchObject({ kind: 'exited', code: 0, truncated: false });
      expect([requireStdout(outcome), requireStderr(outcome)]).toEqual([`answer\n${BEGIN_LINE}`, '']);
    });

    test('preserves a UTF-8 sequence that is split across packets', async () => {
      const bytes = Buffer.from('größe €\n');
      const outcome = await execAgainst((exec) => {
        for (const byte of bytes) exec.stdout(Buffer.from([byte]));
        exec.exit(0);
      });
      expect(requireStdout(outcome)).toBe('größe €\n');
    });

    test('preserves bytes that are not valid UTF-8', async () => {
      const bytes = Uint8Array.from({ length: 256 }, (_, index) => index);
      const outcome = await execAgainst((exec) => {
        exec.stdout(bytes);
        exec.stderr(bytes);
        exec.exit(0);
      });
      expect(outcome.kind === 'exited' && Buffer.from(outcome.stdout).equals(bytes)).toBe(true);
      expect(outcome.kind === 'exited' && Buffer.from(outcome.stderr).equals(bytes)).toBe(true);
    });

    test('is truncated at the limit separately for each stream and flagged as truncated', async () => {
      const outcome = await execAgainst((exec) => {
        exec.stdout('abcdef');
        exec.stderr('xyz');
        exec.exit(0);
      }, 4);
      expect(outcome).toMatchObject({ kind: 'exited', truncated: true });
      expect([requireStdout(outcome), requireStderr(outcome)]).toEqual(['abcd', 'xyz']);
    });

    test('is not truncated if it is exactly as long as the limit', async () => {
      const outcome = await execAgainst((exec) => {
        exec.stdout('abcd');
        exec.exit(0);
      }, 4);
      expect(outcome).toMatchObject({ kind: 'exited', truncated: false });
    });

    test('is drained up to the exit code when it is 50 MB long, but retained only up to the limit', async () => {
      const chunk = Buffer.alloc(64 * 1024, 'x');
      const total = 50 * 1024 * 1024;
      const before = process.memoryUsage().rss;
      const outcome = await execAgainst((exec) => {
        exec.stdout('');
        const source = Readable.from(Array.from({ length: total / chunk.length }, () => chunk));
        source.pipe(exec.channel, { end: false });
        source.on('end', () => exec.exit(7));
      });
      expect(outcome).toMatchObject({ kind: 'exited', code: 7, truncated: true });
      if (outcome.kind !== 'exited') return;
      expect(outcome.stdout.byteLength).toBe(1024 * 1024);
      expect(outcome.stdout.buffer.byteLength).toBeLessThanOrEqual(1024 * 1024);
      // The client and the server both run in this process. Without the output limit, the client alone would use four
      // times the size of the output.
      expect(process.memoryUsage().rss - before).toBeLessThan(150 * 1024 * 1024);
    });
  });

  describe('a received exit status', () => {
    test('takes precedence over a connection that is lost before the channel closes', async () => {
      const outcome = await execAgainst((exec) => {
        exec.stdout('half');
        exec.sendExitStatus(0);
        void exec.flushed().then(() => exec.connection.fin());
      });
      expect(outcome).toMatchObject({ kind: 'exited', code: 0, truncated: true });
    });

    test('takes precedence over the timeout when a background process keeps the channel open', async () => {
      const timers = createManualTimers();
      const server = await harness.serve({ onExec: (exec) => exec.sendExitStatus(4) });
      const pending = harness
        .transport({ timers })
        .exec(harness.world().target(server), { text: 'x &', timeoutMs: 7000 });
      const exec = await server.execAt(0);
      await exec.flushed();
      timers.elapse(7000);
      expect(await pending).toMatchObject({ kind: 'exited', code: 4, truncated: true });
    });
  });
});
