/**
 * Runs on real members that people are using, with the signed snap and with Incus, in `restricted` mode. What became of
 * the instances is read on the members.
 *
 * @covers src/domain/maintenance src/domain/verification src/lxd/member/lib/concurrent-work.sh src/lxd/parse/instance-records.ts
 * @covers src/lxd/member/lib/maintenance.sh src/lxd/member/lib/member-state.sh src/procedures/shared/plan-stops.ts
 * @covers src/procedures/reboot src/procedures/restart src/procedures/upgrade test/tools/lab/users*.ts
 */
import { readFile } from 'node:fs/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { readPlacement } from '../../../src/domain/cluster/instances.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { offerIncus7 } from '../../support/lab/apt.ts';
import { expectSucceeded, readPlan } from '../../support/lab/assertions.ts';
import { cleanUpTest, newDirectory, readMemberPids, writeConfig } from '../../support/lab/cluster.ts';
import { findApproval, getRunCardJson, requireLastData, runConsole } from '../../support/lab/console.ts';
import { LAB_PACKAGINGS } from '../../support/lab/packagings.ts';
import { probeLab } from '../../support/lab/probe.ts';
import { withUsers } from '../../support/lab/users.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { setCuts } from '../../tools/partitions/lab-testbed.ts';
import { listCutLinks } from '../../tools/partitions/story.ts';
import { Operator } from '../production/operator.ts';

const ALL = ['m1', 'm2', 'm3'];
const M3_CUT_OFF = listCutLinks({ kind: 'drop', from: ['m3'], to: ['m1', 'm2'], isMutual: true });
/** A start time has whole minutes, so it comes up to a minute earlier than this. */
const SCHEDULE_LEAD_MS = 110_000;

/** Both make the daemon shut its instances down as at a host's shutdown, after which the next daemon starts them again. */
const WRONG_STOPS = {
  signed: String.raw`ExecReload=\nExecReload=/bin/sh -c "cd /var/snap/lxd/common; echo reload >state; pkill -PWR -F lxd.pid"`,
  incus: 'ExecStop=/usr/libexec/incus/incusd shutdown',
};

describe.each([
  ['snap', 'signed'],
  ['incus', 'incus'],
] as const)('%s', (_, packaging) => {
  const pkg = LAB_PACKAGINGS[packaging];
  let lab: Lab;
  let config: string;
  let data: string;

  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab({ kind: 'real', packaging });
  });
  beforeEach(async () => {
    await lab.reset();
    data = newDirectory();
    const yaml = await readFile(await setUpAccess(lab, 'restricted'), 'utf8');
    config = await writeConfig(`${yaml}    reboot: {settleTime: 5s}\n`);
  });
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());

  const type = (...commands: readonly string[]) => runConsole({ config, data, as: 'alice', commands });
  const onEach = (command: string) => Promise.all(ALL.map((member) => lab.must(member, command)));
  const readVersions = () =>
    onEach(pkg.hasSnapd ? 'readlink /snap/lxd/current' : `dpkg-query -W -f '\${Version}' ${pkg.package}`);

  const run = async (request: string) => type('/as bob', findApproval(await type(request)));

  async function offerUpgrade(): Promise<void> {
    if (pkg.hasSnapd) expectSucceeded(await run('upgrade lab --to 501'));
    else await offerIncus7(lab);
  }

  /** Changing a project's description notifies no other member. */
  async function canWrite(): Promise<boolean> {
    const write = `timeout 10 ${pkg.client} query -X PATCH -d '{"description":"${Date.now()}"}' /1.0/projects/default`;
    const results = await Promise.all(['m1', 'm2'].map((member) => lab.sh(member, write)));
    return results.every(({ code }) => code === 0);
  }

  async function cutOffM3(): Promise<void> {
    await setCuts(lab, M3_CUT_OFF);
    await lab.waitUntil('m1 and m2 have a leader', canWrite);
  }

  test('three rolling restarts succeed while users work', async () => {
    const readDaemons = () => onEach(`systemctl show -P InvocationID ${pkg.service}`);
    await withUsers(lab, async () => {
      for (let round = 0; round < 3; round += 1) {
        const before = await readDaemons();
        expectSucceeded(await run('restart lab'));
        expect((await readDaemons()).filter((daemon) => before.includes(daemon))).toEqual([]);
      }
    });
  });

  test('a rolling reboot succeeds while users work', async () => {
    await withUsers(lab, async () => {
      const end = await run('reboot lab');
      expectSucceeded(end);
      return getRunCardJson(end);
    });
    expect(await onEach('journalctl -q -o cat -u systemd-user-sessions.service | grep -c ^Finished')).toEqual([
      '2',
      '2',
      '2',
    ]);
  });

  test('a result names the temporary copy that a move has left, and its advice brings the instance back', async () => {
    const copy = 'lxd-move-of-c8841d80-e187-4464-999c-be2e930259f3';
    await lab.must('m1', `${pkg.client} init busybox ${copy} --target m3`);
    const end = await run('restart lab m2');
    expectSucceeded(end);
    expect(getRunCardJson(end)).toMatch(new RegExp(`${copy}.* temporary name.* rename`));
    await lab.must('m1', `${pkg.client} rename ${copy} web9 && ${pkg.client} start web9`);
    expect(getRunCardJson(await run('restart lab m2'))).not.toContain('temporary name');
  });

  // snapd does not change a snap while one of its programs runs, so the snap's users have clients of their own here.
  test('an upgrade succeeds while users work', async () => {
    await offerUpgrade();
    await withUsers(lab, async () => expectSucceeded(await run('upgrade lab')), {
      connection: pkg.hasSnapd ? 'remote' : 'shell',
    });
    expect(await readVersions()).toEqual(ALL.map(() => expect.stringMatching(/^(?:502$|7\.0)/)));
  });

  test('a stop that shuts the instances down pauses a restart, although they start again', async () => {
    const dropIns = `/etc/systemd/system/${pkg.service}.d`;
    await lab.must(
      'm2',
      `mkdir -p ${dropIns} && printf '[Service]\\n${WRONG_STOPS[packaging]}\\n' >${dropIns}/wrong.conf && systemctl daemon-reload`,
    );
    const [before] = await readMemberPids(lab, ['m2']);
    const end = await run('restart lab m2');
    const [after] = await readMemberPids(lab, ['m2']);
    expect(after.instances).toEqual([expect.stringMatching(/^c2 /)]);
    expect(after.instances).not.toEqual(before.instances);
    expect(requireLastData(end, 'run').state, getRunCardJson(end)).toBe('paused');
    expect(getRunCardJson(end)).toContain('c2');
  });

  test("a forgotten session is named on the restart's card", async () => {
    await lab.must('m1', `systemd-run -q ${pkg.hasSnapd ? '/snap/bin/' : ''}${pkg.client} exec c2 -- sleep 150`);
    await lab.waitUntil('the session is open', async () => (await lab.sh('m2', 'pgrep -fx "sleep 150"')).code === 0);
    const planned = await type('restart lab m2');
    const session = { description: 'Executing command', instance: 'c2' };
    expect(readPlan(data).operation.details.work).toMatchObject([
      { member: 'm2', note: { kind: 'sessions', operations: [session] } },
    ]);
    expect(JSON.stringify(planned.lines.map(({ message }) => message))).toMatch(/Executing command\W+c2/);
  });

  test('a restore that would move a frozen instance is refused until that is unfrozen', async () => {
    expectSucceeded(await run('evacuate lab m2 --move-instances'));
    await lab.must('m1', `${pkg.client} pause c2`);
    const { reasons } = requireLastData(await type('restore lab m2 --move-instances'), 'refusal');
    expect(reasons).toMatchObject([{ text: expect.stringMatching(/c2 .*frozen/) }]);
    await lab.must('m1', `${pkg.client} start c2`);
    expectSucceeded(await run('restore lab m2 --move-instances'));
    expect(await lab.must('m1', `${pkg.client} list -f csv -c nsL`)).toMatch(/^c2,RUNNING,m2$/m);
  });

  test('the leftover row of a move does not count as an operation', async () => {
    const row = "SELECT '0f0e0d0c-0000-4000-8000-000000000001', id, 11 FROM nodes WHERE name = 'm2'";
    await lab.runSql('m1', `INSERT INTO operations (uuid, node_id, type) ${row}`, pkg.admin);
    const { members } = await probeLab(lab);
    const seenByOthers = members.filter(({ member }) => member !== 'm2');
    expect([seenByOthers, members].map((hosts) => [...readPlacement(hosts).moving])).toEqual([['m2'], []]);
  });

  test('an upgrade is refused while a member is cut off, also if the cut begins after a scheduled approval', async () => {
    await offerUpgrade();
    const versions = await readVersions();
    const operator = new Operator(config, data);
    try {
      const at = new Date(Date.now() + SCHEDULE_LEAD_MS).toISOString().slice(0, 16);
      await operator.approveScheduled(await operator.ask(`upgrade lab --at ${at}Z`, 'plan'));
      await cutOffM3();
      const readState = async () => (await operator.ask('runs lab', 'runs')).data.runs[0].state;
      const hasEnded = async () => {
        expect(await canWrite()).toBe(true);
        return !['approved', 'running'].includes(await readState());
      };
      await lab.waitUntil('the scheduled run has ended', hasEnded, 600);
      expect(await readState()).toBe('stale');
      const { data: refusal } = await operator.ask('upgrade lab', 'refusal');
      expect(refusal.reasons.map(({ code }) => code)).toContain('not-ok-to-stop');
    } finally {
      await operator.close();
    }
    expect(await canWrite()).toBe(true);
    expect(await readVersions()).toEqual(versions);
  });
});
