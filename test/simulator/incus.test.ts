/** Where the simulator's Incus differs from its LXD snap. Each expectation was observed on Debian 13. */
import { describe, expect, it } from 'vitest';
import { killDaemon } from '../../src/simulator/model/advance.ts';
import { stopSocket } from '../../src/simulator/model/unit.ts';
import { bootCluster } from '../../src/simulator/scenario-actions.ts';
import { simulate, type Simulation } from './simulation.ts';

function boot(): Simulation {
  const simulation = simulate({ packaging: 'deb-incus' });
  bootCluster(simulation);
  return simulation;
}

describe("the simulated Debian's Incus", () => {
  it('starts although another row has a higher API extension count', () => {
    const simulation = boot();
    simulation.sql('UPDATE nodes SET api_extensions=999 WHERE id=1');
    simulation.restart(['m2']);
    simulation.advanceSeconds(5);
    expect(simulation.phases()).toEqual(['serving', 'serving', 'serving']);
    expect(simulation.member('m2').unit).toMatchObject({ active: 'active', sub: 'running' });
  });

  it('retries a failed start only after ten minutes', () => {
    const simulation = boot();
    simulation.sql('UPDATE nodes SET schema=77 WHERE id=1');
    simulation.restart(['m2']);
    simulation.advanceSeconds(30);
    simulation.sql('UPDATE nodes SET schema=73 WHERE id=1');
    simulation.advanceSeconds(560);
    expect(simulation.member('m2').unit).toMatchObject({ active: 'activating', mainPid: 0, result: 'exit-code' });
    simulation.advanceSeconds(20);
    expect(simulation.phases()[1]).toBe('serving');
  });

  it.each([
    { ignoresRequirements: false, running: 0, phase: 'inactive' },
    { ignoresRequirements: true, running: 2, phase: 'serving' },
  ])('leaves $running instances running when the socket stops', ({ ignoresRequirements, running, phase }) => {
    const simulation = boot();
    stopSocket(simulation.world, simulation.member('m2'), ignoresRequirements);
    simulation.advanceSeconds(5);
    expect(simulation.member('m2').instances.filter(({ pid }) => pid !== null)).toHaveLength(running);
    expect(simulation.phases()[1]).toBe(phase);
  });

  it('refills a discarded raft log only after an election', () => {
    const simulation = boot();
    const member = simulation.member('m3');
    const disk = simulation.world.disk(member);
    simulation.whileStopped('m3', () => {
      for (const name of disk.list(disk.paths.global)) disk.remove(`${disk.paths.global}/${name}`);
    });
    simulation.advanceSeconds(120);
    expect(member.daemon).toMatchObject({ phase: 'serving', log: { index: 0 } });
    killDaemon(simulation.world, simulation.member(simulation.world.state.leader ?? ''), 'KILL');
    simulation.advanceSeconds(10);
    expect(member.daemon?.log?.index).toBe(simulation.world.state.log.index);
  });
});
