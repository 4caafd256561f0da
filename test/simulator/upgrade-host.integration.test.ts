/**
 * Runs the upgrade scripts on simulated members, under the real `sh` and with files at the paths that the scripts
 * expect.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runSimulator, type Simulator } from '../../src/simulator/run.ts';
import { buildCall } from '../../src/lxd/call.ts';
import { buildCallScript } from '../../src/lxd/program.ts';
import { buildStageCall, buildStagingProgressCall } from '../../src/lxd/staging.ts';
import { createSshTransport } from '../../src/adapters/ssh/transport.ts';
import { createClock } from '../../src/adapters/system/clock.ts';
import { createTimers } from '../../src/adapters/system/timers.ts';
import { requireCluster } from '../support/contract/cluster.ts';
import { SILENT_LOG } from '../support/system/silent-log.ts';

const OLD = '38767';
const NEXT = '39480';
const DIR = 'd="$LOCKSTEP_ROOT/var/lib/lockstep/upgrade"; mkdir -p "$d"';

const dir = mkdtempSync(join(tmpdir(), 'lockstep-upgrade-'));
const transport = createSshTransport({ clock: createClock(), timers: createTimers(), log: SILENT_LOG });
let simulator: Simulator;

beforeAll(async () => {
  simulator = await runSimulator({ scenario: 'upgrade-due', dir, idleMs: 0 });
});

afterAll(async () => {
  await transport.close();
  await simulator.close();
  rmSync(dir, { recursive: true, force: true });
});

async function run(name: string, script: string): Promise<string> {
  const cluster = requireCluster(simulator.config);
  const member = cluster.members.find((one) => one.name === name)!;
  const outcome = await transport.exec(
    { cluster: cluster.name, member, ssh: { ...cluster.ssh, sudo: true } },
    { text: script, timeoutMs: 60_000 },
  );
  return 'stdout' in outcome
    ? Buffer.from(outcome.stdout).toString() + Buffer.from(outcome.stderr).toString()
    : JSON.stringify(outcome);
}

test('the staging script downloads the same file on each member and reports its version, checksum and size', async () => {
  const [first, second] = await Promise.all(
    ['m1', 'm2'].map((name) => run(name, buildCallScript(buildStageCall(NEXT)))),
  );
  expect(first).toMatch(new RegExp(`revision=${NEXT} version=5\\.21\\.5-8f1d0c2 sha256=[0-9a-f]{64} bytes=32000000`));
  expect(second).toBe(first);
  expect(await run('m1', buildCallScript(buildStagingProgressCall()))).toContain(
    'at=staged bytes=32000000 of=32000000',
  );
  const staged = await run('m1', `${DIR}; cat "$d/staged"; ls "$d/read"/*`);
  expect(staged).toMatch(/base=core24\nhas-base=yes\nsnapd-wanted=2\.39\nsnapd=2\.63\n/);
});

test('the staged revision can be installed, and the previous snap file can be kept', async () => {
  const install = `${DIR}
ln "$LOCKSTEP_ROOT/var/lib/snapd/snaps/lxd_${OLD}.snap" "$d/" && echo linked
snap ack "$d/lxd_${NEXT}.assert" && snap install --no-wait "$d/lxd_${NEXT}.snap"
until [ "$(readlink "$LOCKSTEP_ROOT/snap/lxd/current")" = ${NEXT} ]; do sleep 0.2; done
cmp "$d/read/sbin/lxd" "$LOCKSTEP_ROOT/snap/lxd/current/sbin/lxd" && echo same`;
  expect(await run('m1', install)).toBe('linked\n1\nsame\n');
});

test('snap info also lists the latest revision of another track', async () => {
  expect(await run('m3', 'snap info lxd')).toMatch(
    /^ {2}5\.21\/stable: 5\.21\.5-.*\n {2}6\/stable: 6\.7-\S+ \S+ \(41012\) /m,
  );
});

test('a systemd timer on the member unblocks snap store access without Lockstep', async () => {
  const prepare = buildCallScript(buildCall('prepare-upgrade', { revision: NEXT, member: 'm3', timeout: 60 }));
  const script = `${DIR}
${prepare.replace('+ STORE_BLOCK_TTL_S', '+ 2')}snap get system store.access
while [ -e "$LOCKSTEP_ROOT/etc/systemd/system/lockstep-store.timer" ]; do sleep 0.1; done
snap get system store.access; systemctl is-active lockstep-store.timer`;
  expect(await run('m3', script)).toMatch(
    /^lockstep-result .* status=done store=ours\noffline\n(?!offline)[^]*inactive\n/,
  );
});

test('refuses a script with a Lockstep path that is not prefixed by LOCKSTEP_ROOT', async () => {
  expect(await run('m3', 'ls /var/lib/lockstep/upgrade')).toContain('not prefixed with LOCKSTEP_ROOT');
});
