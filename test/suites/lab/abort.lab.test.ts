/**
 * Checks that no member changes its revision after an upgrade is aborted. The channel offers the new build, so a member
 * whose snap store access was unblocked too early would refresh itself.
 *
 * @covers commands/abort.ts commands/upgrade.ts src/engine/completion src/lxd/member/lib/store-access.sh
 * @covers src/procedures/upgrade
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { fetchPair, startLab } from '../../tools/lab/lab.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import { formatConsoleResult, holdConsole, requireLastData } from '../../support/lab/console.ts';

const [OLD, NEW] = ['502', '503'];
/** LXD refreshes an outdated member within a minute, so the test has to wait to show that this does not happen. */
const OBSERVED_MS = 120_000;
/** One stage for each partly upgraded state. In the others, the state of the store block is enough. */
const OBSERVED_STAGES = ['4-install-staged', '7-install-staged'];

let lab;
beforeAll(async () => {
  await fetchPair();
  lab = await startLab({ members: 3 });
});
afterEach(cleanUpTest);
afterAll(() => lab.down());

const onEach = (command) => Promise.all(lab.members.map(({ name }) => lab.must(name, command)));

/**
 * Sets the abort flag directly in the database. The held console locks the data directory, so a second console cannot
 * run `abort`.
 */
function requestAbort(data) {
  const database = openDatabase(join(data, 'lockstep.db'), { timeout: 5000 });
  database.exec("UPDATE run SET abort_requested_by = 'alice'");
  database.close();
}

test.each([
  { stage: '1-back-up', installed: 0 },
  { stage: '3-prepare-upgrade', installed: 0 },
  { stage: '4-install-staged', installed: 1 },
  { stage: '7-install-staged', installed: 2 },
  { stage: '9-install-staged', installed: 3 },
  { stage: '12-tidy-upgrade', installed: 3 },
])('no member refreshes itself after an abort during $stage', async ({ stage, installed }) => {
  const data = newDirectory();
  await lab.reset();
  await Promise.all(lab.members.map(({ name }) => lab.offer(name, NEW)));
  const commands = ['upgrade lab', '/as bob', 'approve'];
  const held = await holdConsole(
    { config: lab.configPath, data, as: 'alice', commands },
    { failpoint: 'after-intent', step: stage },
  );
  requestAbort(data);
  const end = await held.release();
  const { state, steps } = requireLastData(end, 'run');
  expect(state, formatConsoleResult(end)).toBe('aborted');
  const upgraded = steps
    .filter((step) => step.id.endsWith('install-staged') && step.state === 'done')
    .map(({ member }) => member);
  expect(upgraded).toHaveLength(installed);

  if (OBSERVED_STAGES.includes(stage)) await sleep(OBSERVED_MS);
  expect(await onEach('readlink /snap/lxd/current')).toEqual(
    lab.members.map(({ name }) => (upgraded.includes(name) ? NEW : OLD)),
  );
  const stores = await onEach(
    'echo $(snap get system store.access 2>/dev/null) $(systemctl is-active lockstep-store.timer)',
  );
  // No timer is left running. If all members are upgraded, the block depends on whether LXD was ready.
  const [open, blocked] = ['inactive', 'offline inactive'];
  const allowed = { 0: [open], 1: [blocked], 2: [blocked], 3: [open, blocked] }[installed];
  for (const store of stores) expect(allowed).toContain(store);
});
