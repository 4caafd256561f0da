/**
 * Tests members that wait for a version match, as observed on real daemons in the lab. Without the upstream fix only
 * newer members wait. With it, older members wait too.
 */
import { describe, expect, test } from 'vitest';
import { onDaemonSignal } from '../../src/simulator/model/advance.ts';
import { ALL, booted, listImpactEvents, LOG_FILE, STATE_FILE } from './cluster-setups.ts';
import type { Simulation } from './simulation.ts';

describe('a member that was upgraded first', () => {
  function upgraded(): Simulation {
    const simulation = booted({ from: 'lower' });
    simulation.refresh(['m1'], simulation.builds.higher.revision);
    simulation.advanceSeconds(15);
    return simulation;
  }

  test('updates its own row and waits without restarting', () => {
    const simulation = upgraded();

    simulation.advanceSeconds(180);

    expect(simulation.phases()).toEqual(['waiting', 'serving', 'serving']);
    expect(simulation.counts()).toEqual([402, 387, 387]);
    expect(simulation.member('m1').unit.restarts).toBe(0);
    expect(simulation.file('m1', LOG_FILE)).toContain('Wait for other cluster nodes to upgrade their versions');
  });

  test('is unaffected by a patch without the upstream fix, because it rewrites its own row', () => {
    const simulation = upgraded();
    simulation.writePatch('m1', 'UPDATE nodes SET api_extensions=387;\n');

    simulation.advanceSeconds(70);

    expect(simulation.hasPatch('m1')).toBe(false);
    expect(simulation.counts()).toEqual([402, 387, 387]);
    expect(simulation.phases()[0]).toBe('waiting');
  });

  test('comes back online after a downgrade without a patch', () => {
    const simulation = upgraded();

    simulation.refresh(['m1'], simulation.builds.lower.revision);
    simulation.advanceSeconds(40);

    expect(simulation.phases()).toEqual(['serving', 'serving', 'serving']);
    expect(simulation.counts()).toEqual([387, 387, 387]);
  });

  test('comes online within seconds after the last member is upgraded', () => {
    const simulation = upgraded();

    simulation.refresh(['m2', 'm3'], simulation.builds.higher.revision);
    simulation.advanceSeconds(10);

    expect(simulation.phases()).toEqual(['serving', 'serving', 'serving']);
  });

  test('defers SIGTERM until the versions match, and then shuts down', () => {
    const simulation = upgraded();
    const pid = simulation.member('m1').daemon?.pid ?? 0;

    onDaemonSignal(simulation.world, 'm1', pid, 'TERM');
    simulation.advanceSeconds(30);
    expect(simulation.phases()[0]).toBe('waiting');

    simulation.refresh(['m2', 'm3'], simulation.builds.higher.revision);
    simulation.advanceSeconds(10);
    expect(simulation.member('m1').daemon).toBeNull();
    expect(simulation.file('m1', STATE_FILE)).toBe('shutdown\n');
  });

  test('keeps its snap refresh open for as long as the daemon waits', () => {
    const simulation = booted({ from: 'lower' });
    simulation.refresh(['m1'], simulation.builds.higher.revision);

    simulation.advanceSeconds(300);
    expect(simulation.member('m1').changes.at(-1)?.status).toBe('Doing');

    simulation.refresh(['m2', 'm3'], simulation.builds.higher.revision);
    simulation.advanceSeconds(10);
    expect(simulation.member('m1').changes.at(-1)?.status).toBe('Done');
  });
});

describe('with the upstream fix', () => {
  test('a downgraded minority updates its row and waits instead of crashing', () => {
    const simulation = booted({ pair: 'fixed' });

    simulation.refresh(['m3'], simulation.builds.lower.revision);
    simulation.advanceSeconds(30);

    expect(simulation.phases()).toEqual(['serving', 'serving', 'waiting']);
    expect(simulation.counts()).toEqual([442, 442, 433]);
    expect(simulation.member('m3').unit.restarts).toBe(0);
    expect(simulation.file('m3', LOG_FILE)).toContain('Wait for other cluster members to align their versions');
  });

  test('the cluster recovers without a patch once all members are downgraded', () => {
    const simulation = booted({ pair: 'fixed' });

    simulation.refresh(ALL, simulation.builds.lower.revision);
    simulation.advanceSeconds(70);

    expect(simulation.phases()).toEqual(['serving', 'serving', 'serving']);
    expect(simulation.counts()).toEqual([433, 433, 433]);
  });

  test('a waiting daemon exits immediately on a shutdown signal without affecting instances', () => {
    const simulation = booted({ pair: 'fixed' });
    simulation.refresh(['m3'], simulation.builds.lower.revision);
    simulation.advanceSeconds(30);

    onDaemonSignal(simulation.world, 'm3', simulation.member('m3').daemon?.pid ?? 0, 'PWR');
    simulation.advanceSeconds(2);

    expect(simulation.member('m3').daemon).toBeNull();
    expect(listImpactEvents(simulation, 'm3')).not.toContain('instances-stopped');
  });
});
