import { writeFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { describeEachClient, requireStdout } from '../../support/ssh/harness.ts';
import type { ScriptedExec } from '../../support/ssh/ssh-server.ts';
import { createManualTimers } from '../../support/ssh/system.ts';

const request = { text: 'true', timeoutMs: 7000 };

/** Leaves the first command running for the test to control. Every later command exits immediately. */
function firstHangs(exec: ScriptedExec): void {
  if (exec.index > 0) exec.exit(0);
}

describeEachClient((harness) => {
  test('a request for a new connection logs in again, and keeps the old one if that fails', async () => {
    const server = await harness.serve({ onExec: (exec) => exec.exit(0) });
    const transport = harness.transport();
    const target = harness.world().target(server);
    const login = { ...request, needsNewConnection: true };
    await transport.exec(target, request);
    expect(await transport.exec(target, login)).toMatchObject({ kind: 'exited' });
    expect(server.connections).toHaveLength(2);

    writeFileSync(target.ssh.knownHostsPath, '');
    expect(await transport.exec(target, login)).toMatchObject({ kind: 'host-key-refused' });
    expect(await transport.exec(target, request)).toMatchObject({ kind: 'exited' });
  });

  describe('losing the connection while a command runs', () => {
    test('reports the command as lost after a FIN, and reconnects for the next command', async () => {
      const server = await harness.serve({ onExec: firstHangs });
      const transport = harness.transport();
      const target = harness.world().target(server);
      const pending = transport.exec(target, request);
      const exec = await server.execAt(0);
      exec.stdout('so far');
      await exec.flushed();
      exec.connection.fin();
      const outcome = await pending;
      expect(outcome).toMatchObject({ kind: 'lost', reason: 'the server ended the connection', truncated: true });
      expect(requireStdout(outcome)).toBe('so far');
      expect(await transport.exec(target, request)).toMatchObject({ kind: 'exited', code: 0 });
      expect(server.connections).toHaveLength(2);
    });

    test('reports the command as lost after a TCP reset, without crashing the process', async () => {
      const server = await harness.serve({ onExec: firstHangs });
      const transport = harness.transport();
      const target = harness.world().target(server);
      const pending = transport.exec(target, request);
      (await server.execAt(0)).connection.reset();
      expect(await pending).toMatchObject({ kind: 'lost', reason: 'the connection was reset' });
      expect(await transport.exec(target, request)).toMatchObject({ kind: 'exited' });
    });

    test('reports the command as lost after three unanswered keepalives', async () => {
      const server = await harness.serve({ onExec: firstHangs });
      const transport = harness.transport({ keepaliveMs: 10 });
      const pending = transport.exec(harness.world().target(server), { text: 'true', timeoutMs: 20_000 });
      (await server.execAt(0)).connection.mute();
      expect(await pending).toMatchObject({ kind: 'lost', reason: expect.stringContaining('keepalive timeout') });
    });

    test('reports the command as lost when the channel closes without an exit status', async () => {
      const server = await harness.serve({ onExec: (exec) => exec.closeSilently() });
      const outcome = await harness.transport().exec(harness.world().target(server), request);
      expect(outcome).toMatchObject({ kind: 'lost', reason: 'the channel was closed without an exit status' });
    });
  });

  describe('an idle connection', () => {
    test('is replaced on the next command after a TCP reset, without crashing the process', async () => {
      const server = await harness.serve();
      const transport = harness.transport();
      const target = harness.world().target(server);
      await transport.exec(target, request);
      server.connections[0]?.reset();
      await server.connections[0]?.closed;
      expect(await transport.exec(target, request)).toMatchObject({ kind: 'exited', code: 0 });
      expect(server.connections).toHaveLength(2);
    });

    test('is replaced on the next command after a FIN', async () => {
      const server = await harness.serve();
      const transport = harness.transport();
      const target = harness.world().target(server);
      await transport.exec(target, request);
      server.connections[0]?.fin();
      await server.connections[0]?.closed;
      expect(await transport.exec(target, request)).toMatchObject({ kind: 'exited', code: 0 });
    });

    test('times out the next command if the peer is unresponsive, and is replaced for the command after that', async () => {
      const timers = createManualTimers();
      const server = await harness.serve();
      const transport = harness.transport({ timers });
      const target = harness.world().target(server);
      await transport.exec(target, request);
      server.connections[0]?.mute();
      const pending = transport.exec(target, { text: 'true', timeoutMs: 8000 });
      await expect.poll(() => timers.waiting()).toContain(8000);
      timers.elapse(8000);
      expect(await pending).toMatchObject({ kind: 'timed-out' });
      expect(await pending).not.toHaveProperty('isLoggedIn');
      expect(await transport.exec(target, request)).toMatchObject({ kind: 'exited' });
      expect(server.connections).toHaveLength(2);
    });

    test('is reused for the next command', async () => {
      const server = await harness.serve();
      const transport = harness.transport();
      const target = harness.world().target(server);
      await transport.exec(target, request);
      await transport.exec(target, request);
      expect([server.connections.length, server.commands.length]).toEqual([1, 2]);
    });
  });

  describe('losing the connection before the command is sent', () => {
    test('reconnects and sends the command if the connection was a reused one', async () => {
      const server = await harness.serve({
        onSession: (index, connection) => {
          if (index !== 1) return 'accept';
          connection.reset();
          return 'ignore';
        },
      });
      const transport = harness.transport();
      const target = harness.world().target(server);
      await transport.exec(target, request);
      expect(await transport.exec(target, request)).toMatchObject({ kind: 'exited', code: 0 });
      expect([server.connections.length, server.commands.length]).toEqual([2, 2]);
    });

    test('reports the member as unreachable, without a retry, if the connection was new', async () => {
      const server = await harness.serve({
        onSession: (_, connection) => {
          connection.reset();
          return 'ignore';
        },
      });
      const outcome = await harness.transport().exec(harness.world().target(server), request);
      expect(outcome).toMatchObject({
        kind: 'unreachable',
        reason: 'the connection was lost before the command was sent',
      });
      expect([server.connections.length, server.commands.length]).toEqual([1, 0]);
    });

    test('asks again on the same connection when the previous session was not freed yet', async () => {
      const server = await harness.serve({ onSession: (index) => (index === 1 ? 'refuse' : 'accept') });
      const transport = harness.transport();
      const target = harness.world().target(server);
      await transport.exec(target, request);
      expect(await transport.exec(target, request)).toMatchObject({ kind: 'exited', code: 0 });
      expect([server.connections.length, server.commands.length]).toEqual([1, 2]);
    });

    test('does not reconnect when the member explicitly refuses the session', async () => {
      const server = await harness.serve({ onSession: (index) => (index > 0 ? 'refuse' : 'accept') });
      const transport = harness.transport();
      const target = harness.world().target(server);
      await transport.exec(target, request);
      expect(await transport.exec(target, request)).toMatchObject({ kind: 'unreachable' });
      expect(server.connections).toHaveLength(1);
    });
  });

  describe('the command timeout', () => {
    test('returns the partial output, closes the connection and lets the next command run', async () => {
      const timers = createManualTimers();
      const server = await harness.serve({ onExec: firstHangs });
      const transport = harness.transport({ timers });
      const target = harness.world().target(server);
      const pending = transport.exec(target, request);
      const exec = await server.execAt(0);
      exec.stdout('started');
      await exec.flushed();
      timers.elapse(7000);
      const outcome = await pending;
      expect(outcome).toMatchObject({ kind: 'timed-out', truncated: true, isLoggedIn: true });
      expect(requireStdout(outcome)).toBe('started');
      await exec.connection.closed;
      expect(await transport.exec(target, request)).toMatchObject({ kind: 'exited' });
    });

    test('leaves no timer behind when the command finishes in time', async () => {
      const timers = createManualTimers();
      const server = await harness.serve();
      await harness.transport({ timers }).exec(harness.world().target(server), request);
      expect(timers.waiting()).toEqual([]);
    });
  });

  describe('closing the transport', () => {
    test('reports the running command as lost and queued or later ones as unreachable, and can be called twice', async () => {
      const server = await harness.serve({ onExec: () => undefined });
      const transport = harness.transport();
      const target = harness.world().target(server);
      const inFlight = transport.exec(target, request);
      const queued = transport.exec(target, request);
      const exec = await server.execAt(0);
      await transport.close();
      await transport.close();
      expect(await inFlight).toMatchObject({ kind: 'lost' });
      expect(await queued).toMatchObject({ kind: 'unreachable' });
      expect(await transport.exec(target, request)).toMatchObject({ kind: 'unreachable' });
      await exec.connection.closed;
      expect(server.commands).toHaveLength(1);
    });

    test('aborts a connection attempt and reports it as unreachable, because nothing was sent', async () => {
      const server = await harness.serve({ onSocket: () => false });
      const transport = harness.transport();
      const pending = transport.exec(harness.world().target(server), request);
      await server.until(() => server.acceptedSockets() === 1);
      await transport.close();
      expect(await pending).toMatchObject({ kind: 'unreachable' });
    });
  });
});
