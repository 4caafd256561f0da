/** An evacuation that keeps local disks where they are, on simulated members with the daemon's tables. */
import { describe, expect, test } from 'vitest';
import type { StepParams } from '../../src/domain/plan/step-kinds.ts';
import { openCluster } from '../support/member/simulated-steps.ts';
import { RUN } from '../support/member/step-members.ts';

const STOP_LOCAL: StepParams = { kind: 'evacuate', run: RUN, waitS: 60, stops: 'local' };
const RESTORE: StepParams = { kind: 'restore', run: RUN, waitS: 60 };

const readSettings = ({ config = {} }) =>
  Object.fromEntries(Object.entries(config).filter(([key]) => !key.startsWith('volatile.')));

describe.skipIf(process.platform !== 'linux')('with stop=local', () => {
  test.for([
    ['with the mode stop', '5.21', 'stop'],
    ['without the mode stop', '5.0', undefined],
  ] as const)('a daemon %s moves no instance on local storage', async ([, series, mode]) => {
    const cluster = await openCluster('healthy', series);
    const [web, db] = cluster.member('m2').instances;
    db.config = { 'cluster.evacuate': 'migrate' };
    expect(await cluster.finish('m2', STOP_LOCAL)).toBe('done stopped=db2,web2');
    expect(cluster.member('m2').instances).toEqual([web, db]);
    expect([web, db].map(readSettings)).toEqual([{}, { 'cluster.evacuate': 'migrate' }]);
    expect(cluster.listEvacuationModes()).toEqual([mode]);
  });

  test('an instance on shared storage still moves', async () => {
    const cluster = await openCluster('healthy');
    const [web, db] = cluster.member('m2').instances;
    web.devices = { root: { type: 'disk', path: '/', pool: 'remote' } };
    expect(await cluster.finish('m2', STOP_LOCAL)).toBe('done stopped=db2');
    expect([cluster.member('m2').instances, web.pid, readSettings(db)]).toEqual([[db], expect.any(Number), {}]);
  });

  test('a restore reverts the settings that a power loss has left, wherever the instance is', async () => {
    const cluster = await openCluster('evacuated');
    const [[left], [changed]] = [cluster.member('m3').instances, cluster.member('m2').instances];
    left.config = { ...left.config, 'cluster.evacuate': 'stop', 'user.lockstep.evacuate': 'unset' };
    changed.config = { 'cluster.evacuate': 'auto', 'user.lockstep.evacuate': 'migrate' };
    expect(await cluster.finish('m3', RESTORE)).toBe('done');
    expect([left, changed].map(readSettings)).toEqual([{}, { 'cluster.evacuate': 'auto' }]);
  });
});
