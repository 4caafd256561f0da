/** Tests how simulated daemons react to dead members, to their database files and to their certificates. */
import { X509Certificate } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { DAY_MS } from '../../src/domain/time/units.ts';
import { updateClusterCertificate } from '../../src/simulator/model/certificates.ts';
import { createKeyPair } from '../../src/simulator/model/key-pair.ts';
import { listRaftNodes } from '../../src/simulator/model/local-database.ts';
import { removeMember } from '../../src/simulator/model/membership.ts';
import { GLOBAL_DIR, loadLog } from '../../src/simulator/model/raft-log.ts';
import { listGroups } from '../../src/simulator/model/raft.ts';
import { powerOn } from '../../src/simulator/model/reboot.ts';
import { recoverFromQuorumLoss } from '../../src/simulator/model/recovery.ts';
import { getConfigValue, listNodeRows, SPARE, VOTER } from '../../src/simulator/model/tables.ts';
import { findScenario } from '../../src/simulator/scenarios.ts';
import { ALL, booted, listImpactEvents, LOG_FILE } from './cluster-setups.ts';
import { callTool } from './model-probe.ts';
import type { Simulation } from './simulation.ts';

const SERVING = ['serving', 'serving', 'serving'];

function play(name: string): Simulation {
  const scenario = findScenario(name)!;
  const simulation = booted({ size: scenario.size ?? 3 });
  scenario.play(simulation);
  simulation.advanceSeconds(40);
  return simulation;
}

function listLeaders({ world }: Simulation): readonly string[] {
  return listGroups(world.state).flatMap(({ leader }) => leader ?? []);
}

function listRoles(simulation: Simulation, name: string): readonly number[] {
  return listRaftNodes(simulation.member(name)).map(({ role }) => role);
}

function recoverOn(simulation: Simulation, name: string): void {
  simulation.whileStopped(name, () => {
    expect(recoverFromQuorumLoss(simulation.world, simulation.member(name))).toBeNull();
  });
}

function removeFiles(simulation: Simulation, name: string, pattern: RegExp): void {
  const disk = simulation.world.disk(simulation.member(name));
  simulation.whileStopped(name, () => {
    for (const file of disk.list(GLOBAL_DIR)) if (pattern.test(file)) disk.remove(`${GLOBAL_DIR}/${file}`);
  });
  simulation.advanceSeconds(20);
}

describe('the raft log', () => {
  test('holds the current database on every voter, also after a snapshot has replaced its segments', () => {
    const simulation = booted();
    for (const seconds of [30, 3000]) {
      simulation.advanceSeconds(seconds);
      for (const member of simulation.world.state.members) {
        expect(loadLog(simulation.world.disk(member))).toMatchObject({ database: simulation.world.state.database });
      }
    }
    expect(simulation.world.disk(simulation.member('m1')).list(GLOBAL_DIR)).toContainEqual(
      expect.stringMatching(/^snapshot-\d+-256-/),
    );
  });

  test('a truncated segment fails every start until the member has discarded its log', () => {
    const simulation = play('database-damaged');
    expect(simulation.member('m2').unit.restarts).toBeGreaterThan(10);
    expect(simulation.file('m2', LOG_FILE)).toMatch(/raft_start\(\): io: load closed segment .*short read/);

    removeFiles(simulation, 'm2', /./);

    expect(simulation.phases()).toEqual(SERVING);
    expect(simulation.member('m2').daemon?.log?.index).toBe(simulation.world.state.log.index);
  });

  test.each([
    { removed: /./, leaders: 2 },
    { removed: /^(?!metadata)/, leaders: 1 },
  ])('raft id 1 without the files $removed ends with $leaders leaders', ({ removed, leaders }) => {
    const simulation = booted();
    removeFiles(simulation, 'm1', removed);
    expect(listLeaders(simulation)).toHaveLength(leaders);
    expect(listImpactEvents(simulation, 'm1').includes('database-founded')).toBe(leaders === 2);
  });
});

describe('a forced recovery', () => {
  test('is refused while the daemon runs', () => {
    const simulation = play('majority-dead');
    const command = ['lxd', 'cluster', 'recover-from-quorum-loss', '--quiet'];
    const reply = callTool(simulation.world, simulation.member('m1'), command);
    expect(typeof reply === 'function' ? reply() : reply).toMatchObject({
      code: 1,
      err: expect.stringContaining('daemon is running'),
    });
    expect(listLeaders(simulation)).toEqual([]);
  });

  test('makes the survivor the leader, which adds the dead members again as spares', () => {
    const simulation = play('majority-dead');
    recoverOn(simulation, 'm1');
    expect(listRoles(simulation, 'm1')).toEqual([VOTER]);
    simulation.advanceSeconds(20);
    expect(listLeaders(simulation)).toEqual(['m1']);
    expect(listRoles(simulation, 'm1')).toEqual([VOTER, SPARE, SPARE]);
  });

  test.each([
    ['m4', 'kept'],
    ['m3', null],
  ])('on %s leaves the last change as %s', (source, value) => {
    const simulation = play('majority-dead-of-five');
    recoverOn(simulation, source);
    simulation.advanceSeconds(30);
    expect(getConfigValue(simulation.world.state.database, 'user.last-change')).toBe(value);
    expect(listRoles(simulation, 'm3')).toEqual([SPARE, SPARE, VOTER, VOTER, SPARE]);
  });

  test('a dead member that returns alone joins the survivor', () => {
    const simulation = play('majority-dead');
    recoverOn(simulation, 'm1');
    simulation.advanceSeconds(20);
    powerOn(simulation.world, simulation.member('m2'));
    simulation.advanceSeconds(30);
    expect(simulation.world.state).toMatchObject({ leader: 'm1', connected: ['m1', 'm2'], splits: [] });
  });

  test('the old majority forms a second cluster with its own database', () => {
    const simulation = play('split-cluster');
    simulation.sql(`INSERT INTO config (key, value) VALUES ('user.side', 'survivor')`);
    simulation.advanceSeconds(30);
    expect(simulation.phases()).toEqual(SERVING);
    expect(
      listGroups(simulation.world.state).map((group) => [group.connected, getConfigValue(group.database, 'user.side')]),
    ).toEqual([
      [['m1'], 'survivor'],
      [['m2', 'm3'], null],
    ]);
  });
});

test('a forced removal deletes the records of the member, which is rejected when it returns', () => {
  const simulation = play('member-dead');
  const { state } = simulation.world;
  expect(removeMember(simulation.world, state, 'm3')).toBe(true);
  expect(listNodeRows(state.database).map(({ name }) => name)).toEqual(['m1', 'm2']);
  for (const table of ['storage_volumes', 'images']) expect(state.database[table]?.rows).toEqual([]);
  expect(listRoles(simulation, 'm2').toSorted((a, b) => a - b)).toEqual([VOTER, SPARE]);

  powerOn(simulation.world, simulation.member('m3'));
  simulation.advanceSeconds(30);

  expect(simulation.phases()).toEqual(['serving', 'serving', 'starting']);
  expect(simulation.file('m3', LOG_FILE)).toContain('expected status code 101 got 403');
});

describe('the cluster certificate', () => {
  const renewed = createKeyPair({ serial: 9, notBefore: 0, notAfter: 40_000 * DAY_MS });
  const listLoaded = (simulation: Simulation) => ALL.map((name) => simulation.member(name).daemon?.certificate);

  test('is signed with its own key, and allows a server with its name', () => {
    const certificate = new X509Certificate(renewed.certificate);
    expect(certificate.verify(certificate.publicKey)).toBe(true);
    expect(certificate).toMatchObject({ subjectAltName: 'DNS:simulated-cluster', keyUsage: ['1.3.6.1.5.5.7.3.1'] });
  });

  test('is replaced on every running daemon while it is valid', () => {
    const simulation = play('certificate-expiring');
    expect(updateClusterCertificate(simulation.world, simulation.member('m2'), renewed)).toBeNull();
    expect(listLoaded(simulation)).toMatchObject(ALL.map(() => ({ notAfter: 40_000 * DAY_MS })));
    expect(listLeaders(simulation)).toHaveLength(1);
  });

  test.each([
    ['6.0.4', 'starting'],
    ['6.0.6', 'serving'],
  ])('after its expiry, leaves a restarted Incus %s %s', (release, phase) => {
    const simulation = booted({ packaging: 'deb-incus' });
    const { state } = simulation.world;
    Object.assign(state, { builds: state.builds.map((build) => ({ ...build, release })) });
    findScenario('certificate-expired')!.play(simulation);
    simulation.advanceSeconds(40);
    expect(simulation.phases()).toEqual([phase, phase, phase]);
  });

  test.each([
    ['certificate-expired', ['starting', 'starting', 'starting'], 'certificate has expired'],
    ['certificate-missed', ['serving', 'serving', 'starting'], 'x509: certificate is valid for'],
  ])('in %s cannot be replaced through the API', (scenario, phases, error) => {
    const simulation = play(scenario);
    const before = listLoaded(simulation);
    expect(simulation.phases()).toEqual(phases);
    expect(simulation.file('m3', LOG_FILE)).toContain(error);
    expect(updateClusterCertificate(simulation.world, simulation.member('m1'), renewed)).toContain(error);
    expect(listLoaded(simulation)).toEqual(before);
  });
});
