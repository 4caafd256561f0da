/**
 * `remove` on real daemons, in `restricted` access mode. Every result is read on the members.
 *
 * @covers commands/remove.ts src/lxd/*remov* src/lxd/member/lib/dead-member.sh src/procedures/remove
 */
import { readFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { getPackaging } from '../../../src/domain/observation/packaging.ts';
import type { HoldPoint } from '../../tools/matrix/child.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { allDaemonsReady, areListedAs, waitForHeartbeats, waitUntilOffline } from '../../tools/lab/state.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectExplained } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, readMemberPids, writeConfig } from '../../support/lab/cluster.ts';
import {
  type ConsoleOptions,
  type ConsoleResult,
  formatConsoleResult,
  getRunCardJson,
  holdConsole,
  requireLastData,
  runConsole,
} from '../../support/lab/console.ts';
import { recordOnSharedPool } from '../../support/lab/shared-pool.ts';

const ALL = ['m1', 'm2', 'm3'];
/** The lowest value that LXD accepts, with a heartbeat every 5.5 s. */
const OFFLINE_THRESHOLD_S = 11;

let lab: Lab;
let config: string;
let data: string;

beforeAll(async () => {
  lab = await startLab();
});

beforeEach(async () => {
  data = newDirectory();
  await lab.scenario('healthy');
  config = await setUpAccess(lab, 'restricted', { groups: ['disaster', 'service'] });
  await lab.must(
    'm1',
    `set -e; lxc config set cluster.offline_threshold ${OFFLINE_THRESHOLD_S}
    for member in m1 m2 m3; do lxc storage create local dir --target $member; done; lxc storage create local dir`,
  );
});

afterEach(cleanUpTest);

afterEach(() => Promise.all(ALL.map((name) => lab.sh(name, 'ip route flush type unreachable'))));

afterAll(() => lab?.down());

function asAlice(...commands: readonly string[]): ConsoleOptions {
  return { config, data, as: 'alice', commands };
}

/** Requests the removal, and returns the console in which bob approves it. */
async function requestRemoval(member: string): Promise<ConsoleOptions> {
  const { run } = requireLastData(await runConsole(asAlice(`remove lab ${member}`)), 'plan');
  return { ...asAlice(`approve ${run} --confirm-dead ${member}`), as: 'bob' };
}

async function select(member: string, column: string, from: string, database = 'global'): Promise<readonly string[]> {
  const { stdout } = await lab.exec(member, [
    'lxd',
    'sql',
    database,
    `SELECT '<' || ${column} || '>' AS a FROM ${from}`,
  ]);
  return [...stdout.matchAll(/<(.*)>/g)].map(([, value = '']) => value).toSorted();
}

async function runSql(member: string, sql: string): Promise<void> {
  expect(await lab.exec(member, ['lxd', 'sql', 'global', sql])).toMatchObject({ code: 0 });
}

/** Leaves out the lab's fake instances. */
function listInstances(member: string): Promise<readonly string[]> {
  return select(
    member,
    "i.name || '@' || n.name",
    `instances i JOIN nodes n ON n.id = i.node_id WHERE i.name NOT GLOB 'c[1-7]'`,
  );
}

/** The lab's `lxc` is that of LXD 5.0, whose subcommands do not understand every answer of LXD 6. */
function post(member: string, path: string, body: object): Promise<string> {
  return lab.must(member, `lxc query --wait -X POST -d '${JSON.stringify(body)}' '/1.0/${path}'`);
}

function createInstance(name: string, member: string): Promise<string> {
  const devices = { root: { type: 'disk', path: '/', pool: 'local' } };
  return post(member, `instances?target=${member}`, { name, source: { type: 'none' }, devices });
}

function moveToSharedPool(member: string, ...names: readonly string[]): Promise<void> {
  return recordOnSharedPool(lab, getPackaging({}), member, names);
}

async function writeConfigWithout(member: string): Promise<string> {
  return writeConfig((await readFile(config, 'utf8')).replace(new RegExp(`.*name: ${member}.*\n`), ''));
}

/** The others get an error at once when they connect to the member, so that no probe waits for a timeout. */
async function powerOff(member: string): Promise<void> {
  await lab.powerOff(member);
  const others = ALL.filter((name) => name !== member);
  const host = lab.members.find(({ name }) => name === member)?.host;
  await Promise.all(others.map((name) => lab.must(name, `ip route replace unreachable ${host}/32`)));
  await waitUntilOffline(lab, member, others[0] ?? '');
}

async function fence(member: string, from: string): Promise<void> {
  await lab.must(member, 'snap stop --disable lxd');
  await waitUntilOffline(lab, member, from);
}

function listRefusals(end: ConsoleResult): readonly string[] {
  return requireLastData(end, 'refusal').reasons.map(({ code }) => code);
}

function expectState(end: ConsoleResult, state: string): void {
  expect(requireLastData(end, 'run').state, `${formatConsoleResult(end)}\n${getRunCardJson(end)}`).toBe(state);
}

async function expectOnlyMembers(survivors: readonly string[]): Promise<void> {
  expect(await allDaemonsReady(lab, survivors)).toBe(true);
  for (const member of survivors) {
    expect(await select(member, 'name', 'nodes')).toEqual(survivors);
    expect(await select(member, 'name', 'raft_nodes', 'local')).toEqual(survivors);
    expect(await areListedAs(lab, member, survivors, 'ONLINE')).toBe(true);
  }
}

/** Kills Lockstep at each point in turn, and then lets it finish. After three kills in a step, it waits to be resumed. */
async function runWithKills(approval: ConsoleOptions, points: readonly HoldPoint[]): Promise<ConsoleResult> {
  for (const [index, point] of points.entries()) {
    await (await holdConsole(index === 0 ? approval : asAlice('resume retry'), point)).kill();
  }
  return runConsole(asAlice('resume retry'));
}

function atStep(step: string, ...failpoints: readonly HoldPoint['failpoint'][]): readonly HoldPoint[] {
  return failpoints.map((failpoint) => ({ failpoint, step }));
}

const UNTIL_SENT = ['before-intent', 'after-intent', 'before-look', 'after-exec'] as const;

test('removes the dead leader, which is not configured, although Lockstep is killed at every failpoint', async () => {
  const survivors = ['m2', 'm3'];
  await Promise.all([createInstance('lost', 'm1'), createInstance('shared', 'm1'), createInstance('kept', 'm2')]);
  await post('m1', 'instances/lost/snapshots', { name: 'snap0' });
  await post('m1', 'instances/shared/snapshots', { name: 'snap0' });
  await post('m1', 'instances/shared/backups', { name: 'backup0' });
  await post('m1', 'storage-pools/local/volumes/custom?target=m1', { name: 'data' });
  await moveToSharedPool('m1', 'shared');
  expect(await lab.must('m2', 'lxc query /1.0/cluster/members/m1')).toContain('database-leader');
  const workloads = await readMemberPids(lab, survivors);
  await powerOff('m1');
  await waitForHeartbeats(lab, survivors);
  const withM1 = config;
  config = await writeConfigWithout('m1');

  const preview = JSON.stringify((await runConsole(asAlice('remove lab m1 --dry-run'))).lines);
  for (const name of ['lost/snap0', 'data (local)', 'shared/backup0', 'shared (to m3)'])
    expect(preview).toContain(name);
  expect(preview).not.toContain('shared/snap0');

  const end = await runWithKills(await requestRemoval('m1'), [
    ...atStep('dump-database', ...UNTIL_SENT),
    ...atStep('rescue-instances', ...UNTIL_SENT, 'after-outcome'),
    ...atStep('remove-member', ...UNTIL_SENT, 'after-outcome'),
    ...atStep('remove-raft-entry', 'before-intent', 'after-outcome'),
    { failpoint: 'before-end' },
  ]);
  expectState(end, 'succeeded');
  await expectOnlyMembers(survivors);
  expect(await listInstances('m2')).toEqual(['kept@m2', 'shared@m3']);
  expect(await select('m2', 'name', 'instances_snapshots')).toEqual(['snap0']);
  expect(await readMemberPids(lab, survivors)).toEqual(workloads);
  const dump = `/var/snap/lxd/common/lockstep/${requireLastData(end, 'run').run}/global.sql`;
  expect(await lab.must('m2', `stat -c %a ${dump}; grep -c "^INSERT INTO instances VALUES" ${dump}`)).toBe('600\n6');

  config = withM1;
  const { findings } = requireLastData(await runConsole(asAlice('status lab')), 'status');
  expect(findings.filter(({ severity }) => severity === 'critical')).toEqual([]);
  expect(findings.map(({ kind }) => kind)).toContain('stale-entry');
  const [spare] = await select('m2', 'name', 'raft_nodes WHERE role != 0', 'local');
  expectState(await runConsole(asAlice(`restart lab ${spare}`, '/as bob', 'approve')), 'succeeded');
});

test('is refused while the member shows a sign of life, before the run and during it', async () => {
  await createInstance('lost', 'm3');
  expect(listRefusals(await runConsole(asAlice('remove lab m3')))).toEqual(['member-not-dead']);
  const withoutM3 = await writeConfigWithout('m3');
  // One reason is the heartbeat, and the other the cluster port.
  expect(listRefusals(await runConsole({ ...asAlice('remove lab m3'), config: withoutM3 }))).toEqual([
    'member-not-dead',
    'member-not-dead',
  ]);
  await lab.must('m3', 'systemctl stop snap.lxd.daemon.unix.socket && kill $(cat /var/snap/lxd/common/lxd.pid)');
  await waitUntilOffline(lab, 'm3', 'm1');
  expect(requireLastData(await runConsole(asAlice('remove lab m3')), 'refusal').reasons).toEqual([
    { code: 'member-not-dead', text: expect.stringMatching(/\bc3\b/) },
  ]);
  await lab.must('m3', 'systemctl start snap.lxd.daemon.unix.socket snap.lxd.daemon.service');
  await waitForHeartbeats(lab, ALL);
  await fence('m3', 'm1');

  // The gate has passed at this failpoint, so only the member's own check is left.
  const held = await holdConsole(await requestRemoval('m3'), {
    failpoint: 'after-intent',
    step: 'remove-member',
  });
  await lab.must('m3', 'snap start --enable lxd');
  await waitForHeartbeats(lab, ALL);
  const returned = await held.release();
  expectState(returned, 'paused');
  expectExplained(data, { reason: 'member-heartbeat' });
  const retried = await runConsole(asAlice('resume retry'));
  expectState(retried, 'paused');
  expect(getRunCardJson(retried)).toContain('fence it');
  const details = await runConsole(asAlice(`runs ${requireLastData(retried, 'run').run}`));
  expect(getRunCardJson(details)).toMatch(/snap stop --disable lxd.*echo Fenced/);
  await expectOnlyMembers(ALL);
  expect(await listInstances('m1')).toEqual(['lost@m3']);

  await fence('m3', 'm1');
  expectState(await runConsole(asAlice('resume retry')), 'succeeded');
  await expectOnlyMembers(['m1', 'm2']);
});

test('deletes no record that was not approved', async () => {
  const addVolume = (name: string): Promise<void> =>
    runSql(
      'm1',
      `INSERT INTO storage_volumes (name, storage_pool_id, node_id, type, description, project_id)
      SELECT '${name}', id, 3, 2, '', 1 FROM storage_pools WHERE name = 'local'`,
    );
  await createInstance('shared', 'm3');
  await moveToSharedPool('m1', 'shared');
  await runSql(
    'm1',
    "INSERT OR REPLACE INTO instances_config (instance_id, key, value) SELECT id, 'volatile.last_state.power', 'RUNNING' FROM instances",
  );
  await powerOff('m3');

  const approval = await requestRemoval('m3');
  await addVolume('before-start');
  const changed = await runConsole(approval);
  expectState(changed, 'stale');
  expect(getRunCardJson(changed)).toContain('before-start');

  const unstarted = await runConsole(await requestRemoval('m3'));
  expectState(unstarted, 'paused');
  expectExplained(data, { reason: 'not-running' });
  expect(await listInstances('m1')).toEqual(['shared@m1']);
  expectState(await runConsole(asAlice('abort')), 'aborted');

  const held = await holdConsole(await requestRemoval('m3'), {
    failpoint: 'after-outcome',
    step: 'dump-database',
  });
  await addVolume('during-run');
  const refused = await held.release();
  expectState(refused, 'paused');
  expectExplained(data, { reason: 'records-changed' });
  expect(await select('m1', 'name', 'nodes')).toEqual(ALL);
  await runSql('m1', "DELETE FROM storage_volumes WHERE name = 'during-run'");
  expectState(await runConsole(asAlice('resume retry')), 'succeeded');
  await expectOnlyMembers(['m1', 'm2']);
});

test('removes a raft entry that has lost its row and its name', async () => {
  await powerOff('m3');
  await runSql('m1', "DELETE FROM nodes WHERE name = 'm3'");
  const isNameless = async (): Promise<boolean> =>
    (await Promise.all(['m1', 'm2'].map((member) => select(member, 'name', 'raft_nodes', 'local'))))
      .flat()
      .includes('');
  await lab.waitUntil('the raft entry has no name', isNameless);
  const end = await runWithKills(await requestRemoval('m3'), [
    ...atStep('dump-database', 'after-outcome'),
    ...atStep('remove-raft-entry', ...UNTIL_SENT.slice(1)),
  ]);
  expectState(end, 'succeeded');
  await expectOnlyMembers(['m1', 'm2']);
});

test('deletes the pending row of a failed join, but not while the join may be running', async () => {
  const [schema, api, architecture] = await Promise.all(
    ['schema', 'api_extensions', 'arch'].map(async (column) =>
      Number(await select('m1', column, 'nodes WHERE id = 1')),
    ),
  );
  const address = `${lab.place.net}.9:8443`;
  const join = { name: 'm9', address, schema, api, architecture, storage_pools: [{ name: 'local', driver: 'dir' }] };
  // This is the first request of a joining daemon, and only the leader accepts it.
  for (const member of ALL)
    await lab.sh(member, `lxc query -X POST -d '${JSON.stringify(join)}' /internal/cluster/accept`);
  expect(await select('m1', 'name', 'nodes WHERE state = 1')).toEqual(['m9']);
  expect(listRefusals(await runConsole(asAlice('remove lab m9')))).toEqual(['member-pending']);

  await runSql('m1', "UPDATE nodes SET heartbeat = datetime('now', '-1 hour') WHERE name = 'm9'");
  await runSql(
    'm1',
    "INSERT INTO nodes_config (node_id, key, value) SELECT id, 'user.a', 'b' FROM nodes WHERE state = 1",
  );
  const pids = await readMemberPids(lab, ALL);
  const end = await runWithKills(await requestRemoval('m9'), atStep('delete-pending-row', ...UNTIL_SENT.slice(1)));
  expectState(end, 'succeeded');
  await expectOnlyMembers(ALL);
  expect(await select('m1', 'key', "nodes_config WHERE key = 'user.a'")).toEqual([]);
  expect(await readMemberPids(lab, ALL)).toEqual(pids);
  const { findings } = requireLastData(await runConsole(asAlice('status lab')), 'status');
  expect(findings.filter(({ severity }) => severity !== 'info')).toEqual([]);
});

test('removes both dead members after a quorum recovery', async () => {
  await Promise.all(ALL.map((member) => createInstance(`on-${member}`, member)));
  const [before] = await readMemberPids(lab, ['m1']);
  await Promise.all([lab.powerOff('m2'), lab.powerOff('m3')]);
  const hasNoLeader = async (): Promise<boolean> =>
    (await lab.sh('m1', 'timeout 3 lxd sql global "SELECT 1"')).code !== 0;
  await lab.waitUntil('m1 has no leader', hasNoLeader);
  const recovery = asAlice('recover-quorum lab m2 m3', '/as bob', 'approve --confirm-dead m2,m3');
  expectState(await runConsole(recovery), 'succeeded');
  expectState(await runConsole(await requestRemoval('m2')), 'succeeded');
  expect(await listInstances('m1')).toEqual(['on-m1@m1', 'on-m3@m3']);
  expectState(await runConsole(await requestRemoval('m3')), 'succeeded');
  await expectOnlyMembers(['m1']);
  expect(await listInstances('m1')).toEqual(['on-m1@m1']);
  expect(await readMemberPids(lab, ['m1'])).toMatchObject([{ instances: before?.instances }]);
});

test('leaves a moved instance stopped while the host refuses connections, and hands a MicroCloud over', async () => {
  await createInstance('shared', 'm3');
  await lab.must('m1', 'lxc config set shared boot.autostart=true volatile.last_state.power=STOPPED');
  await moveToSharedPool('m1', 'shared');
  await runSql('m1', "INSERT INTO config (key, value) VALUES ('user.microcloud', '2.1.1')");
  await fence('m3', 'm1');
  await runSql('m1', "UPDATE instances_config SET value = 'RUNNING' WHERE key = 'volatile.last_state.power'");
  config = await writeConfigWithout('m3');
  const end = await runConsole(await requestRemoval('m3'));
  expectState(end, 'succeeded');
  expect(getRunCardJson(end)).toMatch(/\bshared\b.*sudo \/snap\/bin\/microcloud remove m3 --force/);
  expect(await listInstances('m1')).toEqual(['shared@m1']);
  expect(await select('m1', 'value', "instances_config WHERE key = 'boot.autostart'")).toEqual(['false']);
  expect(await select('m1', 'name', 'nodes')).toEqual(ALL);
});
