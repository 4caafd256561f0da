/**
 * Runs `evacuate`, `restore` and `reboot` from the built console against simulated members.
 *
 * @covers src/domain/maintenance src/domain/run/*instance* src/domain/incident/run-downtimes.ts
 * @covers src/procedures/evacuate src/procedures/reboot src/procedures/shared
 */
import { appendFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { endInstances, startInstance } from '../../../src/simulator/model/daemon.ts';
import { findInstance } from '../../../src/simulator/model/evacuation.ts';
import { powerOn } from '../../../src/simulator/model/reboot.ts';
import { requireMember } from '../../../src/simulator/model/world.ts';
import { only } from '../../app/world.ts';
import { findLastData, openSimulatedConsole, type SimulatedConsole } from '../../support/e2e/simulated-console.ts';

const AT_HOME = ['db1@m1', 'db2@m2', 'db3@m3', 'web1@m1', 'web2@m2', 'web3@m3'];

function listRunning({ world }: SimulatedConsole): readonly string[] {
  return world.state.members
    .flatMap((member) => member.instances.flatMap(({ name, pid }) => (pid === null ? [] : `${name}@${member.name}`)))
    .sort();
}

function countReboots({ world }: SimulatedConsole): readonly number[] {
  return world.state.members.map(({ impact }) => impact.filter(({ event }) => event === 'reboot-requested').length);
}

async function expectRun(answer: ReturnType<SimulatedConsole['type']>, state: string): Promise<string> {
  const lines = await answer;
  const card = JSON.stringify(lines.findLast(({ data }) => data?.kind === 'run')?.message ?? lines);
  expect(findLastData(lines, 'run')?.state, card).toBe(state);
  return card;
}

describe.skipIf(process.platform !== 'linux')('on the simulator', () => {
  test.each(['shell', 'restricted'])(
    'reboot --needed in %s mode returns every instance',
    async (access) => {
      const cluster = await openSimulatedConsole(access, 'reboot-required');
      appendFileSync(cluster.config, '    reboot: {settleTime: 1s}\n');
      await cluster.type('alice', 'reboot rehearsal --needed');
      expect(only(await cluster.type('bob', 'approve'), 'refusal').reasons).toMatchObject([{ code: 'confirm-stop' }]);
      await expectRun(cluster.type('bob', 'approve --confirm-stop 6'), 'succeeded');
      expect(countReboots(cluster)).toEqual([1, 0, 1]);
      expect(listRunning(cluster)).toEqual(AT_HOME);
      const again = only(await cluster.type('alice', 'reboot rehearsal --needed'), 'refusal');
      expect(again.reasons).toMatchObject([{ code: 'nothing-to-do' }]);
    },
    300_000,
  );

  test('a scheduled upgrade survives a reboot that stops the instances in place', async () => {
    const cluster = await openSimulatedConsole('restricted', 'upgrade-due');
    const { world } = cluster;
    // The cluster's first boot has started every instance once.
    for (const { impact } of world.state.members) impact.length = 0;
    appendFileSync(cluster.config, '    reboot: {settleTime: 1s}\n');
    const upgrade = only(await cluster.type('alice', 'upgrade rehearsal --at "2 days"'), 'plan');
    await cluster.type('bob', `approve ${upgrade.run}`);
    const { run } = only(await cluster.type('alice', 'reboot rehearsal m2 --stop-instances'), 'plan');
    await expectRun(cluster.type('bob', `approve ${run} --confirm-stop 2`), 'succeeded');
    expect(
      world.state.members.map(
        ({ impact }) => impact.filter(({ event }) => event.startsWith('instance-started')).length,
      ),
    ).toEqual([0, 2, 0]);
    expect(only(await cluster.type('alice', `runs ${upgrade.run}`), 'run').state).toBe('approved');
    const staged = world.state.members.map((member) => world.disk(member).read('var/lib/lockstep/upgrade/staged'));
    expect(staged).toEqual(Array(3).fill(expect.stringContaining('revision=')));
  }, 300_000);

  test('restore returns and starts the instances after an evacuation that failed halfway', async () => {
    const cluster = await openSimulatedConsole('restricted', 'evacuation-fails');
    await cluster.type('alice', 'evacuate rehearsal m2 --move-instances');
    const paused = await expectRun(cluster.type('bob', 'approve --confirm-stop 2'), 'paused');
    expect(paused).toMatch(/no space left on device”\..*Left stopped: db2\./);
    expect(await expectRun(cluster.type('alice', 'abort'), 'aborted')).toContain(
      'restore rehearsal m2 --move-instances',
    );
    await cluster.type('alice', 'restore rehearsal m2 --move-instances');
    await expectRun(cluster.type('bob', 'approve --confirm-stop 1'), 'succeeded');
    expect(listRunning(cluster)).toEqual(AT_HOME);
  }, 300_000);

  test('status names an instance that a paused or aborted evacuation left stopped, until it has run again', async () => {
    const cluster = await openSimulatedConsole('restricted', 'evacuation-fails');
    const readStatus = async () => only(await cluster.type('alice', 'status rehearsal'), 'status');
    await cluster.type('alice', 'evacuate rehearsal m2 --move-instances');
    await expectRun(cluster.type('bob', 'approve --confirm-stop 2'), 'paused');
    expect((await readStatus()).findings).toContainEqual(
      expect.objectContaining({
        kind: 'instance-left-stopped',
        severity: 'warning',
        title: expect.stringMatching(/^db2 /),
      }),
    );
    await expectRun(cluster.type('alice', 'abort'), 'aborted');
    const { findings, remediation } = await readStatus();
    expect(findings).toContainEqual(expect.objectContaining({ kind: 'instance-left-stopped', members: ['m2'] }));
    expect(remediation[0].commands).toEqual([
      { member: 'm2', command: 'sudo /snap/bin/lxc start db2 --project default' },
    ]);

    const m2 = requireMember(cluster.world.state, 'm2');
    const db2 = m2.instances.find(({ name }) => name === 'db2');
    for (const change of [() => startInstance(cluster.world, m2, db2), () => endInstances(cluster.world, m2, [db2])]) {
      change();
      expect((await readStatus()).findings.map(({ kind }) => kind)).not.toContain('instance-left-stopped');
    }
  }, 300_000);

  test('the result, its JSON and the timeline name an instance that did not end as planned', async () => {
    const cluster = await openSimulatedConsole('restricted', 'healthy');
    cluster.onReceived('m2', 'lockstep-member evacuate', () => {
      findInstance(cluster.world, 'web2').instance.config = { 'cluster.evacuate': 'stop' };
    });
    await cluster.type('alice', 'evacuate rehearsal m2 --move-instances');
    const lines = cluster.type('bob', 'approve --confirm-stop 2');
    const sentences = 'Not as planned: web2 is stopped on m2 (planned: running on m1 or m3). Left stopped: web2.';
    expect(await expectRun(lines, 'succeeded')).toContain(sentences);
    expect(findLastData(await lines, 'run').instances).toEqual({
      differing: [{ name: 'web2', planned: { isRunning: true, on: ['m1', 'm3'] }, recordedOn: 'm2', runsOn: [] }],
      stopped: ['web2'],
      unread: [],
    });
    expect(JSON.stringify(only(await cluster.type('alice', 'timeline rehearsal'), 'timeline'))).toContain(sentences);
    await cluster.type('alice', 'restore rehearsal m2 --move-instances');
    const restored = cluster.type('bob', 'approve --confirm-stop 1');
    await expectRun(restored, 'succeeded');
    expect(findLastData(await restored, 'run').instances).toBeNull();
  }, 300_000);

  test('a move of only the record leads to explain, and a retry is refused at once until the copy has ended', async () => {
    const cluster = await openSimulatedConsole('restricted', 'evacuation-fails');
    const [m1, m2] = ['m1', 'm2'].map((name) => requireMember(cluster.world.state, name));
    const [web2] = m2.instances;
    let stray;
    cluster.onReceived('m2', 'lockstep-member evacuate', () => {
      if (stray !== undefined) return;
      stray = { ...web2, config: {}, isStray: true };
      m2.instances.splice(0, 1, stray);
      m1.instances.push(Object.assign(web2, { pid: null, config: { 'volatile.evacuate.origin': 'm2' } }));
    });
    await cluster.type('alice', 'evacuate rehearsal m2 --move-instances');
    const paused = await expectRun(cluster.type('bob', 'approve --confirm-stop 2'), 'paused');
    expect(paused).toContain(
      'web2 runs on m2 but is recorded on m1 (planned: running on m1 or m3). Left stopped: db2.',
    );

    const countProbes = () => cluster.received.filter(({ text }) => text.startsWith('lockstep-member probe')).length;
    await expect
      .poll(async () => only(await cluster.type('alice', 'status rehearsal'), 'status').findings[0], {
        timeout: 60_000,
      })
      .toMatchObject({ kind: 'instance-stray', severity: 'critical' });
    const before = countProbes();
    const refused = await expectRun(cluster.type('alice', 'resume retry'), 'paused');
    expect(refused).toContain('was not started. web2 runs on m2, but the cluster records it on m1');
    // A gate that waits probes each member about once a second for two minutes.
    expect(countProbes() - before).toBeLessThan(5 * 3);
    for (const card of [paused, refused]) {
      expect(JSON.parse(card).actions.map(({ label }) => label)).toEqual(['Explain', 'Abort', 'Details']);
    }

    endInstances(cluster.world, m2, [stray]);
    await expectRun(cluster.type('alice', 'resume retry'), 'succeeded');
  }, 300_000);

  test('a host that stays off pauses the run, which continues once the host is back', async () => {
    const cluster = await openSimulatedConsole('shell', 'reboot-hangs');
    appendFileSync(cluster.config, '    reboot: {returnTimeout: 30s, settleTime: 0s}\n');
    await cluster.type('alice', 'reboot rehearsal m2 m3');
    expect(await expectRun(cluster.type('bob', 'approve --confirm-stop 4'), 'paused')).toContain(
      'm2 has not come back',
    );
    expect(countReboots(cluster)).toEqual([0, 1, 0]);
    powerOn(cluster.world, requireMember(cluster.world.state, 'm2'));
    await expectRun(cluster.type('alice', 'resume retry'), 'succeeded');
    expect(countReboots(cluster)).toEqual([0, 1, 1]);
    expect(listRunning(cluster)).toEqual(AT_HOME);
  }, 300_000);
});
