/**
 * Faults during a recovery on real daemons over real SSH. No run may falsely report success.
 *
 * @covers src/adapters/sqlite src/adapters/ssh src/engine
 */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { removeDirectories } from '../../support/lab/cluster.ts';
import { killConsoles } from '../../support/lab/console.ts';
import { attachTimeline } from '../../support/runner/timeline-tail.ts';
import { FAULTS } from '../../tools/matrix/fault-cases.ts';
import { openProxiedLab, type ProxiedLab } from '../../tools/matrix/proxied-lab.ts';
import { runFault } from '../../tools/matrix/run-fault.ts';

let world: ProxiedLab;

beforeAll(async () => {
  world = await openProxiedLab();
});

afterEach(async ({ task }) => {
  await killConsoles();
  attachTimeline(task, world.data);
});

afterAll(async () => {
  await world?.close();
  removeDirectories();
});

describe('a fault during a recovery', () => {
  for (const fault of FAULTS) test(fault.name, async () => expect(await runFault(world, fault)).toEqual([]));
});
