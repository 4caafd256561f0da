/** A whole upgrade on rehearsal members: staged, planned, approved by a second person, carried out, verified and tidied up. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createSshTransport } from '../../src/adapters/ssh/transport.ts';
import { createClock } from '../../src/adapters/system/clock.ts';
import { createTimers } from '../../src/adapters/system/timers.ts';
import { STAGE_KIND, buildStageScript } from '../../src/lxd/staging.ts';
import { parseStepResult } from '../../src/lxd/step-result.ts';
import { runSimulator } from '../../src/simulator/run.ts';
import type { Simulator } from '../../src/simulator/run.ts';
import { repairCluster, requireCluster } from '../contract/cluster.ts';
import { SILENT } from '../support/silent-log.ts';

const NEXT = '39480';
const dir = mkdtempSync(join(tmpdir(), 'lockstep-upgrade-run-'));
const transport = createSshTransport({ clock: createClock(), timers: createTimers(), log: SILENT });
let rehearsal: Simulator;

beforeAll(async () => {
  rehearsal = await runSimulator({ scenario: 'upgrade-due', dir, idleMs: 0 });
});

afterAll(async () => {
  await transport.close();
  await rehearsal.close();
  rmSync(dir, { recursive: true, force: true });
});

async function onEach(text: string): Promise<readonly string[]> {
  const cluster = requireCluster(rehearsal.config);
  return Promise.all(
    cluster.members.map(async (member) => {
      const target = { cluster: cluster.name, member, ssh: { ...cluster.ssh, sudo: true } };
      const outcome = await transport.exec(target, { text, timeoutMs: 120_000 });
      if (outcome.kind !== 'exited') return outcome.kind;
      const result = parseStepResult(STAGE_KIND, outcome.stdout, outcome.code);
      return result.kind === 'said' ? result.status : Buffer.from(outcome.stdout).toString();
    }),
  );
}

test('all members get the new LXD, keep their cohort and find the store open', async () => {
  expect(
    await onEach(`mkdir -p "$LOCKSTEP_ROOT/snap/core24/current"
${buildStageScript({ revision: NEXT })}`),
  ).toEqual(['done', 'done', 'done']);
  const done = await repairCluster(rehearsal.config, {
    scenario: 'upgrade-due',
    line: '--strategy upgrade',
    strategy: 'upgrade',
  });
  expect(done).toEqual({ strategy: 'upgrade', end: 'succeeded', after: ['in-step'] });
  const state = `snap list lxd | tail -n 1 | tr -s ' '
snap get system store.access 2>&1 | cut -c 1-5
ls "$LOCKSTEP_ROOT/var/lib/lockstep"`;
  for (const said of await onEach(state)) expect(said).toMatch(/ 39480 \S+ \S+ .*\nerror\n$/);
}, 300_000);
