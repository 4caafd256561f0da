/** An SSH connection stays open for days and runs many commands, so it must not retain their output. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import type { Transport } from '../../../src/ports/transport.ts';
import { useSshHarness } from '../../support/ssh/harness.ts';

const harness = useSshHarness();

test('does not retain command output on a long-lived connection', async () => {
  const server = await harness.serve({
    onExec: (exec) => {
      exec.stdout('x'.repeat(100_000));
      exec.exit(0);
    },
  });
  const transport = harness.transport();
  const target = harness.world().target(server);
  const outputRefs: WeakRef<object>[] = [];
  for (let count = 0; count < 5; count += 1) outputRefs.push(await execAndTrackOutput(transport, target));
  // The buffers of the most recent command may stay referenced until the next command, so run one more.
  await execAndTrackOutput(transport, target);
  await collectGarbage();
  expect(server.connections).toHaveLength(1);
  expect(outputRefs.map((ref) => ref.deref() !== undefined)).toEqual(Array(5).fill(false));
});

async function execAndTrackOutput(
  transport: Transport,
  target: Parameters<Transport['exec']>[0],
): Promise<WeakRef<object>> {
  const outcome = await transport.exec(target, { text: 'true', timeoutMs: 7_000 });
  if (outcome.kind !== 'exited') throw new Error(outcome.kind);
  return new WeakRef(outcome.stdout.buffer);
}

/**
 * Runs the garbage collector in a later event loop turn, because the target of a WeakRef stays alive until the end of
 * the turn in which it was created or read.
 */
async function collectGarbage(): Promise<void> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  await new Promise((resolve) => setImmediate(resolve));
  collect();
  await new Promise((resolve) => setImmediate(resolve));
  collect();
}
