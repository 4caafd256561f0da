import { describe, expect, test } from 'vitest';
import { yieldEventLoop } from '../../../src/adapters/ssh/yield-event-loop.ts';
import { describeEachClient } from '../../support/ssh/harness.ts';
import type { ScriptedExec } from '../../support/ssh/ssh-server.ts';
import { createManualTimers } from '../../support/ssh/system.ts';

const request = { text: 'true', timeoutMs: 20_000 };
/** A timeout that is long enough for 128 handshakes on a busy machine. */
const LONG_TIMEOUT = { timeoutMs: 120_000 };

describeEachClient((harness) => {
  test('the outcomes of different members are returned in different turns of the event loop', async () => {
    const server = await harness.serve({ onExec: () => undefined });
    const transport = harness.transport();
    const target = harness.world().target(server);
    let turn = 0;
    const countTurn = (): void => {
      turn += 1;
      counter = setImmediate(countTurn);
    };
    let counter = setImmediate(countTurn);
    const pending = ['a', 'b', 'c'].map(async (cluster) => {
      await transport.exec({ ...target, cluster }, request);
      return turn;
    });
    await server.execAt(2);
    await transport.close();
    const turns = await Promise.all(pending);
    clearImmediate(counter);
    expect(new Set(turns).size).toBe(3);
  });

  describe('commands on one member', () => {
    test('run one at a time, in the order in which they were requested', async () => {
      const held: ScriptedExec[] = [];
      const server = await harness.serve({ onExec: (exec) => void held.push(exec) });
      const transport = harness.transport();
      const target = harness.world().target(server);
      const order: string[] = [];
      const pending = ['a', 'b', 'c'].map(async (name) => {
        await transport.exec(target, { text: name, timeoutMs: 20_000 });
        order.push(name);
      });
      for (const index of [0, 1, 2]) {
        const exec = await server.execAt(index);
        expect(held).toHaveLength(index + 1);
        exec.exit(0);
      }
      await Promise.all(pending);
      expect([order, server.commands.length, server.peakExecs()]).toEqual([['a', 'b', 'c'], 3, 1]);
    });

    test('give run steps priority over probes that were queued earlier', async () => {
      const server = await harness.serve({ onExec: (exec) => exec.exit(0) });
      const transport = harness.transport();
      const target = harness.world().target(server);
      const order: string[] = [];
      const send = async (name: string, yields: boolean): Promise<void> => {
        await transport.exec(target, { ...request, yields });
        order.push(name);
      };
      const probes = [send('running probe', true), send('probe 1', true), send('probe 2', true)];
      // Each probe enters the queue in a turn of its own.
      await yieldEventLoop();
      await Promise.all([...probes, send('step 1', false), send('step 2', false)]);
      expect([order, server.peakExecs()]).toEqual([['running probe', 'step 1', 'step 2', 'probe 1', 'probe 2'], 1]);
    });

    test('count time in the queue toward their timeout, and are not sent once it expires', async () => {
      const timers = createManualTimers();
      const server = await harness.serve({ onExec: () => undefined });
      const transport = harness.transport({ timers });
      const target = harness.world().target(server);
      const first = transport.exec(target, { text: 'a', timeoutMs: 60_000 });
      const second = transport.exec(target, { text: 'b', timeoutMs: 500 });
      const exec = await server.execAt(0);
      timers.elapse(500);
      expect(await second).toMatchObject({ kind: 'unreachable', isBusy: true });
      exec.exit(0);
      expect([(await first).kind, server.commands.length]).toEqual(['exited', 1]);
    });

    test('skip a step that could not start within its start deadline', async () => {
      let now = 0;
      const server = await harness.serve({ onExec: () => undefined });
      const transport = harness.transport({
        timers: createManualTimers(),
        clock: { nowMs: () => now, monotonicMs: () => now },
      });
      const target = harness.world().target(server);
      const first = transport.exec(target, { text: 'a', timeoutMs: 60_000 });
      const step = transport.exec(target, { text: 'b', timeoutMs: 37_000, startWithinMs: 12_000 });
      const exec = await server.execAt(0);
      now = 20_000;
      exec.exit(0);
      expect([(await first).kind, (await step).kind, server.commands.length]).toEqual(['exited', 'unreachable', 1]);
    });

    test('interrupt a slow probe to run a step, then repeat the probe', async () => {
      const timers = createManualTimers();
      const server = await harness.serve({ onExec: (exec) => exec.index > 0 && exec.exit(exec.index) });
      const transport = harness.transport({ timers });
      const target = harness.world().target(server);
      const probe = transport.exec(target, { text: 'a', timeoutMs: 60_000, yields: true });
      await server.execAt(0);
      const step = transport.exec(target, { text: 'b', timeoutMs: 37_000, startWithinMs: 12_000 });
      timers.elapse(6_000);
      expect([await step, await probe]).toMatchObject([{ code: 1 }, { code: 2 }]);
    });

    test('continue after a command throws because its script contains a NUL byte', async () => {
      const server = await harness.serve();
      const transport = harness.transport();
      const target = harness.world().target(server);
      await expect(transport.exec(target, { text: 'a\0b', timeoutMs: 1000 })).rejects.toThrow('NUL');
      expect(await transport.exec(target, request)).toMatchObject({ kind: 'exited' });
    });

    test('use a new connection when the configured user changes', async () => {
      const server = await harness.serve();
      const transport = harness.transport();
      await transport.exec(harness.world().target(server, { user: 'one' }), request);
      await transport.exec(harness.world().target(server, { user: 'two' }), request);
      expect(server.connections).toHaveLength(2);
    });
  });

  describe('commands on many members', () => {
    test('run in parallel without exceeding the limit on concurrent handshakes', async () => {
      let open: () => void = () => undefined;
      const gate = new Promise<void>((resolve) => {
        open = resolve;
      });
      const server = await harness.serve({ beforeLogin: () => gate });
      const transport = harness.transport({ timers: createManualTimers(), maxConcurrentConnects: 4 });
      const pending = Array.from({ length: 20 }, (_, index) =>
        transport.exec(harness.world().target({ port: server.port, name: `m${index}` }), request),
      );
      await server.until(() => server.peakLogins() === 4);
      open();
      const outcomes = await Promise.all(pending);
      expect(outcomes.every((outcome) => outcome.kind === 'exited')).toBe(true);
      expect([server.peakLogins(), server.connections.length]).toEqual([4, 20]);
    });

    test('succeed on 128 members at once', async () => {
      const server = await harness.serve({ onExec: (exec) => exec.exit(0) });
      const transport = harness.transport();
      const outcomes = await Promise.all(
        Array.from({ length: 128 }, (_, index) =>
          transport.exec(harness.world().target({ port: server.port, name: `m${index}` }, LONG_TIMEOUT), {
            ...request,
            ...LONG_TIMEOUT,
          }),
        ),
      );
      expect(new Set(outcomes.map((outcome) => outcome.kind))).toEqual(new Set(['exited']));
      expect(server.connections).toHaveLength(128);
    });
  });
});
