/** An evacuation that keeps local disks where they are, on simulated members with the daemon's tables. */
import { describe, expect, test } from 'vitest';
import type { StepParams } from '../../src/domain/plan/step-kinds.ts';
import type { Instance } from '../../src/simulator/model/types.ts';
import { openCluster } from '../support/member/simulated-steps.ts';
import { RUN } from '../support/member/step-members.ts';

const STOP_LOCAL: StepParams = { kind: 'evacuate', run: RUN, waitS: 60, stops: 'local' };
const RESTORE: StepParams = { kind: 'restore', run: RUN, waitS: 60 };

const readSettings = ({ config = {} }) =>
  Object.fromEntries(Object.entries(config).filter(([key]) => !key.startsWith('volatile.')));

/** Returns a function that lists every `cluster.evacuate` that the instance has had. */
function recordModes(instance: Instance): () => readonly (string | undefined)[] {
  const history = [instance.config];
  Object.defineProperty(instance, 'config', {
    enumerable: true,
    get: () => history.at(-1),
    set(config) {
      history.push(config);
    },
  });
  return () => history.map((config) => config?.['cluster.evacuate']);
}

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

  test.for([
    ['local', 'local', '/srv/data', 'stop'],
    ['local', 'local', 'cloud-init:config', 'stop'],
    ['local', 'remote', '/dev/disk/by-path/pci-0000:00', undefined],
    ['all', 'remote', 'cloud-init:config', 'stop'],
  ] as const)(
    'with stop=%s, an instance on %s with the disk %s has the mode stop of its own meanwhile',
    async (row) => {
      const [stops, pool, source, mode] = row;
      const cluster = await openCluster('healthy');
      const [web, db] = cluster.member('m2').instances;
      web.devices = { root: { type: 'disk', path: '/', pool }, data: { type: 'disk', path: '/data', source } };
      const listModes = recordModes(web);
      expect(await cluster.finish('m2', { ...STOP_LOCAL, stops })).toBe('done stopped=db2,web2');
      expect(listModes()).toContain('stop');
      expect([web, db].map(readSettings)).toEqual([{}, {}]);
      expect(cluster.listEvacuationModes()).toEqual([mode]);
    },
  );

  test('an instance on shared storage with a generated disk keeps its mode', async () => {
    const cluster = await openCluster('healthy');
    const [web] = cluster.member('m2').instances;
    web.devices = {
      root: { type: 'disk', path: '/', pool: 'remote' },
      seed: { type: 'disk', source: 'cloud-init:config' },
    };
    const listModes = recordModes(web);
    expect(await cluster.finish('m2', STOP_LOCAL)).toMatch(/^done/);
    expect(listModes()).not.toContain('stop');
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
