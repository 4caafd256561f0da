/**
 * Kills Lockstep with SIGKILL during each disaster operation: after every step that changes a member, before the step
 * that must not be repeated blindly, and in the middle of a file transfer. The run must still reach its verified end.
 *
 * @covers src/engine src/procedures/recover-quorum src/procedures/remove src/procedures/renew-certificate src/procedures/resync
 */
import { randomBytes } from 'node:crypto';
import { existsSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { afterEach, describe, expect, test } from 'vitest';
import { TRANSFER_CHUNK_BYTES } from '../../../src/lxd/transfer.ts';
import { GLOBAL_DIR } from '../../../src/simulator/model/raft-log.ts';
import { COMMON_DIR } from '../../../src/simulator/model/world.ts';
import {
  RECOVERY_OF_FIVE,
  REMOVAL,
  RENEWAL_AFTER_EXPIRY,
  RENEWAL_IN_TIME,
  RESYNC,
} from '../../support/e2e/disasters.ts';
import { expectBackups, expectRunState, holdAt, requestRun, typeAs } from '../../support/e2e/disasters.ts';
import { openSimulatedConsole } from '../../support/e2e/simulated-console.ts';
import { type DataOf, killConsoles } from '../../support/lab/console.ts';
import type { HoldPoint } from './child.ts';

/** Lockstep continues an interrupted run by itself only three times. Otherwise this is refused, and changes nothing. */
const RESUME = 'resume retry';

/**
 * After these kills, Lockstep waits for the step's timeout before it concludes that the step did not run. They are
 * therefore limited to the steps that matter most.
 */
const SLOW_KILLS: readonly HoldPoint[] = [
  { failpoint: 'after-intent', step: '3-rewrite-raft' },
  { failpoint: 'mid-transfer', step: '5-receive-file' },
  { failpoint: 'after-intent', step: '3-remove-member' },
  { failpoint: 'after-intent', step: '3-reset-database' },
  { failpoint: 'after-intent', step: '4-install-certificate' },
];

function listKillPoints({ steps }: DataOf<'plan'>): readonly HoldPoint[] {
  const changing = new Set(steps.filter(({ effect }) => effect !== 'read').map(({ id }) => id));
  return [...changing].flatMap((step): readonly HoldPoint[] => [
    ...SLOW_KILLS.filter((point) => point.step === step),
    { failpoint: 'after-exec', step },
  ]);
}

afterEach(killConsoles);

describe.skipIf(process.platform !== 'linux')('on the simulator', () => {
  test.each([
    { access: 'restricted', kills: 6, ...REMOVAL },
    { access: 'shell', kills: 11, ...RECOVERY_OF_FIVE },
    { access: 'restricted', kills: 6, ...RESYNC },
    { access: 'shell', kills: 5, ...RENEWAL_IN_TIME },
    { access: 'restricted', kills: 8, ...RENEWAL_AFTER_EXPIRY },
  ] as const)('$scenario is resolved in $access mode despite $kills kills', async ({ access, kills, ...disaster }) => {
    const cluster = await openSimulatedConsole(access, disaster.scenario);
    const run = await requestRun(cluster, disaster);
    const points = [...listKillPoints(run.plan), { failpoint: 'before-verify' } as const];
    expect(points).toHaveLength(kills);
    for (const [index, point] of points.entries()) {
      const held = await holdAt(cluster, point, index === 0 ? disaster.approval : RESUME);
      await held.kill();
    }
    expectRunState(await typeAs(cluster, 'bob', RESUME), 'succeeded');
    run.expectResolved();
  });

  test('a transfer that loses data halfway installs nothing, and is repeated on retry', async () => {
    const cluster = await openSimulatedConsole('shell', RECOVERY_OF_FIVE.scenario);
    // dqlite ignores the metadata of a snapshot that does not exist, but it is copied with the log.
    const padding = `${GLOBAL_DIR}/snapshot-1-1-1.meta`;
    writeFileSync(cluster.locate('m4', padding), randomBytes(1.5 * TRANSFER_CHUNK_BYTES));
    const run = await requestRun(cluster, RECOVERY_OF_FIVE);
    const held = await holdAt(cluster, { failpoint: 'mid-transfer' }, RECOVERY_OF_FIVE.approval);
    const draft = cluster.locate('m3', `${COMMON_DIR}/lockstep/${run.id}/transfer-database.draft`);
    expect(statSync(draft).size).toBe(TRANSFER_CHUNK_BYTES);
    truncateSync(draft, TRANSFER_CHUNK_BYTES / 2);

    expectRunState(await held.release(), 'paused');
    expect(existsSync(cluster.locate('m3', padding))).toBe(false);
    expect(cluster.world.state.members.filter(({ daemon }) => daemon !== null)).toEqual([]);
    expectBackups(cluster, run.id, RECOVERY_OF_FIVE.survivors);

    expectRunState(await typeAs(cluster, 'alice', RESUME), 'succeeded');
    run.expectResolved();
  });
});
