/** The simulator's model of users' requests, and of what a daemon does with them when it is told to exit. */
import { describe, expect, test } from 'vitest';
import { killDaemon } from '../../src/simulator/model/advance.ts';
import { findInstance } from '../../src/simulator/model/evacuation.ts';
import { requestReboot } from '../../src/simulator/model/reboot.ts';
import type { MemberOperation, UserRequest } from '../../src/simulator/model/types.ts';
import { submitRequest } from '../../src/simulator/model/user-requests.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { booted } from './cluster-setups.ts';
import { probeModel } from './model-probe.ts';
import { readMaintenanceFacts } from './model-readers.ts';
import type { Simulation, SimulationOptions } from './simulation.ts';

function submit({ world }: Simulation, request: Partial<UserRequest>): MemberOperation {
  return submitRequest(world, { instance: 'web2', durationMs: 4000, ...request });
}

test('a request takes time, and is an operation in the API and the database meanwhile', () => {
  const simulation = booted();
  const { id } = submit(simulation, { kind: 'restart' });
  const readPid = (): number | null => findInstance(simulation.world, 'web2').instance.pid;
  const before = readPid();
  simulation.advanceSeconds(2);
  expect(readPid()).toBeNull();
  expect(readMaintenanceFacts(simulation.world, simulation.member('m2')).operations.value).toMatchObject([
    { id, class: 'task', description: 'Restarting instance' },
  ]);
  expect(probeModel(simulation, aCluster()).members[0].facts.records[1]).toMatchObject({ operationIds: [id] });
  simulation.advanceSeconds(1);
  expect(readPid()).toBeGreaterThan(before);
  expect(readMaintenanceFacts(simulation.world, simulation.member('m2')).operations.value).toEqual([]);
});

test('only a stopped instance moves, and it stays stopped when its new member restarts', () => {
  const simulation = booted();
  expect(submit(simulation, { kind: 'move', target: 'm3' })).toBe('The instance is running');
  for (const request of [{ kind: 'stop' }, { kind: 'move', target: 'm3' }] as const) {
    submit(simulation, request);
    simulation.advanceSeconds(4);
  }
  simulation.restart(['m3']);
  simulation.advanceSeconds(10);
  expect(findInstance(simulation.world, 'web2')).toMatchObject({ member: { name: 'm3' }, instance: { pid: null } });
});

describe('at SIGTERM', () => {
  function terminateDuringSession(options: SimulationOptions, durationMs: number): Simulation {
    const simulation = booted(options);
    submit(simulation, { kind: 'exec', durationMs });
    killDaemon(simulation.world, simulation.member('m2'), 'TERM');
    return simulation;
  }

  function countSecondsToExit(simulation: Simulation): number {
    let seconds = 0;
    for (; simulation.member('m2').daemon !== null; seconds += 1) simulation.advanceSeconds(1);
    return seconds;
  }

  test.for<[string, SimulationOptions, number]>([
    ['LXD 5.0.2', { series: '5.0' }, 151],
    ['LXD 5.21.3', { series: '5.21' }, 151],
    ['Incus', { packaging: 'deb-incus' }, 151],
    ['LXD 5.21.4', { pair: 'fixed', from: 'lower' }, 1],
  ])('%s exits after a session of 150 s, or cuts it off', ([, options, seconds]) => {
    expect(countSecondsToExit(terminateDuringSession(options, 150_000))).toBe(seconds);
  });

  test('the wait ends at core.shutdown_timeout', () => {
    expect(countSecondsToExit(terminateDuringSession({}, 3_600_000))).toBe(301);
  });

  test('a waiting daemon refuses writes, and says that it is shutting down', () => {
    const simulation = terminateDuringSession({}, 150_000);
    expect(submit(simulation, { kind: 'snapshot' })).toBe('LXD is shutting down');
    expect(probeModel(simulation, aCluster()).members[1].facts.notReadyReason).toBe('shutting-down');
  });

  test('a faulty stop script restarts the instances', () => {
    const simulation = booted();
    const member = simulation.member('m2');
    member.faults.stopEndsInstances = true;
    simulation.restart(['m2']);
    simulation.advanceSeconds(10);
    expect(member.impact.slice(-3).map(({ event }) => event)).toEqual([
      'instances-stopped web2 db2',
      'instance-started web2',
      'instance-started db2',
    ]);
  });
});

test('a reboot waits for the daemon, which waits for a running task', () => {
  const simulation = booted({ packaging: 'deb-incus' });
  const operation = submit(simulation, { kind: 'snapshot', durationMs: 20_000 });
  requestReboot(simulation.world, simulation.member('m2'));
  simulation.advanceSeconds(30);
  expect(operation).toMatchObject({ endedAt: operation.createdAt + 20_000, error: null });
  expect(simulation.member('m2').boots).toBe(1);
});
