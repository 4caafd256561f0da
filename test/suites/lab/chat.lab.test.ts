/**
 * Runs a recovery on real daemons with both chat platforms connected. It is requested on one platform and approved on
 * the other.
 *
 * @covers src/adapters/discord src/adapters/slack src/outbox
 */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { closeAll, type Cleanup } from '../../support/e2e/chat-world.ts';
import { openBothPlatforms, recoverAcross } from '../../support/e2e/two-platforms.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { readImpact, readWorkloadPids } from '../../support/lab/cluster.ts';
import { expectClusterRecovered } from '../../support/lab/assertions.ts';

let lab: Lab;
const cleanup: Cleanup = [];

beforeAll(async () => {
  lab = await startLab();
});

afterEach(() => closeAll(cleanup));

afterAll(async () => {
  await lab.down();
});

test.each([['slack'], ['discord']] as const)(
  'completes a recovery that is requested on %s and approved on the other platform',
  async (platform) => {
    await lab.scenario('downgraded-all');
    const pids = await readWorkloadPids(lab);
    const both = await openBothPlatforms(cleanup, lab.configPath);
    await recoverAcross(both, platform, 'lab');
    await expectClusterRecovered(lab, 313);
    expect(await readWorkloadPids(lab)).toEqual(pids);
    expect(await readImpact(lab)).toEqual([]);
  },
);
