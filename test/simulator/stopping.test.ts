/**
 * Tests that stopping, quorum and heartbeats in the simulated cluster match real LXD daemons, the snap's scripts and
 * systemd.
 */
import { describe, expect, test } from 'vitest';
import { killDaemon, onDaemonProcessExit, onDaemonSignal } from '../../src/simulator/model/advance.ts';
import { addChange, START_STEPS } from '../../src/simulator/model/snapd.ts';
import { stopUnit } from '../../src/simulator/model/unit.ts';
import { lxcfsPids } from '../../src/simulator/processes.ts';
import { booted, downgraded, listImpactEvents, STATE_FILE } from './cluster-setups.ts';
import type { Simulation } from './simulation.ts';

describe('stopping', () => {
  test('SIGTERM stops an online daemon cleanly, without a restart, and instances keep running', () => {
    const simulation = booted();
    const member = simulation.member('m1');
    onDaemonSignal(simulation.world, 'm1', member.daemon?.pid ?? 0, 'TERM');

    simulation.advanceSeconds(5);

    expect(simulation.file('m1', STATE_FILE)).toBe('shutdown\n');
    expect(member.unit.active).toBe('inactive');
    expect(member.instances.every((instance) => instance.pid !== null)).toBe(true);
    expect(listImpactEvents(simulation, 'm1')).not.toContain('lxcfs-died');
  });

  test('a plain snap stop of an online member stops its instances and LXCFS', () => {
    const simulation = booted();

    simulation.snapStop(['m1']);
    simulation.advanceSeconds(10);

    expect(listImpactEvents(simulation, 'm1')).toEqual(expect.arrayContaining(['instances-stopped', 'lxcfs-died']));
    expect(simulation.member('m1').socket).toMatchObject({ active: false, file: true });
  });

  test('a plain snap stop during a start attempt takes the host shutdown path and stops LXCFS', () => {
    const simulation = downgraded();
    while (simulation.member('m1').daemon?.phase !== 'starting') simulation.advanceSeconds(0.05);

    simulation.snapStop(['m1']);
    simulation.advanceSeconds(20);

    expect(listImpactEvents(simulation, 'm1')).toContain('lxcfs-died');
    expect(listImpactEvents(simulation, 'm1')).not.toContain('instances-stopped');
  });

  test('writing "crashed" to the state file before a stop and SIGKILL stops a starting daemon without affecting LXCFS', () => {
    const simulation = downgraded();
    const member = simulation.member('m1');
    while (member.daemon?.phase !== 'starting') simulation.advanceSeconds(0.05);

    simulation.world.disk(member).write(STATE_FILE, 'crashed\n');
    stopUnit(simulation.world, member, null);
    onDaemonProcessExit(simulation.world, 'm1', member.daemon.pid);
    simulation.advanceSeconds(5);

    expect(member.daemon).toBeNull();
    expect(['inactive', 'failed']).toContain(member.unit.active);
    expect(listImpactEvents(simulation, 'm1')).not.toContain('lxcfs-died');
  });

  test('a daemon suspended by SIGSTOP neither exits nor becomes ready until SIGCONT', () => {
    const simulation = downgraded();
    const member = simulation.member('m1');
    while (member.daemon?.phase !== 'starting') simulation.advanceSeconds(0.05);
    const { pid } = member.daemon;

    killDaemon(simulation.world, member, 'STOP');
    simulation.advanceSeconds(30);
    expect(member.daemon.pid).toBe(pid);
    killDaemon(simulation.world, member, 'CONT');
    simulation.advanceSeconds(5);
    expect(member.daemon?.pid).not.toBe(pid);
  });

  test('SIGKILL on a crash-looping daemon causes one more restart', () => {
    const simulation = downgraded();
    const member = simulation.member('m1');
    while (member.daemon === null) simulation.advanceSeconds(0.05);
    const { restarts } = member.unit;

    onDaemonProcessExit(simulation.world, 'm1', member.daemon.pid);
    simulation.advanceSeconds(1);

    expect(member.unit.restarts).toBe(restarts + 1);
  });

  test('a reload keeps instances running and brings the daemon back online', () => {
    const simulation = booted();
    const before = simulation.member('m1').instances.map((instance) => instance.pid);
    addChange(simulation.world, simulation.member('m1'), { kind: 'reload', summary: '', steps: [{ kind: 'reload' }] });

    simulation.advanceSeconds(10);

    expect(simulation.phases()[0]).toBe('serving');
    expect(simulation.member('m1').instances.map((instance) => instance.pid)).toEqual(before);
  });
});

describe('LXCFS', () => {
  const lxcfs = (simulation: Simulation) => lxcfsPids(simulation.member('m1'));

  test('gets a new process at each start on LXD 5.21, and an old process exits unless containers use it', () => {
    const simulation = booted();
    const [first] = lxcfs(simulation);
    simulation.restart(['m1']);
    simulation.advanceSeconds(20);
    const [second, ...others] = lxcfs(simulation);
    expect(second).not.toBe(first);
    expect(others).toEqual([first]);

    simulation.restart(['m1']);
    simulation.advanceSeconds(20);
    expect(lxcfs(simulation)).toHaveLength(2);
    expect(lxcfs(simulation)).not.toContain(second);
    expect(lxcfs(simulation)).toContain(first);
    expect(listImpactEvents(simulation, 'm1')).not.toContain('lxcfs-died');
  });

  test('keeps the same process on LXD 5.0', () => {
    const simulation = booted({ series: '5.0' });
    const before = lxcfs(simulation);
    simulation.restart(['m1']);
    simulation.advanceSeconds(20);
    expect(lxcfs(simulation)).toEqual(before);
  });
});

describe('quorum and heartbeats', () => {
  test('heartbeats advance only while there is a leader', () => {
    const simulation = booted();
    const beats = (): readonly number[] =>
      (simulation.world.state.database['nodes']?.rows ?? []).map((row) => Date.parse(String(row['heartbeat'])));
    simulation.advanceSeconds(30);
    expect(Math.min(...beats())).toBeGreaterThan(simulation.world.state.now - 11_000);

    simulation.snapStop(['m2', 'm3']);
    simulation.advanceSeconds(60);

    expect(simulation.world.state.leader).toBeNull();
    expect(Math.max(...beats())).toBeLessThan(simulation.world.state.now - 40_000);
    expect(simulation.phases()[0]).toBe('serving');
  });

  test('the last member to stop writes an empty database dump because there is no leader', () => {
    const simulation = booted();
    simulation.snapStop(['m2', 'm3']);
    simulation.advanceSeconds(20);

    simulation.snapStop(['m1']);
    simulation.advanceSeconds(10);

    expect(simulation.file('m1', 'var/snap/lxd/common/lxd/database/global/db.bin')).toBe('');
    expect(simulation.file('m2', 'var/snap/lxd/common/lxd/database/global/db.bin')).toContain('"nodes"');
  });

  test('a snap start after a snap stop brings the member and its instances back', () => {
    const simulation = booted();
    simulation.snapStop(['m1']);
    simulation.advanceSeconds(10);

    addChange(simulation.world, simulation.member('m1'), { kind: 'service-control', summary: '', steps: START_STEPS });
    simulation.advanceSeconds(10);

    expect(simulation.phases()).toEqual(['serving', 'serving', 'serving']);
    expect(simulation.member('m1').instances.every((instance) => instance.pid !== null)).toBe(true);
  });

  test('the same seed produces the same state', () => {
    const one = downgraded({ seed: 11 });
    const two = downgraded({ seed: 11 });

    expect(JSON.stringify(one.world.state)).toBe(JSON.stringify(two.world.state));
    expect(JSON.stringify(downgraded({ seed: 12 }).world.state)).not.toBe(JSON.stringify(one.world.state));
  });
});
