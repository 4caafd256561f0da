/**
 * A month's updates on real members that are configured as an Ubuntu server, in `restricted` mode and with default
 * settings. The packages are Debian's: Ubuntu itself does not run. Every result is read on the members.
 *
 * @covers src/lxd/member/lib/pending-updates.sh src/lxd/member/commands/stage-updates.sh src/lxd/member/steps/install-updates.sh
 * @covers src/lxd/member/scripts/install-updates.sh src/lxd/member/scripts/run-offline.sh
 * @covers test/tools/lab/real/ubuntu* test/tools/lab/updates
 */
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectSucceeded } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import { findApproval, runConsole } from '../../support/lab/console.ts';
import { listOutdatedProcesses, listRebooted, readBootIds } from '../../support/lab/host-updates.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { runOnAll } from '../../tools/lab/updates/mirror.ts';
import { offerUpdate } from '../../tools/lab/updates/offers.ts';
import { findInterruption, readPingLogs, startPings, waitForReplies } from '../../tools/lab/updates/pings.ts';

const ALL = ['m1', 'm2', 'm3'];
const TEST_MS = 2_400_000;
const MONTH = ['libc6', 'netplan.io', 'sudo', 'systemd', 'udev'];
/** Its only update is phased, and none of the members is in the phase. */
const PHASED = 'hostname';
/** Prints the running services, except those of login sessions. */
const LIST_SERVICES = `systemctl list-units --type=service --state=running --plain --no-legend | awk '$1 !~ /^user@/ { print $1 }'`;

let lab: Lab;
let config: string;
let data: string;

const type = (...commands: readonly string[]) => runConsole({ config, data, as: 'alice', commands });
const run = async (request: string) => type('/as bob', findApproval(await type(request)));

/** Returns the installed version and apt's candidate of each package. */
async function readPolicy(member: string, names: readonly string[]) {
  const policy = await lab.must(member, `apt-cache policy ${names.join(' ')}`);
  const entries = [...policy.matchAll(/^(\S+):\n +Installed: (\S+)\n +Candidate: (\S+)/gm)];
  return entries.map(([, name, installed, candidate]) => ({ name, installed, candidate }));
}

async function listOutdatedPackages(member: string, names: readonly string[]): Promise<readonly string[]> {
  const policy = await readPolicy(member, names);
  expect(policy.map(({ name }) => name)).toEqual(names);
  return policy.filter(({ installed, candidate }) => installed !== candidate).map(({ name }) => name);
}

/** Times are in seconds, and the members share this machine's clock. */
async function readJournal(member: string, since: number, filter: string) {
  const lines = await lab.must(member, `journalctl -q -o json --since @${Math.floor(since)} ${filter}`);
  return lines
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line))
    .map((entry) => ({ at: entry['__REALTIME_TIMESTAMP'] / 1e6, unit: entry.UNIT, message: entry.MESSAGE }));
}

async function readEvacuationStart(member: string, since: number): Promise<number> {
  const calls = await readJournal(member, since, '-t lockstep-member');
  const evacuation = calls.find(({ message }) => /\bevacuate\b/.test(message));
  if (evacuation === undefined) throw new Error(`${member} was not evacuated: ${JSON.stringify(calls)}`);
  return evacuation.at;
}

/** A restart also logs a stop. */
async function listStoppedUnits(member: string, since: number, until: number): Promise<readonly string[]> {
  const stops = await readJournal(member, since, '_PID=1 JOB_TYPE=stop JOB_TYPE=restart');
  return stops.filter(({ at }) => at < until).map(({ unit }) => unit);
}

describe('members like an Ubuntu server', { timeout: TEST_MS }, () => {
  beforeAll(() => preparePackaging('incus', 'ubuntu'), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab({ kind: 'real', packaging: 'incus', system: 'ubuntu' });
  });
  beforeEach(async () => {
    await lab.reset();
    data = newDirectory();
    config = await setUpAccess(lab, 'restricted');
  });
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());

  test("a month's updates with systemd interrupt no instance's network before its host is evacuated", async () => {
    await startPings(lab);
    await offerUpdate(lab, 'ubuntu-month');
    for (const member of ALL) expect(await listOutdatedPackages(member, MONTH)).toEqual(MONTH);
    const [bootIds, services] = [await readBootIds(lab), await runOnAll(lab, LIST_SERVICES)];
    const start = Date.now() / 1000;

    expectSucceeded(await run('update-hosts lab'));

    expect(await listRebooted(lab, bootIds)).toEqual(ALL);
    await waitForReplies(lab);
    for (const [index, { name, host }] of lab.members.entries()) {
      const evacuation = await readEvacuationStart(name, start);
      const lastChange = Number(await lab.must(name, 'stat -c %.3Y /var/log/dpkg.log'));
      expect(lastChange, `${name} installs before its evacuation`).toBeLessThan(evacuation);
      for (const log of await readPingLogs(lab, name)) {
        // The last request before the stop can be up to one interval older than the evacuation.
        expect(findInterruption(log, start), `the first gap of ${log.container}`).toBeGreaterThan(evacuation - 0.2);
      }

      const running = services[index].split('\n');
      expect(running).toEqual(expect.arrayContaining(['systemd-networkd.service', 'unattended-upgrades.service']));
      const stopped = await listStoppedUnits(name, start, evacuation);
      expect(stopped.filter((unit) => running.includes(unit))).toEqual([]);

      expect(await listOutdatedPackages(name, [...MONTH, PHASED])).toEqual([PHASED]);
      expect(await lab.must(name, 'networkctl status -n 0 br0')).toMatch(
        new RegExp(`Network File: \\S+netplan-br0.*State: routable \\(configured\\).*Address: ${host}\\b`, 's'),
      );
    }
    expect(await runOnAll(lab, 'dpkg --audit')).toEqual(['', '', '']);
    expect(await listOutdatedProcesses(lab)).toEqual(['', '', '']);

    // Without Lockstep, needrestart does restart services here. OpenSSL's own scripts restart none.
    const reinstallation = Date.now() / 1000;
    await lab.must('m1', 'DEBIAN_FRONTEND=noninteractive apt-get -qy install --reinstall libssl3t64');
    expect(await listStoppedUnits('m1', reinstallation, Infinity)).toContain('ssh.service');
  });

  test('--security installs a security fix that lies below a phased version', async () => {
    await offerUpdate(lab, 'ubuntu-month');
    expect(await lab.must('m1', 'apt-cache policy sudo')).toMatch(
      /\+ubuntu2 500 \(phased 10%\)\n.* noble-updates\/.*\n.*\+ubuntu1 500\n.* noble-security\//,
    );

    expectSucceeded(await run('update-hosts lab --security'));

    for (const member of ALL) {
      expect(await listOutdatedPackages(member, ['libc6', 'systemd', PHASED])).toEqual(['systemd', PHASED]);
      expect((await readPolicy(member, ['sudo']))[0].installed).toMatch(/\+ubuntu[12]$/);
    }
  });
});
