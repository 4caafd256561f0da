/** The stand-ins fail where the member program's steps do. */
import { expect, test } from 'vitest';
import { endInstances } from '../../src/simulator/model/daemon.ts';
import { requestReboot } from '../../src/simulator/model/reboot.ts';
import { killInstance } from '../../src/simulator/model/user-requests.ts';
import { bootCluster } from '../../src/simulator/scenario-actions.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { addBadUpdate, selectOldKernel } from './bad-updates.ts';
import { probeModel } from './model-probe.ts';
import { callMember } from './model-steps.ts';
import { simulate } from './simulation.ts';

function start() {
  const simulation = simulate();
  bootCluster(simulation);
  simulation.advanceSeconds(60);
  const { world } = simulation;
  const member = simulation.member('m2');
  async function until(condition: () => boolean, seconds: number): Promise<boolean> {
    for (let waited = 0; waited < seconds && !condition(); waited += 1) simulation.advanceSeconds(1);
    return condition();
  }
  async function call(command: string, args = {}): Promise<string> {
    const request = { call: { command, args: { run: 'r1', revision: member.revision, ...args } } };
    return (await callMember(world, member, request, until)).stdout.toString().trim().split('status=')[1];
  }
  async function reboot(): Promise<void> {
    await call('evacuate', { stop: 'all' });
    await call('reboot');
    simulation.advanceSeconds(60);
  }
  return { simulation, world, member, call, reboot };
}

test.for([
  ['pool', /^waiting reason=resources-down resources=pool:local$/],
  ['network', /^waiting reason=resources-down resources=network:lxdbr0$/],
  ['containers', /^failed reason=restore-failed error=.*forkstart.* stopped=\w+,\w+$/],
] as const)('a kernel that breaks the %s fails a step, and the old one works', async ([harm, failure]) => {
  const { simulation, world, member, call, reboot } = start();
  addBadUpdate(world, member, { carrier: 'kernel', harm, isInstalled: true });
  await reboot();
  expect(await call(harm === 'containers' ? 'restore' : 'await-online')).toMatch(failure);
  const { facts } = probeModel(simulation, aCluster({ members: simulation.names })).members[1];
  const unavailable = (resources) => resources.some(({ state }) => state === 'unavailable');
  expect([unavailable(facts.pools), unavailable(facts.networks)]).toEqual([harm === 'pool', harm === 'network']);
  selectOldKernel(member);
  requestReboot(world, member);
  simulation.advanceSeconds(60);
  expect([await call('await-online'), await call('restore')]).toEqual(['done', 'done']);
  expect(member.instances.filter(({ pid }) => pid === null)).toEqual([]);
});

test('await-online ignores a pool that was missing before, and rejects another revision', async () => {
  const { simulation, world, member, call, reboot } = start();
  member.faults.poolMissing = true;
  requestReboot(world, member);
  simulation.advanceSeconds(60);
  await reboot();
  expect(await call('await-online')).toBe('done');
  expect(await call('await-online', { revision: '1' })).toBe('failed reason=revision');
});

test('settle waits for its time, and tells a stop from a death', async () => {
  const { world, member, call, reboot } = start();
  await reboot();
  await call('restore');
  const settle = () => call('settle', { seconds: '15' });
  expect([await settle(), await settle()]).toEqual(['waiting reason=settling', 'done']);
  const [first, second] = member.instances;
  const stop = (instance) => {
    endInstances(world, member, [instance]);
    Object.assign(instance, { autostart: false, config: {} });
  };
  stop(first);
  expect(await settle()).toBe(`done changed=${first.name}`);
  killInstance(world, member, second);
  expect(await settle()).toBe(`failed reason=not-running stopped=${second.name}`);
  stop(second);
  expect(await settle()).toBe(`failed reason=none-running stopped=${first.name},${second.name}`);
});

test.for([
  ['all members have one version', {}, 'done', ''],
  ['Lockstep says to keep it blocked', { args: { 'keep-store-blocked': 'yes' } }, 'done store=closed', 'offline'],
  ['another member is newer', { sql: 'UPDATE nodes SET schema=99 WHERE id=1' }, 'done store=closed', 'offline'],
  ['an operator had blocked it', { before: 'offline' }, 'done', 'offline'],
])('tidy-upgrade and the store, if %s', async ([, { args, sql, before = '' }, result, access]) => {
  const { simulation, member, call } = start();
  member.host.settings['store.access'] = before;
  await call('prepare-upgrade');
  if (sql !== undefined) simulation.sql(sql);
  expect([await call('tidy-upgrade', args), member.host.settings['store.access']]).toEqual([result, access]);
});
