/**
 * Tests that the members' timers finish an upgrade only if Lockstep is gone. No console runs while the time passes.
 *
 * @covers src/engine/completion src/engine/lease src/lxd/member/commands/upgrade-timer.sh
 * @covers src/lxd/member/lib/store-access.sh src/lxd/member/lib/restore-settings.sh
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { HOUR_MS } from '../../src/domain/time/units.ts';
import { buildLayout } from '../../src/simulator/host/layout.ts';
import { advance } from '../../src/simulator/model/advance.ts';
import { runSimulator, type Simulator } from '../../src/simulator/run.ts';
import { getRunCardJson, holdConsole, killConsoles, requireLastData, runConsole } from '../support/lab/console.ts';

const NEW = '39480';
const ALL = ['m1', 'm2', 'm3'];
const APPROVE = ['/as bob', 'approve'];

let dir: string;
let simulator: Simulator;
let old: string;

const getPath = (member: string, path: string) => join(buildLayout(join(dir, 'cluster')).rootOf(member), path);
const asAlice = (...commands: readonly string[]) => ({
  config: simulator.config,
  data: join(dir, 'data'),
  as: 'alice',
  commands,
});
const type = (...commands: readonly string[]) => runConsole(asAlice(...commands));
const listRevisions = () => simulator.world.state.members.map(({ revision }) => revision).toSorted();
const listBlocked = () =>
  simulator.world.state.members
    .filter(({ host }) => host.settings['store.access'] === 'offline')
    .map(({ name }) => name);

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'lockstep-timers-'));
  simulator = await runSimulator({ scenario: 'upgrade-due', dir: join(dir, 'cluster'), idleMs: 0, heartbeatMs: 1000 });
  [old] = listRevisions();
  for (const member of ALL) mkdirSync(getPath(member, 'snap/core24/current'), { recursive: true });
});

afterEach(async () => {
  await killConsoles();
  await simulator.close();
  rmSync(dir, { recursive: true, force: true });
});

function holdAfterCanary() {
  return holdConsole(asAlice('upgrade rehearsal', ...APPROVE), { failpoint: 'after-outcome', step: 'check-upgraded' });
}

async function pauseAfterCanary(): Promise<void> {
  const held = await holdAfterCanary();
  for (const member of ALL) rmSync(getPath(member, `var/lib/lockstep/upgrade/lxd_${NEW}.snap`));
  expect(requireLastData(await held.release(), 'run').state).toBe('paused');
}

async function abortAfterCanary(): Promise<void> {
  await pauseAfterCanary();
  expect(requireLastData(await type('abort'), 'run').state).toBe('aborted');
}

/** A timer's command is a real process, which must end before the second hour. */
async function passTwoHours(): Promise<void> {
  const { world } = simulator;
  const armed = world.state.members.filter(({ host }) => host.timers.length > 0).map(({ name }) => name);
  advance(world, world.state.now + HOUR_MS);
  await expect.poll(() => listBlocked().filter((name) => armed.includes(name)), { timeout: 30_000 }).toEqual([]);
  advance(world, world.state.now + HOUR_MS);
}

test.each([
  ['aborted', abortAfterCanary],
  ['paused', pauseAfterCanary],
])('an upgrade that is %s after the canary has changed no other member two hours later', async (_state, interrupt) => {
  await interrupt();
  await passTwoHours();
  expect([listRevisions(), listBlocked()]).toEqual([[old, old, NEW], ALL]);
});

test('the members finish the upgrade by themselves if Lockstep is killed after the canary', async () => {
  await (await holdAfterCanary()).kill();
  await passTwoHours();
  expect([listRevisions(), listBlocked()]).toEqual([[NEW, NEW, NEW], []]);
});

test.each(['finishing', 'rolling back'])('status warns after an abort, and %s unblocks the store', async (way) => {
  const target = way === 'finishing' ? NEW : old;
  await abortAfterCanary();
  const { findings, remediation } = requireLastData(await type('status rehearsal'), 'status');
  expect(findings.map(({ kind }) => kind)).toContain('refresh-blocked-by-lxd');
  expect(remediation[0]?.instructions).toContain(`upgrade rehearsal --to ${NEW}`);
  expect(findings).toContainEqual(expect.objectContaining({ kind: 'store-closed', severity: 'warning', members: ALL }));
  const end = await type(`upgrade rehearsal --to ${target}`, ...APPROVE);
  expect(requireLastData(end, 'run').state, getRunCardJson(end)).toBe('succeeded');
  expect([listRevisions(), listBlocked()]).toEqual([[target, target, target], []]);
});

test('the plan, the result and the timeline say how long upgraded members wait', async () => {
  const end = await type('upgrade rehearsal', ...APPROVE, 'timeline rehearsal');
  const { downtimeMs, waitMs } = requireLastData(end, 'run').upgrade;
  const readCard = (kind: string) => JSON.stringify(end.lines.findLast(({ data }) => data?.kind === kind).message);
  expect(waitMs).toBeGreaterThan(downtimeMs);
  expect(readCard('plan')).toContain('Upgraded members wait up to 3 min for the rest');
  for (const kind of ['run', 'timeline']) expect(readCard(kind)).toMatch(/Upgraded members waited up to \d+ (?:s|min)/);
});
