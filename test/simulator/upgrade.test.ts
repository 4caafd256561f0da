/**
 * Tests the simulated snapd features that an upgrade uses: installing from a file, its errors, rollback, and LXD's
 * self-refresh.
 */
import { describe, expect, test } from 'vitest';
import { createSnapTools } from './snap-tools.ts';
import { booted, listImpactEvents } from './cluster-setups.ts';
import type { Simulation } from './simulation.ts';

const snapPath = (revision: string) => `/up/lxd_${revision}.snap`;

function bootOlderVersion(options = {}) {
  const simulation = booted({ pair: 'fixed', from: 'lower', ...options });
  const [old, next] = [simulation.builds.lower.revision, simulation.builds.higher.revision];
  simulation.release(next);
  return { simulation, old, next, ...createSnapTools(simulation) };
}

type UpgradeFixture = ReturnType<typeof bootOlderVersion>;

function stage({ runSnap, next }: UpgradeFixture, member = 'm1'): void {
  expect(runSnap(member, `download lxd --revision=${next} --target-directory=/up`).code).toBe(0);
  expect(runSnap(member, `ack /up/lxd_${next}.assert`).code).toBe(0);
}

const revisions = ({ simulation }: { simulation: Simulation }) =>
  simulation.world.state.members.map(({ revision }) => revision);

describe('a snap download', () => {
  test('writes a partial file, resumes after an interruption, and is not repeated once complete', () => {
    const { startSnap, runSnap, files, simulation, next } = bootOlderVersion();
    const line = `download lxd --revision=${next} --target-directory=/up`;
    const reply = startSnap('m1', line);
    simulation.advanceSeconds(1);
    expect(typeof reply === 'function' && reply()).toBeNull();
    const half = files.get(`${snapPath(next)}.partial`)?.bytes ?? 0;
    expect(half).toBeGreaterThan(0);
    expect(files.has(snapPath(next))).toBe(false);

    const before = simulation.world.state.now;
    expect(runSnap('m1', line)).toMatchObject({
      code: 0,
      out: expect.stringContaining(`snap ack /up/lxd_${next}.assert`),
    });
    expect(simulation.world.state.now - before).toBeLessThan(2000);
    expect([...files.keys()]).toEqual([snapPath(next)]);
    const again = startSnap('m1', line);
    expect(again).toMatchObject({ code: 0 });
  });

  test('fails for an unknown revision, and leaves the partial file if the disk is full', () => {
    const { runSnap, files, simulation, next } = bootOlderVersion();
    expect(runSnap('m1', 'download lxd --revision=99 --target-directory=/up')).toMatchObject({
      code: 1,
      err: expect.stringContaining('no snap revision available as specified'),
    });
    simulation.member('m1').faults.freeBytes = 1000;
    const full = runSnap('m1', `download lxd --revision=${next} --target-directory=/up`);
    expect(full).toMatchObject({ code: 1, err: expect.stringContaining('no space left on device') });
    expect([...files.keys()]).toEqual([`${snapPath(next)}.partial`]);
  });
});

describe('installing a file over the installed snap', () => {
  test('acts as a refresh that keeps instances, channel and hold, drops the cohort, and stops LXD for a few seconds', () => {
    const fixture = bootOlderVersion();
    const { simulation, runSnap, next } = fixture;
    const member = simulation.member('m1');
    member.cohort = true;
    const pids = member.instances.map(({ pid }) => pid);
    stage(fixture);
    const id = runSnap('m1', `install --no-wait ${snapPath(next)}`).out.trim();
    simulation.advanceSeconds(2.5);
    expect(member.daemon).toBeNull();
    simulation.advanceSeconds(5);
    expect(member).toMatchObject({ revision: next, held: true, cohort: false, tracking: '5.21/stable' });
    expect(member.instances.map(({ pid }) => pid)).toEqual(pids);
    expect(listImpactEvents(simulation, 'm1')).not.toContain('instances-stopped');
    expect(runSnap('m1', `changes lxd`).out).toMatch(new RegExp(`^${id} +Doing .* Install "lxd" snap from file`, 'm'));
  });

  test('fails if the assertion is missing or the file is incomplete', () => {
    const { runSnap, startSnap, files, simulation, next } = bootOlderVersion();
    startSnap('m1', `download lxd --revision=${next} --target-directory=/up`);
    runSnap('m1', `download lxd --revision=${next} --target-directory=/up`);
    const refusal = { code: 1, err: expect.stringContaining('cannot find signatures with metadata') };
    expect(runSnap('m1', `install ${snapPath(next)}`)).toMatchObject(refusal);
    expect(runSnap('m1', `ack /up/lxd_${next}.assert /up/x`)).toMatchObject({ code: 1 });
    runSnap('m1', `ack /up/lxd_${next}.assert`);
    files.set(snapPath(next), { build: simulation.builds.higher, bytes: 5 });
    expect(runSnap('m1', `install ${snapPath(next)}`)).toMatchObject(refusal);
    expect(simulation.member('m1').changes).toEqual([]);
  });

  test('keeps its change open while LXD waits for other members, and a second install exits with 10', () => {
    const fixture = bootOlderVersion();
    stage(fixture);
    fixture.runSnap('m1', `install --no-wait ${snapPath(fixture.next)}`);
    fixture.simulation.advanceSeconds(20);
    expect(fixture.simulation.member('m1').changes.at(-1)?.status).toBe('Doing');
    expect(fixture.runSnap('m1', `install ${snapPath(fixture.next)}`)).toMatchObject({
      code: 10,
      err: 'error: snap "lxd" has "install-snap" change in progress\n',
    });
  });

  test('restarts LXD even if the revision is already installed', () => {
    const { simulation, runSnap, old } = bootOlderVersion();
    const kept = `/var/lib/snapd/snaps/lxd_${old}.snap`;
    const pid = simulation.member('m1').daemon?.pid;
    expect(runSnap('m1', `install ${kept}`)).toMatchObject({ code: 0, out: expect.stringContaining(' installed\n') });
    expect(simulation.member('m1').daemon?.pid).not.toBe(pid);
    expect(simulation.member('m1').revision).toBe(old);
  });

  test('fails if an lxc session is open before or during the install, and the old revision keeps running', () => {
    const fixture = bootOlderVersion();
    const { simulation, runSnap, next, old } = fixture;
    stage(fixture);
    simulation.openSession('m1');
    const sessionError = /has running apps\s+\(lxc\),\s+pids:\s+\d+/;
    expect(runSnap('m1', `install ${snapPath(next)}`)).toMatchObject({
      code: 1,
      err: expect.stringMatching(sessionError),
    });
    expect(simulation.member('m1').changes).toEqual([]);

    simulation.closeSessions('m1');
    const { pid } = simulation.member('m1').daemon!;
    runSnap('m1', `install --no-wait ${snapPath(next)}`);
    simulation.openSession('m1');
    simulation.advanceSeconds(20);
    expect(simulation.member('m1')).toMatchObject({ revision: old, daemon: { phase: 'serving' } });
    expect(simulation.member('m1').daemon?.pid).not.toBe(pid);
    expect(simulation.member('m1').changes.at(-1)).toMatchObject({ status: 'Error' });
    expect(runSnap('m1', `install --no-wait --ignore-running ${snapPath(next)}`).code).toBe(0);
  });
});

test('aborting a waiting change takes effect once the activation service is stopped, and restores the old revision', () => {
  const fixture = bootOlderVersion();
  const { simulation, runSnap, next, old } = fixture;
  simulation.member('m1').cohort = true;
  for (const name of simulation.names) runSnap(name, 'set system store.access=offline');
  stage(fixture);
  const id = runSnap('m1', `install --no-wait ${snapPath(next)}`).out.trim();
  simulation.advanceSeconds(15);
  expect(runSnap('m1', `abort ${id}`).code).toBe(0);
  simulation.advanceSeconds(15);
  expect(runSnap('m1', 'changes lxd').out).toMatch(/ Abort /);
  expect(fixture.systemctl('m1', 'stop snap.lxd.activate.service').code).toBe(0);
  simulation.advanceSeconds(20);
  expect(simulation.member('m1')).toMatchObject({ revision: old, cohort: true, daemon: { phase: 'serving' } });
  expect(runSnap('m1', `abort ${id}`)).toMatchObject({ code: 1 });
});

describe('blocked snap store access', () => {
  test('prevents LXD from refreshing itself, but still allows downloads and installs from a file', () => {
    const fixture = bootOlderVersion();
    const { simulation, runSnap, next, old } = fixture;
    for (const name of simulation.names) runSnap(name, 'set system store.access=offline');
    stage(fixture);
    const offline = { code: 1, err: expect.stringContaining('store is marked offline') };
    expect(runSnap('m1', 'refresh --list')).toMatchObject(offline);
    expect(runSnap('m1', `refresh lxd --revision=${next}`)).toMatchObject(offline);
    runSnap('m1', `install --no-wait ${snapPath(next)}`);
    simulation.advanceSeconds(90);
    expect(revisions(fixture)).toEqual([next, old, old]);
    expect(runSnap('m2', 'get system store.access').out).toBe('offline\n');

    for (const name of simulation.names) runSnap(name, 'unset system store.access');
    expect(runSnap('m2', 'get system store.access')).toMatchObject({ code: 1 });
    simulation.advanceSeconds(120);
    expect(revisions(fixture)).toEqual([next, next, next]);
    expect(simulation.phases()).toEqual(['serving', 'serving', 'serving']);
    expect(simulation.member('m2').cohort).toBe(true);
  });
});

test('snap switch changes the channel and cohort without changing the revision', () => {
  const { simulation, runSnap, old } = bootOlderVersion();
  expect(runSnap('m1', 'switch lxd --channel=6/stable').out).toBe('"lxd" switched to the "6/stable" channel\n\n');
  expect(runSnap('m1', 'switch lxd --cohort=+').out).toBe('"lxd" switched to the "+" cohort\n\n');
  expect(simulation.member('m1')).toMatchObject({ revision: old, tracking: '6/stable', cohort: true });
  expect(runSnap('m1', 'switch lxd').code).toBe(1);
});

test('snapd keeps two revisions, and the old one can be reinstalled from its file', () => {
  const { simulation, runSnap, old, next } = bootOlderVersion();
  runSnap('m1', `refresh lxd --no-wait --revision=${next}`);
  simulation.advanceSeconds(5);
  for (const name of ['m2', 'm3']) runSnap(name, `refresh lxd --no-wait --revision=${next}`);
  simulation.advanceSeconds(30);
  expect(simulation.member('m1').installed.toSorted()).toEqual([old, next].toSorted());
  for (const name of simulation.names) runSnap(name, `install --no-wait /var/lib/snapd/snaps/lxd_${old}.snap`);
  simulation.advanceSeconds(30);
  expect(revisions({ simulation })).toEqual([old, old, old]);
});
