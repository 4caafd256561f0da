/** Commands for snapd and apt. */
import { expect } from 'vitest';
import { REVISIONS } from '../../../tools/lab/machines.ts';
import { reachScenario } from '../../../tools/lab/scenarios.ts';
import { changesDone, isDaemonWaiting, withShortStops } from '../../../tools/lab/state.ts';
import { offerRebuild, readVersion } from './apt.ts';
import { ALL, type CommandCase, type Session } from './session.ts';

const IS_ACTIVATING = 'systemctl is-active snap.lxd.activate.service | grep -x activating';

async function readSnap(s: Session, name: string): Promise<Readonly<Record<string, unknown>>> {
  return JSON.parse(await s.lab.must('m1', `curl -sS --unix-socket /run/snapd.socket http://snapd/v2/snaps/${name}`))
    .result;
}

async function changeSettings(s: Session): Promise<void> {
  const pid = await s.readPid('m1');
  await s.paste('m1', { of: 'release-hold' });
  expect(await readSnap(s, 'lxd')).not.toHaveProperty('hold');
  await s.paste('m1', { of: 'hold-refreshes' });
  await s.paste('m1', { of: 'hold-snaps', snaps: ['core22', 'snapd'] });
  await s.lab.must('m1', 'snap refresh --hold');
  expect(await s.lab.must('m1', 'snap refresh --time')).toContain('hold: forever');
  await s.paste('m1', { of: 'release-system-hold' });
  expect(await s.lab.must('m1', 'snap refresh --time')).not.toContain('hold:');

  await s.lab.must('m1', 'snap set system store.access=offline');
  await s.paste('m1', { of: 'unblock-store' });
  expect(await s.succeeds('m1', 'snap get system store.access')).toBe(false);
  await s.paste('m1', { of: 'switch-channel', channel: '5.0/stable' });
  await s.paste('m1', { of: 'restore-cohort' });

  expect(await s.readPid('m1')).toBe(pid);
  await s.expectUntouched();
  await s.rebootAndExpectRunning('m1');
  expect(await readSnap(s, 'lxd')).toMatchObject({ 'tracking-channel': '5.0/stable', 'cohort-key': '+' });
  for (const name of ['lxd', 'core22', 'snapd']) expect((await readSnap(s, name))['hold']).toMatch(/^2[23]\d\d-/);
}

/** A `snap start` waits for a daemon that is not ready. Failing that change would make snapd shut the member down. */
async function endStuckStart(s: Session): Promise<void> {
  await s.isolate('m3');
  const change = await s.lab.must('m3', 'snap start lxd --no-wait');
  await s.waitFor('m3', IS_ACTIVATING);
  expect(await s.paste('m3', { of: 'show-change', change })).toContain('Doing');
  await s.paste('m3', { of: 'kill' });
  await s.waitFor('m3', `snap changes | grep -E '^${change} +Done '`);

  const readSnapdPid = () => s.lab.must('m3', 'systemctl show -P MainPID snapd');
  const before = await readSnapdPid();
  await s.paste('m3', { of: 'restart-snapd' });
  expect(['0', before]).not.toContain(await readSnapdPid());
  await s.reconnect('m3');
  await s.waitUntilReady('m3');
  await s.expectUntouched(['m3']);
}

async function repairSnap(s: Session): Promise<void> {
  await s.lab.must('m1', 'snap disable lxd');
  await s.paste('m1', { of: 'enable-snap' });
  await s.expectRunning('m1');
  await s.rebootAndExpectRunning('m1');

  const pid = await s.readPid('m2');
  await s.lab.must('m2', 'umount -l /snap/lxd/x1');
  await s.paste('m2', { of: 'remount', revision: 'x1' });
  expect(await s.lab.must('m2', 'snap list lxd')).not.toContain('broken');
  await s.expectRunning('m2');
  expect(await s.readPid('m2')).toBe(pid);
  await s.expectUntouched(['m2']);
  await s.rebootAndExpectRunning('m2');

  await s.lab.must(
    'm3',
    "snap stop lxd && find /etc/systemd/system -name 'snap.lxd.*' -delete && systemctl daemon-reload",
  );
  await s.paste('m3', { of: 'rewrite-units' });
  await s.expectRunning('m3');
  await s.rebootAndExpectRunning('m3');
}

/** The members have the newer LXD as revision x1, and get the older one as x2. */
async function refreshSnap(s: Session): Promise<void> {
  const refresh = (member: string) => s.paste(member, { of: 'refresh', revision: 'x1', isDevmode: true });
  await reachScenario(s.lab, 'downgraded-all');
  await s.lab.putPatch('m1', `UPDATE nodes SET api_extensions=${REVISIONS['501'].extensions};`);
  await s.lab.waitUntil('the downgrades have finished', () => changesDone(s.lab, ALL));
  await s.waitUntilReady(...ALL);

  const change = (await refresh('m3')).trim();
  await s.lab.waitUntil('m3 waits for the others', () => isDaemonWaiting(s.lab, 'm3'));
  await s.waitFor('m3', IS_ACTIVATING);
  // This LXD does not exit while it waits, so the stop script would take 320 s to kill it.
  const restoreLimit = await s.lab.limitStop('m3', 5);
  await s.paste('m3', { of: 'abort-change', change });
  await s.paste('m3', { of: 'stop-activation' });
  await s.waitFor('m3', `snap changes | grep -E '^${change} +(Error|Undone) '`);
  expect(await s.lab.must('m3', 'readlink /snap/lxd/current')).toBe('x2');
  await s.waitUntilReady('m3');
  await restoreLimit();

  await withShortStops(s.lab, ALL, async () => {
    await Promise.all(ALL.map(refresh));
  });
  await s.waitUntilReady(...ALL);
  await s.expectUntouched();
  await s.rebootAndExpectRunning('m3');
  for (const member of ALL) expect(await s.lab.must(member, 'readlink /snap/lxd/current')).toBe('x1');
}

/**
 * The package's script restarts the service and its socket. While the socket starts, the service has no daemon and a
 * queued start job. This extends that moment to seconds, and returns a function that removes the delay.
 */
async function delaySocket(s: Session, member: string): Promise<() => Promise<unknown>> {
  const directory = `/run/systemd/system/${s.pkg.socket}.d`;
  const write = `printf '[Socket]\\nExecStartPre=/bin/sleep 5\\n' >${directory}/delay.conf`;
  await s.lab.must(member, `mkdir ${directory} && ${write} && systemctl daemon-reload`);
  return () => s.lab.must(member, `rm -r ${directory} && systemctl daemon-reload`);
}

/** The package's script must not run while the daemon of m3 is starting, whichever command would run it. */
async function configureWhenReady(s: Session, version: string): Promise<void> {
  const readDpkgLog = () => s.lab.must('m3', 'cat /var/log/dpkg.log');
  const before = await readDpkgLog();
  const outputs = await Promise.all([
    s.pasteRefused('m3', { of: 'configure-packages' }),
    s.pasteRefused('m3', { of: 'apt-install', version }),
    s.pasteRefused('m3', { of: 'install-packages', packages: ['sqlite3'] }),
  ]);
  for (const output of outputs) expect(output).toContain(`${s.pkg.service} is not active`);
  expect(await readDpkgLog()).toBe(before);
  expect(await s.lab.must('m3', `dpkg -s ${s.pkg.package}`)).toContain('half-configured');

  await Promise.all([
    s.paste('m3', { of: 'configure-packages' }),
    s.waitFor('m3', "pgrep -fx 'sleep 1'").then(() => s.reconnect('m3')),
  ]);
  await s.paste('m3', { of: 'install-packages', packages: ['sqlite3'] });
}

async function upgradePackages(s: Session): Promise<void> {
  const packages = [s.pkg.package, `${s.pkg.product.toLowerCase()}-client`];
  const offer = async (suffix: string) =>
    (await Promise.all(ALL.map((member) => offerRebuild(s.lab, member, packages, suffix))))[0];
  const [version, newest] = [await offer('+lab1'), await offer('+lab2')];

  async function expectInstalled(wanted: string): Promise<void> {
    await s.waitUntilReady(...ALL);
    for (const member of ALL) {
      for (const name of packages) expect(await readVersion(s.lab, member, name)).toBe(wanted);
      expect(await s.lab.must(member, 'dpkg --audit')).toBe('');
    }
    await s.expectUntouched();
  }

  // apt is killed on m3 while it waits for a daemon that cannot reach the others.
  await s.isolate('m3');
  const removeDelay = await delaySocket(s, 'm3');
  const pinned = packages.map((name) => `${name}=${version}`).join(' ');
  await s.lab.must('m3', `systemd-run -q -u upgrade apt-get install -y ${pinned}`);
  const waitsForDaemon = `pgrep -f '[/]${s.pkg.package}.postinst configure' && pgrep -f '^[^ ]*systemctl .*start'`;
  await s.waitFor('m3', waitsForDaemon);
  await s.lab.must('m3', 'systemctl kill -s KILL upgrade');
  await configureWhenReady(s, version);
  await removeDelay();

  // The lists do not have the version yet, and another source is dead.
  for (const member of ALL) {
    await s.lab.must(
      member,
      "rm -r /var/lib/apt/lists/*; echo 'deb [trusted=yes] file:/opt/lab/gone ./' >>/etc/apt/sources.list",
    );
  }
  await Promise.all(['m1', 'm2'].map((member) => s.paste(member, { of: 'apt-install', version, packages })));
  await expectInstalled(version);

  // A daemon that has failed to start is not waited for, because it may need the upgrade.
  const removeCause = await s.breakStart('m2');
  await s.waitFor('m2', `systemctl show -P MainPID ${s.pkg.service} | grep -x 0`);
  await s.lab.must('m2', `systemd-run -q -u upgrade apt-get install -y --reinstall ${pinned}`);
  await s.waitFor('m2', waitsForDaemon);
  await s.paste('m2', { of: 'release-apt' });
  await s.waitFor('m2', '! systemctl is-active upgrade');
  await removeCause();
  await Promise.all(ALL.map((member) => s.paste(member, { of: 'apt-install', version: null })));
  await expectInstalled(newest);
  await s.rebootAndExpectRunning('m3');
}

export const PACKAGE_CASES: readonly CommandCase[] = [
  {
    name: 'snapd: holds, channels and a stuck change',
    on: ['snap'],
    variants: [
      ...['hold-refreshes', 'hold-snaps', 'release-hold', 'release-system-hold', 'unblock-store', 'switch-channel'],
      ...['restore-cohort', 'show-change', 'kill', 'restart-snapd'],
    ],
    async run(s) {
      await changeSettings(s);
      await endStuckStart(s);
    },
  },
  {
    name: 'repair: a snap that is disabled, unmounted or without units',
    variants: ['enable-snap', 'remount', 'rewrite-units'],
    run: repairSnap,
  },
  {
    name: 'refresh: an upgrade that is stuck on one member, and then one of all',
    variants: ['refresh+isDevmode', 'abort-change', 'stop-activation'],
    run: refreshSnap,
  },
  {
    name: 'apt: an interrupted upgrade, and a whole one',
    on: ['incus', 'lxd'],
    variants: ['configure-packages', 'install-packages', 'release-apt', 'apt-install', 'apt-install+version'],
    run: upgradePackages,
  },
];
