/**
 * The lab's scenarios. Each starts from a healthy cluster on revision 502, waits until its state is reached, and
 * returns a one-line description of that state. Impact events from the setup, such as instances stopped by `snap stop`,
 * are cleared so that tests see only later events.
 */
import { DATABASE, type Machines } from './machines.ts';
import {
  allDaemonsReady,
  changesDone,
  areCrashLooping,
  killMember,
  ensureStuckChange,
  downgradeCleanly,
  journalContains,
  areListedAs,
  readNodeRows,
  isDaemonReady,
  setHealing,
  stopSnaps,
  isDaemonWaiting,
  waitUntilSettled,
  withShortStops,
} from './state.ts';

const BEHIND = 'version is behind';
const LOWER_COUNT_SQL = 'UPDATE nodes SET api_extensions=313;';

type ScenarioSetup = (lab: Machines, names: readonly string[], first: string, last: string) => Promise<string>;

export const SCENARIO_NAMES = [
  'healthy',
  'upgraded',
  'downgraded-all',
  'downgraded-one',
  'downgraded-minority-patched',
  'upgrade-waiting',
  'stale-while-serving',
  'stopped-all',
  'dead-row',
  'dead-row-waiting',
  'quorum-lost',
  'schema-newer',
  'partition',
  'leftover-patch',
  'bad-patch',
  'disk-full',
  'host-key-changed',
  'slow-member',
  'clock-offset',
  'mixed-binaries',
  'sudo-refused',
  'auto-refresh-not-held',
  'newer-in-channel',
  'evacuated',
  'refresh-in-progress',
  'healing-on',
] as const;

export type ScenarioName = (typeof SCENARIO_NAMES)[number];

const SCENARIOS: Readonly<Record<ScenarioName, ScenarioSetup>> = {
  healthy: async () => 'all members are ONLINE on 502, refreshes are held',
  upgraded,
  'downgraded-all': downgradedAll,
  'downgraded-one': downgradedOne,
  'downgraded-minority-patched': minorityPatched,
  'upgrade-waiting': upgradeWaiting,
  'stale-while-serving': staleWhileServing,
  'stopped-all': stoppedAll,
  'dead-row': deadRow,
  'dead-row-waiting': deadRowWaiting,
  'quorum-lost': quorumLost,
  'schema-newer': schemaNewer,
  partition,
  'leftover-patch': leftoverPatch,
  'bad-patch': badPatch,
  'disk-full': diskFull,
  'host-key-changed': hostKeyChanged,
  'slow-member': slowMember,
  'clock-offset': clockOffset,
  'mixed-binaries': mixedBinaries,
  'sudo-refused': sudoRefused,
  'auto-refresh-not-held': notHeld,
  'newer-in-channel': newerInChannel,
  evacuated,
  'refresh-in-progress': refreshInProgress,
  'healing-on': healingOn,
};

export function isScenarioName(word: string): word is ScenarioName {
  return SCENARIO_NAMES.some((name) => name === word);
}

export async function reachScenario(lab: Machines, name: ScenarioName): Promise<string> {
  const names = lab.members.map((member) => member.name);
  const setUp: ScenarioSetup = SCENARIOS[name];
  const description = await setUp(lab, names, names[0] ?? 'm1', names.at(-1) ?? 'm1');
  await lab.clearImpact();
  return description;
}

async function downgradedAll(lab: Machines, names: readonly string[]): Promise<string> {
  // Of two members, only the first votes. Once downgraded, it exits so soon after its election that the second would
  // wait for a leader, and its refresh could hang.
  const groups = names.length === 2 ? [names.slice(1), names.slice(0, 1)] : [names];
  for (const group of groups) {
    await withShortStops(lab, group, () => lab.refresh(group, '501'));
    await repeatUndoneDowngrades(lab, group);
  }
  await lab.waitUntil('all members crash-loop', () => areCrashLooping(lab, names, BEHIND));
  return `${names.join(', ')} run 501 and crash-loop ("${BEHIND}"); the database records 318 API extensions for every member`;
}

/** As with the official snap, snapd undoes a downgrade if the crash loop disturbs the signed snap's `configure` hook. */
async function repeatUndoneDowngrades(lab: Machines, names: readonly string[]): Promise<void> {
  for (const name of names) {
    if ((await lab.must(name, 'readlink /snap/lxd/current')) !== '502') continue;
    await lab.must(name, "snap tasks --last=refresh | grep -q '^Error.*configure hook'");
    await withShortStops(lab, [name], () => lab.refresh(name, '501'));
  }
}

async function upgraded(lab: Machines, names: readonly string[]): Promise<string> {
  await downgradeCleanly(lab, names, '501');
  await lab.refresh(names, '502');
  await waitUntilSettled(lab);
  return 'all members are ONLINE on 502, with 501 as the previous revision';
}

async function downgradedOne(lab: Machines, names: readonly string[], _first: string, last: string): Promise<string> {
  await lab.refresh(last, '501');
  await lab.waitUntil(`${last} crash-loops`, () => areCrashLooping(lab, [last], BEHIND));
  await lab.waitUntil('the refresh has finished', () => changesDone(lab, [last]));
  await repeatUndoneDowngrades(lab, [last]);
  await lab.waitUntil('the other members are online', () => allDaemonsReady(lab, names.slice(0, -1)));
  return `${last} runs 501 and crash-loops ("${BEHIND}"); the others are online on 502`;
}

async function minorityPatched(lab: Machines, names: readonly string[], first: string, last: string): Promise<string> {
  await downgradedOne(lab, names, first, last);
  await lab.putPatch(last, LOWER_COUNT_SQL);
  await lab.waitUntil(`${last} is online`, () => isDaemonReady(lab, last));
  await lab.waitUntil('all are ONLINE', async () => areListedAs(lab, first, names, 'ONLINE'));
  const counts = new Set((await readNodeRows(lab, first)).map((row) => row.extensions));
  return `all members are ONLINE and the database records ${[...counts].join(', ')} API extensions for each, but only ${last} runs 501: the others will block at their next restart`;
}

async function upgradeWaiting(lab: Machines, names: readonly string[], first: string): Promise<string> {
  await downgradeCleanly(lab, names, '501');
  await lab.refresh(first, '502');
  await lab.waitUntil(`${first} is waiting for the other members`, () => isDaemonWaiting(lab, first));
  await lab.waitUntil('the other members are online', () => allDaemonsReady(lab, names.slice(1)));
  return `${first} runs 502 and waits for the others, which are online on 501; its refresh hangs in "Start snap services"`;
}

async function staleWhileServing(lab: Machines, names: readonly string[], first: string): Promise<string> {
  const others = names.slice(1);
  await downgradeCleanly(lab, names, '501');
  const list = others.map((name) => `'${name}'`).join(',');
  await lab.runSql(first, `UPDATE nodes SET api_extensions=318 WHERE name IN (${list})`);
  await Promise.all(others.map((name) => lab.must(name, 'systemctl reload snap.lxd.daemon.service')));
  await lab.waitUntil('the others crash-loop', () => areCrashLooping(lab, others, BEHIND));
  await lab.waitUntil(`${first} is online`, () => isDaemonReady(lab, first));
  return `all run 501; ${others.join(', ')} were downgraded and crash-loop, because the database records 318 API extensions for them; ${first} is online`;
}

async function stoppedAll(lab: Machines, names: readonly string[]): Promise<string> {
  await stopSnaps(lab, names);
  await Promise.all(names.map((name) => lab.install(name, '501')));
  return `${names.join(', ')} are stopped, on 501; the database records 318 API extensions for every member`;
}

async function deadRow(lab: Machines, names: readonly string[], first: string, last: string): Promise<string> {
  const others = names.slice(0, -1);
  await downgradeCleanly(lab, names, '501');
  const waitUntilDead = await killMember(lab, last, first);
  const ahead = `timeout 10 lxd sql global "UPDATE nodes SET api_extensions=318 WHERE name='${last}'"`;
  // The dead member may have been the leader, so retry until a new one is elected.
  await lab.waitUntil('there is a leader', async () => (await lab.sh(first, ahead)).code === 0);
  await Promise.all(others.map((name) => lab.must(name, 'systemctl reload snap.lxd.daemon.service')));
  await lab.waitUntil('the others crash-loop', () => areCrashLooping(lab, others, BEHIND));
  await waitUntilDead();
  return `${last} is dead and recorded with 318 API extensions; ${others.join(', ')} run 501, are recorded correctly, and crash-loop`;
}

async function deadRowWaiting(lab: Machines, names: readonly string[], first: string, last: string): Promise<string> {
  const others = names.slice(0, -1);
  await downgradeCleanly(lab, names, '501');
  const waitUntilDead = await killMember(lab, last, first);
  await lab.refresh(others, '502');
  await lab.waitUntil('the other members are waiting', async () =>
    (await Promise.all(others.map((name) => isDaemonWaiting(lab, name)))).every(Boolean),
  );
  await waitUntilDead();
  await lab.waitUntil('a snapd change is stuck on each remaining member', async () =>
    (await Promise.all(others.map((name) => ensureStuckChange(lab, name)))).every(Boolean),
  );
  return `${last} is dead and recorded with 313 API extensions; ${others.join(', ')} were upgraded to 502 and wait for it; a snapd change is stuck on each`;
}

async function quorumLost(lab: Machines, names: readonly string[], first: string): Promise<string> {
  const others = names.slice(1);
  await stopSnaps(lab, others);
  const query = 'timeout 5 lxd sql global "SELECT 1" > /dev/null 2>&1';
  const noLeader = async () => (await isDaemonReady(lab, first)) && (await lab.sh(first, query)).code !== 0;
  await lab.waitUntil(`${first} has no leader`, noLeader);
  return `${others.join(', ')} are stopped; ${first} is up and has no leader`;
}

async function schemaNewer(lab: Machines, _names: readonly string[], first: string, last: string): Promise<string> {
  await lab.must(
    first,
    `lxd sql global "INSERT INTO schema (version, updated_at) VALUES (61, strftime('%s')); UPDATE nodes SET schema=61"`,
  );
  await lab.must(last, 'systemctl reload snap.lxd.daemon.service');
  await lab.waitUntil(`${last} crash-loops`, () => areCrashLooping(lab, [last], BEHIND));
  return `the database has schema 61, the binaries support 60; ${last} was restarted and crash-loops`;
}

async function partition(lab: Machines, _names: readonly string[], first: string, last: string): Promise<string> {
  await lab.partition(last);
  await lab.waitUntil(`${last} is OFFLINE for ${first}`, () => areListedAs(lab, first, [last], 'OFFLINE'));
  return `${last} is running but unreachable; the other members list it as OFFLINE`;
}

async function leftoverPatch(lab: Machines, names: readonly string[]): Promise<string> {
  const member = names[1] ?? 'm1';
  await lab.putPatch(member, LOWER_COUNT_SQL);
  await lab.must(member, `test -s ${DATABASE}/patch.global.sql`);
  return `${member} is online and has a patch.global.sql that will be applied at its next start`;
}

async function badPatch(lab: Machines, names: readonly string[], first: string): Promise<string> {
  await downgradedAll(lab, names);
  await lab.putPatch(first, 'UPDATE knots SET api_extensions=313;');
  await lab.waitUntil(`${first} refuses the patch`, () =>
    journalContains(lab, first, 'failed to execute queries from'),
  );
  return `same as downgraded-all, and ${first} fails on a patch.global.sql that refers to an unknown table; the file remains`;
}

async function diskFull(lab: Machines, names: readonly string[]): Promise<string> {
  const member = names[1] ?? 'm1';
  await lab.fillDisk(member);
  const free = await lab.must(member, 'df --output=avail -k /var/snap/lxd/common | tail -1');
  return `${member} has ${free} KiB free on the file system of LXD's database`;
}

async function hostKeyChanged(lab: Machines, names: readonly string[]): Promise<string> {
  const member = names[1] ?? 'm1';
  await lab.changeHostKey(member);
  return `${member} presents a host key that is not in known_hosts`;
}

async function slowMember(lab: Machines, names: readonly string[]): Promise<string> {
  const member = names[1] ?? 'm1';
  await lab.slow(member, 4);
  return `every SSH command on ${member} starts 4 s late`;
}

async function clockOffset(lab: Machines, _names: readonly string[], first: string, last: string): Promise<string> {
  await lab.setClockOffset(last, 90);
  const [here, there] = await Promise.all([lab.must(first, 'date +%s'), lab.must(last, 'date +%s')]);
  return `the clock of ${last} is ${Number(there) - Number(here)} s ahead, as reported by date`;
}

async function mixedBinaries(lab: Machines, names: readonly string[], _first: string, last: string): Promise<string> {
  const others = names.slice(0, -1);
  await withShortStops(lab, names, async () => {
    await Promise.all([lab.refresh(others, '501'), lab.refresh(last, '500')]);
  });
  await lab.waitUntil('all members crash-loop', () => areCrashLooping(lab, names, BEHIND));
  return `${others.join(', ')} run 501, ${last} runs 500; all crash-loop, the database records 318 API extensions for every member`;
}

async function sudoRefused(lab: Machines, names: readonly string[]): Promise<string> {
  const member = names[1] ?? 'm1';
  await lab.withdrawSudo(member);
  return `ops may not use sudo on ${member}`;
}

async function notHeld(lab: Machines, names: readonly string[]): Promise<string> {
  await Promise.all(names.map((name) => lab.must(name, 'snap refresh --unhold lxd')));
  return 'refreshes are not held on any member';
}

async function newerInChannel(lab: Machines, names: readonly string[]): Promise<string> {
  if (!lab.hasStore())
    throw new Error('only the signed snap has a channel; start it with LOCKSTEP_LAB_PACKAGING=signed');
  await downgradeCleanly(lab, names, '501');
  // The store of real members always offers that revision.
  if (lab.kind === 'stand-in') await Promise.all(names.map((name) => lab.offer(name, '502')));
  return 'all members are ONLINE on 501, refreshes are held, and the channel offers 502';
}

async function evacuated(lab: Machines, _names: readonly string[], first: string, last: string): Promise<string> {
  // LXD refuses an evacuation until the members have connected to each other's event streams, shortly after they come
  // online.
  const evacuate = async () => (await lab.sh(first, `lxc cluster evacuate ${last} --force`)).code === 0;
  await lab.waitUntil(`${first} may evacuate ${last}`, evacuate);
  await lab.waitUntil(`${last} is EVACUATED`, () => areListedAs(lab, first, [last], 'EVACUATED'));
  if (lab.kind === 'stand-in') await lab.must(last, 'labctl instances-stop');
  return `${last} is evacuated; the other members are online`;
}

async function refreshInProgress(lab: Machines, names: readonly string[]): Promise<string> {
  const member = names[1] ?? 'm1';
  const change = await lab.setPendingChange(member);
  return `snapd on ${member} is busy with change ${change}, Auto-refresh snap "lxd"`;
}

/**
 * LXD 5.0 stores the healing key but does not implement healing. This tests how Lockstep changes and restores the key,
 * not how LXD reacts to it.
 */
async function healingOn(lab: Machines, names: readonly string[], first: string): Promise<string> {
  await setHealing(lab, first, 300);
  await downgradedAll(lab, names);
  return 'same as downgraded-all, and cluster.healing_threshold is 300';
}
