/**
 * The recovery after a downgrade, `upgrade` and `restart` in clusters whose members are not all voters, with the real
 * snapd and the signed snap. Every result is read on the members.
 *
 * @covers src/domain/cluster src/domain/verification src/procedures/recover src/procedures/restart
 * @covers src/procedures/upgrade
 */
import { readFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { setUpAccess } from '../../support/lab/access.ts';
import { expectClusterRecovered, expectSucceeded } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, readContainers, writeConfig } from '../../support/lab/cluster.ts';
import { requireLastData, runConsole } from '../../support/lab/console.ts';
import { resumeAfterSilentLeader } from '../../support/lab/silent-leader.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { REVISIONS, type Revision } from '../../tools/lab/machines.ts';
import { reachScenario } from '../../tools/lab/scenarios.ts';
import { waitForHeartbeats } from '../../tools/lab/state.ts';

/** `roles` has the code of each raft role: 0 for a voter, 1 for a stand-by and 2 for a spare. */
const SIZES = [
  { members: 2, roles: '01', recoveries: 1 },
  { members: 5, roles: '00012', recoveries: 10 },
];

beforeAll(() => preparePackaging('signed'), COLD_BUILD_MS);
afterEach(cleanUpTest);

describe.each(SIZES)('$members members', ({ members, roles, recoveries }) => {
  let lab: Lab;
  let names: readonly string[];
  let config: string;
  let containers: readonly (readonly string[])[];

  const onEach = (command: string) => Promise.all(names.map((name) => lab.must(name, command)));

  async function runApproved(line: string, options = { config, data: newDirectory() }): Promise<void> {
    const session = { ...options, as: 'alice' };
    const end = await runConsole({ ...session, commands: [line, '/as bob', 'approve'] });
    // Now and then, LXD elects a leader that sends no heartbeats. A pause for any other reason fails the test.
    const isPaused = requireLastData(end, 'run').state === 'paused';
    expectSucceeded(isPaused ? await resumeAfterSilentLeader(lab, end, session) : end);
  }

  async function waitForRoles(): Promise<void> {
    const query = "SELECT 'roles=' || group_concat(role, '') FROM (SELECT role FROM raft_nodes ORDER BY role)";
    const hasRoles = async () => (await lab.must('m1', `lxd sql local "${query}"`)).includes(`roles=${roles} `);
    await lab.waitUntil(`the raft roles are ${roles}`, hasRoles);
  }

  /** A ready daemon can still be partly stuck, so each must list the state of every member's container. */
  async function expectWorking(revision: Revision): Promise<void> {
    await expectClusterRecovered(lab, REVISIONS[revision].extensions);
    const running = names.map(() => 'RUNNING').join('\n');
    expect(await onEach('timeout 30 lxc list -f csv -c s')).toEqual(names.map(() => running));
    await waitForHeartbeats(lab, names);
    expect(await readContainers(lab)).toEqual(containers);
  }

  beforeAll(async () => {
    vi.stubEnv('LOCKSTEP_LAB_STANDBYS', '1');
    lab = await startLab({ kind: 'real', packaging: 'signed', members });
    names = lab.members.map(({ name }) => name);
  });

  // LXD reassigns the roles whenever members stop, so only a new cluster is sure to have a stand-by and a spare.
  beforeEach(async () => {
    await lab.reset();
    await waitForRoles();
    config = await setUpAccess(lab, 'restricted');
    containers = await readContainers(lab);
  });
  afterAll(() => lab?.down());

  test('restarts, downgrades and upgrades without raising an alarm', async () => {
    const monitored = {
      config: await writeConfig(`${readFileSync(config, 'utf8')}    watch: {every: 10s}\n`),
      data: newDirectory(),
    };
    await runConsole({ ...monitored, as: 'alice', commands: ['watch on lab'] });

    const readDaemonPids = () => onEach('cat /var/snap/lxd/common/lxd.pid');
    const pids = await readDaemonPids();
    await runApproved('restart lab', monitored);
    expect((await readDaemonPids()).filter((pid, index) => pid === pids[index])).toEqual([]);
    await expectWorking('502');

    await runApproved('upgrade lab --to 501', monitored);
    await expectWorking('501');
    await runApproved('upgrade lab', monitored);
    await expectWorking('502');

    const end = await runConsole({ ...monitored, as: 'alice', commands: ['watch list', 'timeline lab'] });
    expect(requireLastData(end, 'watch').clusters).toMatchObject([{ lastProbeAt: expect.any(String) }]);
    const posts = requireLastData(end, 'timeline').entries.filter(({ kind }) => kind === 'watch-said');
    // After the downgrade, the channel does offer a newer revision.
    expect(posts.filter(({ finding }) => finding !== 'newer-in-channel')).toEqual([]);
  });

  test.each(Array.from({ length: recoveries }, (_, index) => index + 1))(
    'recovers after all members were downgraded, round %i',
    async () => {
      await reachScenario(lab, 'downgraded-all');
      await runApproved('recover lab');
      await expectWorking('501');
    },
  );
});
