/** Helpers that read the state of lab members directly, and that change it to set up scenarios. */
import { z } from 'zod';
import { SNAP_LXD } from '../../../src/domain/observation/packaging.ts';
import { type Machines, REVISIONS, type Revision } from './machines.ts';

export interface NodeRow {
  readonly name: string;
  readonly schema: number;
  readonly extensions: number;
}

const SQL_ANSWER = z.object({
  metadata: z.object({
    Results: z.tuple([z.object({ rows: z.array(z.tuple([z.string(), z.number(), z.number()])) })]),
  }),
});
const READY = 'curl -s -m 3 --unix-socket /var/snap/lxd/common/lxd/unix.socket http://lxd/internal/ready';

async function every(names: readonly string[], predicate: (name: string) => Promise<boolean>): Promise<boolean> {
  return (await Promise.all(names.map((name) => predicate(name)))).every(Boolean);
}

/** Returns true if the daemon is running and ready. It queries only a running daemon, to avoid socket activation. */
export async function isDaemonReady(lab: Machines, name: string): Promise<boolean> {
  const { stdout } = await lab.sh(name, `systemctl is-active -q snap.lxd.daemon.service && ${READY}`);
  return stdout.includes('"status_code":200');
}

export function allDaemonsReady(lab: Machines, names: readonly string[]): Promise<boolean> {
  return every(names, (name) => isDaemonReady(lab, name));
}

/** Returns true if each of these members has restarted LXD and logged `reason`. */
export function areCrashLooping(lab: Machines, names: readonly string[], reason: string): Promise<boolean> {
  return every(names, async (name) => {
    const { stdout } = await lab.sh(name, 'systemctl show -p NRestarts --value snap.lxd.daemon.service');
    return Number(stdout) >= 1 && (await journalContains(lab, name, reason));
  });
}

export async function journalContains(lab: Machines, name: string, text: string): Promise<boolean> {
  const { stdout } = await lab.exec(name, ['journalctl', '--no-pager', '-o', 'cat', '-u', 'snap.lxd.daemon']);
  return stdout.includes(text);
}

/** Empties the journals of real members, so that a line of an earlier round is not taken for a new one. */
export async function clearJournals(lab: Machines): Promise<void> {
  const command = 'journalctl --rotate && rm -f /var/log/journal/*/*@*.journal /run/log/journal/*/*@*.journal';
  await Promise.all(lab.members.map(({ name }) => lab.must(name, command)));
}

/** Returns true if the daemon is not ready and has logged that it is waiting for other members. */
export async function isDaemonWaiting(lab: Machines, name: string): Promise<boolean> {
  return !(await isDaemonReady(lab, name)) && (await journalContains(lab, name, 'Wait for other cluster'));
}

/** Returns true if no change is in progress. A failed change is in progress until snapd has undone it. */
export function changesDone(lab: Machines, names: readonly string[]): Promise<boolean> {
  const inProgress = /^\d+ +(?:Do|Doing|Undo|Undoing|Abort) /m;
  return every(names, async (name) => !inProgress.test((await lab.sh(name, 'snap changes lxd')).stdout));
}

/**
 * Returns true if a snapd change is stuck on the member. A refresh normally hangs while its daemon waits, but not if
 * the daemon first failed for lack of a leader. In that case this requests `snap start`, which hangs instead, and
 * returns false so that the caller polls again.
 */
export async function ensureStuckChange(lab: Machines, name: string): Promise<boolean> {
  if (!(await changesDone(lab, [name]))) return true;
  await lab.must(name, 'snap start lxd --no-wait');
  return false;
}

/** Returns true if `lxc cluster list` on `from` shows all of these members in this state. */
export async function areListedAs(
  lab: Machines,
  from: string,
  names: readonly string[],
  state: string,
): Promise<boolean> {
  const { stdout } = await lab.sh(from, 'timeout 5 lxc cluster list -f csv');
  const lines = stdout.split('\n');
  return names.every((name) => lines.some((line) => line.startsWith(`${name},`) && line.includes(`,${state},`)));
}

/**
 * Waits for a new heartbeat from each of these members. ONLINE alone may be based on a heartbeat from before a restart.
 */
export async function waitForHeartbeats(lab: Machines, names: readonly string[], admin = 'lxd'): Promise<void> {
  const [from = 'm1'] = names;
  // The members' daemons share this machine's clock.
  const now = Math.floor(Date.now() / 1000);
  const older = `SELECT 'older=' || COUNT(*) FROM nodes WHERE name IN ('${names.join("','")}') AND CAST(strftime('%s', heartbeat) AS INTEGER) <= ${now}`;
  await lab.waitUntil('each member has a new heartbeat', async () =>
    (await lab.sh(from, `timeout 10 ${admin} sql global "${older}"`)).stdout.includes('older=0 '),
  );
}

/**
 * Waits until `from` lists a member that has just gone down as OFFLINE for good. A round of heartbeats is recorded at its
 * end, so the round that still reached the member can make it ONLINE again.
 */
export async function waitUntilOffline(lab: Machines, name: string, from: string, pkg = SNAP_LXD): Promise<void> {
  await waitForHeartbeats(lab, [from], pkg.admin);
  await lab.waitUntil(`${name} is offline`, async () => {
    const { stdout } = await lab.sh(from, `timeout 5 ${pkg.client} cluster list -f csv`);
    return stdout.split('\n').some((line) => line.startsWith(`${name},`) && line.includes(',OFFLINE,'));
  });
}

/** Waits until snapd is idle and every member is online and has a new heartbeat, as read on the members. */
export async function waitUntilSettled(lab: Machines): Promise<void> {
  const names = lab.members.map(({ name }) => name);
  await lab.waitUntil('the refreshes have finished', () => changesDone(lab, names));
  await lab.waitUntil('all members are online', () => allDaemonsReady(lab, names));
  await waitForHeartbeats(lab, names);
}

/** Reads the nodes table through a member that can reach the leader. */
export async function readNodeRows(lab: Machines, from: string): Promise<readonly NodeRow[]> {
  const query = JSON.stringify({
    database: 'global',
    query: 'SELECT name, schema, api_extensions FROM nodes ORDER BY id',
  });
  const socket = '/var/snap/lxd/common/lxd/unix.socket';
  const { stdout } = await lab.exec(from, [
    'curl',
    '-s',
    '-m',
    '15',
    '--unix-socket',
    socket,
    '-d',
    query,
    'http://lxd/internal/sql',
  ]);
  const answer = SQL_ANSWER.parse(JSON.parse(stdout));
  return answer.metadata.Results[0].rows.map(([name, schema, extensions]) => ({ name, schema, extensions }));
}

/** Downgrades the whole cluster cleanly, so that the recorded API extension counts match the binaries. */
export async function downgradeCleanly(lab: Machines, names: readonly string[], revision: Revision): Promise<void> {
  const lowerCounts = `UPDATE nodes SET api_extensions=${REVISIONS[revision].extensions};`;
  if (lab.kind === 'real') {
    await lab.runSql(names[0] ?? 'm1', lowerCounts);
    await withShortStops(lab, names, () => lab.refresh(names, revision));
    return waitUntilSettled(lab);
  }
  await Promise.all(names.map((name) => lab.install(name, revision)));
  await Promise.all(names.map((name) => lab.powerOff(name)));
  await Promise.all(names.map((name) => lab.putPatch(name, lowerCounts)));
  await Promise.all(names.map((name) => lab.powerOn(name)));
  await lab.waitUntil(`all members are online on ${revision}`, () => allDaemonsReady(lab, names));
  await lab.waitUntil('all are ONLINE', () => areListedAs(lab, names[0] ?? 'm1', names, 'ONLINE'));
  await lab.waitUntil('all instances are running again', () => everyInstanceRuns(lab, names));
}

/**
 * Powers off a member. Returns a function that waits until it has been silent for over a minute, after which it counts
 * as dead.
 */
export async function killMember(lab: Machines, name: string, from: string): Promise<() => Promise<void>> {
  await lab.powerOff(name);
  const until = Number(await lab.must(from, 'date +%s')) + 65;
  return () =>
    lab.waitUntil(
      `${name} has been silent for over a minute`,
      async () => Number(await lab.must(from, 'date +%s')) > until,
      90,
    );
}

/** LXD restarts instances shortly after it comes online, so an earlier check would see too few. */
function everyInstanceRuns(lab: Machines, names: readonly string[]): Promise<boolean> {
  return every(names, async (name) => {
    const wanted = (await lab.must(name, 'cat /lab/state/instances')).split(/\s+/).filter(Boolean);
    const running = await lab.instances(name);
    return wanted.every((instance) => running.includes(instance));
  });
}

/**
 * Runs `work` with a short daemon stop timeout. The last daemons of a cluster to stop have no leader and hang until
 * they are killed, which is realistic but slows down the tests.
 */
export async function withShortStops(
  lab: Machines,
  names: readonly string[],
  work: () => Promise<void>,
): Promise<void> {
  const restores = await Promise.all(names.map((name) => lab.limitStop(name, 3)));
  await work();
  await lab.waitUntil('snapd is idle', () => changesDone(lab, names));
  await Promise.all(restores.map((restore) => restore()));
}

/** Runs `snap stop` on these members in parallel, then resets their state to that of a clean shutdown. */
export async function stopSnaps(lab: Machines, names: readonly string[]): Promise<void> {
  lab.requireStandIns('A stop that resets the state of the snap');
  await withShortStops(lab, names, async () => {
    await Promise.all(names.map((name) => lab.must(name, 'snap stop lxd')));
  });
  const cleanUp =
    'systemctl reset-failed snap.lxd.daemon.service && labctl instances-stop && echo shutdown > /var/snap/lxd/common/state';
  await Promise.all(names.map((name) => lab.must(name, `${cleanUp} && ! pgrep -f '^/snap/lxd/current/bin/lx[d] '`)));
}

/** Reads `cluster.healing_threshold` from the live database. Returns an empty string if it is not set. */
export async function readHealingThreshold(lab: Machines, from: string): Promise<string> {
  const query = `SELECT 'is=' || value FROM config WHERE key='cluster.healing_threshold'`;
  return /is=(\d+)/.exec(await lab.must(from, `timeout 10 lxd sql global "${query}"`))?.[1] ?? '';
}

/** Sets `cluster.healing_threshold` with SQL, because the lab's LXD release rejects the key in its API. */
export async function setHealing(lab: Machines, from: string, seconds: number): Promise<void> {
  const sql = `INSERT OR REPLACE INTO config (key, value) VALUES ('cluster.healing_threshold', '${seconds}')`;
  await lab.runSql(from, sql);
}
