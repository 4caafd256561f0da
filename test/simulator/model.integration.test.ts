/** Tests the simulated LXD startup check. Each test restates behavior that was observed on real daemons in the lab. */
import { describe, expect, test } from 'vitest';
import { ALL, booted, downgraded, listImpactEvents, LOG_FILE, startTogether, STATE_FILE } from './cluster-setups.ts';
import { guardedPatch } from './simulation.ts';
import type { Simulation, SimulationOptions } from './simulation.ts';

describe('all members downgraded, without the upstream fix', () => {
  test('deadlocks permanently, with more than 25 restarts per minute and an unchanged nodes table', () => {
    const simulation = downgraded();
    const before = simulation.names.map((name) => simulation.member(name).unit.restarts);

    simulation.advanceSeconds(60);

    const restarts = simulation.names.map(
      (name, index) => simulation.member(name).unit.restarts - (before[index] ?? 0),
    );
    for (const count of restarts) expect(count).toBeGreaterThan(25);
    expect(simulation.counts()).toEqual([402, 402, 402]);
    simulation.advanceSeconds(3600);
    expect(simulation.counts()).toEqual([402, 402, 402]);
    expect(simulation.phases()).not.toContain('serving');
  });

  test('logs the release\'s own "version is behind" error', () => {
    const simulation = downgraded();

    expect(simulation.file('m2', LOG_FILE)).toContain(
      `level=error msg="Failed to start the daemon" err="Failed to initialize global database: failed to ensure schema: Failed to ensure schema: This cluster member's version is behind, please upgrade"`,
    );
    expect(simulation.file('m2', STATE_FILE)?.trim()).toMatch(/^(?:crashed)?$/);
  });

  test.each(ALL)(
    'one guarded patch file on %s recovers all members within seconds without affecting instances',
    (name) => {
      const simulation = downgraded();
      simulation.writePatch(name, guardedPatch(simulation));

      simulation.advanceSeconds(11);

      expect(simulation.phases()).toEqual(['serving', 'serving', 'serving']);
      expect(simulation.counts()).toEqual([387, 387, 387]);
      expect(simulation.hasPatch(name)).toBe(false);
      for (const one of ALL) expect(listImpactEvents(simulation, one)).not.toContain('instances-stopped');
      for (const one of ALL) expect(listImpactEvents(simulation, one)).not.toContain('lxcfs-died');
    },
  );

  test('a standby member of a five-member cluster can also apply the patch', () => {
    const simulation = downgraded({ size: 5 });
    simulation.writePatch('m4', guardedPatch(simulation).replace('(1,2,3)', '(1,2,3,4,5)'));

    simulation.advanceSeconds(15);

    expect(simulation.counts()).toEqual([387, 387, 387, 387, 387]);
    expect(new Set(simulation.phases())).toEqual(new Set(['serving']));
  });

  test('a patch with an SQL error is kept and makes every start fail', () => {
    const simulation = downgraded();
    simulation.writePatch('m1', 'UPDATE node SET api_extensions=387;\n');

    simulation.advanceSeconds(20);

    expect(simulation.hasPatch('m1')).toBe(true);
    expect(simulation.file('m1', LOG_FILE)).toContain(
      'failed to execute queries from /var/snap/lxd/common/lxd/database/patch.global.sql: no such table: node',
    );
    expect(simulation.counts()).toEqual([402, 402, 402]);
  });

  test('a patch that misses a row is deleted without changing anything', () => {
    const simulation = downgraded();
    simulation.writePatch('m1', guardedPatch(simulation).replace('(1,2,3)', '(1,2)'));

    simulation.advanceSeconds(10);

    expect(simulation.hasPatch('m1')).toBe(false);
    expect(simulation.counts()).toEqual([402, 402, 402]);
  });

  test('an expired patch has no effect', () => {
    const simulation = downgraded();
    simulation.writePatch('m1', guardedPatch(simulation, -1));

    simulation.advanceSeconds(10);

    expect(simulation.hasPatch('m1')).toBe(false);
    expect(simulation.counts()).toEqual([402, 402, 402]);
  });

  test('upgrading all members again recovers the cluster without SQL', () => {
    const simulation = downgraded();

    simulation.refresh(ALL, simulation.builds.higher.revision);
    simulation.advanceSeconds(30);

    expect(simulation.phases()).toEqual(['serving', 'serving', 'serving']);
    expect(simulation.counts()).toEqual([402, 402, 402]);
  });
});

describe('stopped members', () => {
  function stopped(timing: SimulationOptions = {}): Simulation {
    const simulation = booted(timing);
    simulation.snapStop(ALL);
    simulation.advanceSeconds(10);
    simulation.swapRevision(ALL, simulation.builds.lower.revision);
    expect(simulation.phases()).toEqual(['inactive', 'inactive', 'inactive']);
    return simulation;
  }

  test('without automatic restarts, a patch on only one of three members is consumed without effect', () => {
    const simulation = stopped({ timing: { transactionMs: 250, jitterMs: 1, electionMs: 20 } });
    for (const name of ALL) simulation.member(name).faults.restartOnFailure = false;
    simulation.writePatch('m3', guardedPatch(simulation));

    startTogether(simulation, ['m1', 'm2']);
    simulation.advanceSeconds(0.1);
    startTogether(simulation, ['m3']);
    simulation.advanceSeconds(120);

    expect(simulation.counts()).toEqual([402, 402, 402]);
    expect(simulation.hasPatch('m3')).toBe(false);
    expect(simulation.phases()).toEqual(['failed', 'failed', 'starting']);
  });

  test('with the patch on all members, starting them together brings them online within seconds', () => {
    const simulation = stopped();
    for (const name of ALL) simulation.member(name).faults.restartOnFailure = false;
    for (const name of ALL) simulation.writePatch(name, guardedPatch(simulation));

    startTogether(simulation, ALL);
    simulation.advanceSeconds(5);

    expect(simulation.phases()).toEqual(['serving', 'serving', 'serving']);
    expect(simulation.counts()).toEqual([387, 387, 387]);
  });

  test('a single member of three finds no leader and waits', () => {
    const simulation = stopped();

    startTogether(simulation, ['m1']);
    simulation.advanceSeconds(600);

    expect(simulation.phases()).toEqual(['starting', 'inactive', 'inactive']);
    expect(simulation.member('m1').unit.restarts).toBe(0);
    expect(simulation.file('m1', LOG_FILE)).toContain('no available dqlite leader server found');
  });
});

describe('one of three members downgraded', () => {
  function downgradeOneMember(): Simulation {
    const simulation = booted();
    simulation.refresh(['m3'], simulation.builds.lower.revision);
    simulation.advanceSeconds(20);
    return simulation;
  }

  test('the downgraded member crash-loops while the others stay online', () => {
    const simulation = downgradeOneMember();

    expect(simulation.phases().slice(0, 2)).toEqual(['serving', 'serving']);
    expect(simulation.member('m3').unit.restarts).toBeGreaterThan(5);
    expect(simulation.counts()).toEqual([402, 402, 402]);
  });

  test('after a manual patch all members are online, but another member waits once it restarts', () => {
    const simulation = downgradeOneMember();
    simulation.writePatch('m3', 'UPDATE nodes SET api_extensions=387;\n');
    simulation.advanceSeconds(10);
    expect(simulation.phases()).toEqual(['serving', 'serving', 'serving']);
    expect(simulation.counts()).toEqual([387, 387, 387]);

    simulation.restart(['m1']);
    simulation.advanceSeconds(20);

    expect(simulation.phases()).toEqual(['waiting', 'serving', 'serving']);
    expect(simulation.counts()).toEqual([402, 387, 387]);
  });

  test('other members ignore the row of an evacuated member, but their rows still block that member', () => {
    const simulation = downgradeOneMember();
    simulation.refresh(['m3'], simulation.builds.higher.revision);
    simulation.advanceSeconds(20);
    simulation.evacuate('m3');
    simulation.sql(`UPDATE nodes SET api_extensions=387 WHERE name='m3'`);

    simulation.restart(['m1']);
    simulation.advanceSeconds(20);
    expect(simulation.phases()[0]).toBe('serving');

    simulation.refresh(['m3'], simulation.builds.lower.revision);
    simulation.advanceSeconds(20);
    expect(simulation.member('m3').unit.restarts).toBeGreaterThan(5);
  });

  test('an online member that sees a higher API extension count logs that and refreshes itself despite a refresh hold', () => {
    const simulation = booted({ from: 'lower' });
    for (const name of ALL) simulation.member(name).held = true;
    simulation.world.state.channelHead = simulation.builds.higher.revision;

    simulation.refresh(['m1'], simulation.builds.higher.revision);
    simulation.advanceSeconds(90);

    expect(simulation.file('m2', LOG_FILE)).toContain('Member is out-of-date with respect to other cluster members');
    expect(simulation.phases()).toEqual(['serving', 'serving', 'serving']);
    expect(simulation.counts()).toEqual([402, 402, 402]);
  });
});

describe('schema versions', () => {
  test('a row with a newer schema version blocks a member, regardless of its API extension count', () => {
    const simulation = booted();
    simulation.sql('UPDATE nodes SET schema=74, api_extensions=402 WHERE id<3');

    simulation.restart(['m3']);
    simulation.advanceSeconds(30);

    expect(simulation.phases()[2]).not.toBe('serving');
    expect(simulation.file('m3', LOG_FILE)).toContain('version is behind');
  });

  test('a database schema newer than the binary is fatal, even if all rows match', () => {
    const simulation = booted();
    simulation.sql('INSERT INTO schema (version, updated_at) VALUES (74, 0)');

    simulation.restart(['m3']);
    simulation.advanceSeconds(30);

    expect(simulation.file('m3', LOG_FILE)).toContain("schema version '74' is more recent than expected '73'");
  });

  test('a newer schema version with a lower API extension count is reported as inconsistent', () => {
    const simulation = booted();
    simulation.sql('UPDATE nodes SET schema=74, api_extensions=387 WHERE id<3');

    simulation.restart(['m3']);
    simulation.advanceSeconds(30);

    expect(simulation.file('m3', LOG_FILE)).toContain('Cluster members have inconsistent versions');
  });
});
