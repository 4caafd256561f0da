/** Runs `evacuate`, `restore` and `reboot` from the built console against simulated members. */
import { appendFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { endInstances, startInstance } from '../../src/simulator/model/daemon.ts';
import { powerOn } from '../../src/simulator/model/reboot.ts';
import { requireMember } from '../../src/simulator/model/world.ts';
import { only } from '../app/world.ts';
import { findLastData, openSimulatedConsole, type SimulatedConsole } from './support/simulated-console.ts';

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
      await expectRun(cluster.type('bob', 'approve --confirm-stop 4'), 'succeeded');
      expect(countReboots(cluster)).toEqual([1, 0, 1]);
      expect(listRunning(cluster)).toEqual(AT_HOME);
      const again = only(await cluster.type('alice', 'reboot rehearsal --needed'), 'refusal');
      expect(again.reasons).toMatchObject([{ code: 'nothing-to-do' }]);
    },
    300_000,
  );

  test('restore returns and starts the instances after an evacuation that failed halfway', async () => {
    const cluster = await openSimulatedConsole('restricted', 'evacuation-fails');
    await cluster.type('alice', 'evacuate rehearsal m2');
    const paused = await expectRun(cluster.type('bob', 'approve --confirm-stop 2'), 'paused');
    expect(paused).toContain('no space left on device”. Left stopped: db2.');
    expect(await expectRun(cluster.type('alice', 'abort'), 'aborted')).toContain('restore rehearsal m2');
    await cluster.type('alice', 'restore rehearsal m2');
    await expectRun(cluster.type('bob', 'approve --confirm-stop 1'), 'succeeded');
    expect(listRunning(cluster)).toEqual(AT_HOME);
  }, 300_000);

  test('status names an instance that a paused or aborted evacuation left stopped, until it has run again', async () => {
    const cluster = await openSimulatedConsole('restricted', 'evacuation-fails');
    const readStatus = async () => only(await cluster.type('alice', 'status rehearsal'), 'status');
    await cluster.type('alice', 'evacuate rehearsal m2');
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
