/**
 * Runs the steps of an evacuation, a restore and a reboot on simulated members, without the engine.
 *
 * @covers src/lxd/member/steps
 */
import { describe, expect, test } from 'vitest';
import type { StepParams } from '../../src/domain/plan/step-kinds.ts';
import { POWER_KEY } from '../../src/simulator/model/evacuation.ts';
import { openCluster } from '../support/member/simulated-steps.ts';
import { RUN } from '../support/member/step-members.ts';

const EVACUATE: StepParams = { kind: 'evacuate', run: RUN, waitS: 60 };
const RESTORE: StepParams = { kind: 'restore', run: RUN, waitS: 60 };
const REBOOT: StepParams = { kind: 'reboot', run: RUN, bootId: '00000003-0000-4000-8000-000000000001', waitS: 60 };

describe.skipIf(process.platform !== 'linux')('on a simulated member', () => {
  test('an evacuation, a reboot and a restore return every instance, and the reboot is requested once', async () => {
    const cluster = await openCluster('reboot-required');
    const m3 = cluster.member('m3');
    expect(await cluster.send('m3', REBOOT)).toBe('refused reason=not-evacuated');
    expect(await cluster.check('m3', EVACUATE)).toBe('not-done');
    expect(await cluster.finish('m3', EVACUATE)).toBe('done stopped=db3');
    expect([cluster.running('m1'), cluster.running('m3')]).toEqual([['db1', 'web1', 'web3'], []]);

    expect(await cluster.check('m3', REBOOT)).toBe('not-done');
    const twice = await Promise.all([cluster.send('m3', REBOOT), cluster.send('m3', REBOOT)]);
    expect(twice).toEqual(['waiting reason=rebooting', 'waiting reason=rebooting']);
    expect(await cluster.finish('m3', REBOOT)).toMatch(/^(?:done|already) boot=00000003-\S+2$/);
    expect(await cluster.finish('m3', { kind: 'await-online', run: RUN, revision: m3.revision, waitS: 60 })).toBe(
      'done',
    );
    expect(await cluster.send('m3', { kind: 'await-online', run: RUN, revision: '1', waitS: 60 })).toBe(
      'failed reason=revision',
    );
    expect(await cluster.send('m3', REBOOT)).toMatch(/^already /);
    expect(m3.impact.filter(({ event }) => event === 'reboot-requested')).toHaveLength(1);
    expect(cluster.running('m3')).toEqual([]);

    const reconnect = { kind: 'await-peer', peer: 'm3', waitS: 60 } as const;
    expect(await cluster.finish('m1', { ...reconnect, ifMoved: true })).toBe('done');
    expect(await cluster.finish('m1', reconnect)).toBe('done');
    expect(await cluster.finish('m3', RESTORE)).toBe('done');
    expect(cluster.running('m3')).toEqual(['db3', 'web3']);
    expect(await cluster.finish('m3', { kind: 'settle', run: RUN, settleS: 1 })).toBe('done');
    Object.assign(m3.instances[0], { pid: null, config: { ...m3.instances[0].config, [POWER_KEY]: 'RUNNING' } });
    expect(await cluster.finish('m3', { kind: 'settle', run: RUN, settleS: 1 })).toBe(
      'failed reason=not-running stopped=db3',
    );
  });

  test("a failed move reports LXD's error and the stopped instance, and the next attempt starts it", async () => {
    const cluster = await openCluster('evacuation-fails');
    const failure = 'error=Failed~migrating~instance~"db2"~in~project~"default":~no~space~left~on~device stopped=db2';
    expect(await cluster.finish('m2', EVACUATE)).toBe(`failed reason=evacuate-failed ${failure}`);
    expect(await cluster.check('m2', EVACUATE)).toBe(`failed reason=evacuate-failed ${failure}`);
    expect(await cluster.finish('m2', EVACUATE)).toBe('done started=db2');
    expect(cluster.running('m3')).toEqual(['db2', 'db3', 'web3']);

    cluster.member('m3').instances.at(-1).failedMoves = 1;
    expect(await cluster.finish('m2', RESTORE)).toBe(`failed reason=restore-failed ${failure}`);
    expect(await cluster.finish('m2', RESTORE)).toBe('done started=db2');
    expect(cluster.running('m2')).toEqual(['db2', 'web2']);
  });

  test('a retry does not take a member that stayed evacuated after a failure for evacuated', async () => {
    const cluster = await openCluster('evacuation-fails');
    cluster.member('m2').staysEvacuated = true;
    expect(await cluster.finish('m2', EVACUATE)).toMatch(/^failed reason=evacuate-stuck error=.* stopped=db2$/);
    expect(await cluster.finish('m2', EVACUATE)).toBe('failed reason=evacuate-stuck stopped=db2');
    expect(await cluster.finish('m2', RESTORE)).toBe('done');
    expect(cluster.running('m2')).toEqual(['db2', 'web2']);
  });

  test('a member in the evacuated state that still runs an instance is neither evacuated nor rebooted', async () => {
    const cluster = await openCluster('evacuated');
    cluster.member('m3').instances[0].pid = 5_900_000;
    expect(await cluster.finish('m3', EVACUATE)).toMatch(/^failed reason=still-running running=web3$/);
    expect(await cluster.send('m3', REBOOT)).toBe('refused reason=still-running running=web3');
    expect(cluster.member('m3').power).toBeUndefined();
  });
});
