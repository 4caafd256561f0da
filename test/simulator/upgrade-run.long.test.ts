/**
 * Tests a complete upgrade on simulated members: staging, planning, approval by a second user, execution, verification
 * and cleanup.
 *
 * @covers src/app/upgrade src/procedures/upgrade
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createSshTransport } from '../../src/adapters/ssh/transport.ts';
import { createClock } from '../../src/adapters/system/clock.ts';
import { createTimers } from '../../src/adapters/system/timers.ts';
import { buildCallScript } from '../../src/lxd/program.ts';
import { buildStageCall } from '../../src/lxd/staging.ts';
import { parseStepResult } from '../../src/lxd/step-result.ts';
import { runSimulator } from '../../src/simulator/run.ts';
import type { Simulator } from '../../src/simulator/run.ts';
import { repairCluster, requireCluster } from '../support/contract/cluster.ts';
import { SILENT_LOG } from '../support/system/silent-log.ts';

const NEXT = '39480';
const dir = mkdtempSync(join(tmpdir(), 'lockstep-upgrade-run-'));
const transport = createSshTransport({ clock: createClock(), timers: createTimers(), log: SILENT_LOG });
let simulator: Simulator;

beforeAll(async () => {
  simulator = await runSimulator({ scenario: 'upgrade-due', dir, idleMs: 0, heartbeatMs: 1000 });
});

afterAll(async () => {
  await transport.close();
  await simulator.close();
  rmSync(dir, { recursive: true, force: true });
});

async function runOnAllMembers(script: string): Promise<readonly string[]> {
  const cluster = requireCluster(simulator.config);
  return Promise.all(
    cluster.members.map(async (member) => {
      const target = { cluster: cluster.name, member, ssh: { ...cluster.ssh, sudo: true } };
      const outcome = await transport.exec(target, { text: script, timeoutMs: 120_000 });
      if (outcome.kind !== 'exited') return outcome.kind;
      const result = parseStepResult('stage', outcome.stdout, outcome.code);
      return result.kind === 'said' ? result.status : Buffer.from(outcome.stdout).toString();
    }),
  );
}

test('upgrades all members, unblocks snap store access and removes the staged files', async () => {
  expect(
    await runOnAllMembers(`mkdir -p "$LOCKSTEP_ROOT/snap/core24/current"
${buildCallScript(buildStageCall(NEXT))}`),
  ).toEqual(['done', 'done', 'done']);
  const done = await repairCluster(simulator.config, {
    scenario: 'upgrade-due',
    line: '--strategy upgrade',
    strategy: 'upgrade',
  });
  expect(done).toEqual({ strategy: 'upgrade', end: 'succeeded', after: ['in-step'] });
  const state = `snap list lxd | tail -n 1 | tr -s ' '
snap get system store.access 2>&1 | cut -c 1-5
ls "$LOCKSTEP_ROOT/var/lib/lockstep"`;
  for (const output of await runOnAllMembers(state)) expect(output).toMatch(/ 39480 \S+ \S+ .*\nerror\n$/);
}, 300_000);
