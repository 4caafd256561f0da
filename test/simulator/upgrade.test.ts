/** What an upgrade needs of a simulated snapd: a file over the installed snap, its refusals, the way back, and LXD's own refresh. */
import { describe, expect, test } from 'vitest';
import { makeSnapshelf } from './snapshelf.ts';
import { booted, impactOf } from './histories.ts';
import type { Simulation } from './simulation.ts';

const FILE = (revision: string) => `/up/lxd_${revision}.snap`;

function onLower(options = {}) {
  const simulation = booted({ pair: 'fixed', from: 'lower', ...options });
  const [old, next] = [simulation.builds.lower.revision, simulation.builds.higher.revision];
  simulation.release(next);
  return { simulation, old, next, ...makeSnapshelf(simulation) };
}

type Shelf = ReturnType<typeof onLower>;

function stage({ say, next }: Shelf, member = 'm1'): void {
  expect(say(member, `download lxd --revision=${next} --target-directory=/up`).code).toBe(0);
  expect(say(member, `ack /up/lxd_${next}.assert`).code).toBe(0);
}

const revisions = ({ simulation }: { simulation: Simulation }) =>
  simulation.world.state.members.map(({ revision }) => revision);

describe('a file of the store', () => {
  test('grows as a part, goes on from there after a break, and is not fetched again', () => {
    const { begin, say, files, simulation, next } = onLower();
    const line = `download lxd --revision=${next} --target-directory=/up`;
    const reply = begin('m1', line);
    simulation.pass(1);
    expect(typeof reply === 'function' && reply()).toBeNull();
    const half = files.get(`${FILE(next)}.partial`)?.bytes ?? 0;
    expect(half).toBeGreaterThan(0);
    expect(files.has(FILE(next))).toBe(false);

    const before = simulation.world.state.now;
    expect(say('m1', line)).toMatchObject({ code: 0, out: expect.stringContaining(`snap ack /up/lxd_${next}.assert`) });
    expect(simulation.world.state.now - before).toBeLessThan(2000);
    expect([...files.keys()]).toEqual([FILE(next)]);
    const again = begin('m1', line);
    expect(again).toMatchObject({ code: 0 });
  });

  test('that the store does not have is refused, and a full disk ends it with its part left', () => {
    const { say, files, simulation, next } = onLower();
    expect(say('m1', 'download lxd --revision=99 --target-directory=/up')).toMatchObject({
      code: 1,
      err: expect.stringContaining('no snap revision available as specified'),
    });
    simulation.member('m1').faults.freeBytes = 1000;
    const full = say('m1', `download lxd --revision=${next} --target-directory=/up`);
    expect(full).toMatchObject({ code: 1, err: expect.stringContaining('no space left on device') });
    expect([...files.keys()]).toEqual([`${FILE(next)}.partial`]);
  });
});

describe('a file over the installed snap', () => {
  test('is a refresh: instances, channel and hold stay, the cohort is lost, and some seconds lie between stop and start', () => {
    const all = onLower();
    const { simulation, say, next } = all;
    const member = simulation.member('m1');
    member.cohort = true;
    const pids = member.instances.map(({ pid }) => pid);
    stage(all);
    const id = say('m1', `install --no-wait ${FILE(next)}`).out.trim();
    simulation.pass(2.5);
    expect(member.daemon).toBeNull();
    simulation.pass(5);
    expect(member).toMatchObject({ revision: next, held: true, cohort: false, tracking: '5.21/stable' });
    expect(member.instances.map(({ pid }) => pid)).toEqual(pids);
    expect(impactOf(simulation, 'm1')).not.toContain('instances-stopped');
    expect(say('m1', `changes lxd`).out).toMatch(new RegExp(`^${id} +Doing .* Install "lxd" snap from file`, 'm'));
  });

  test('without its assertion is refused, as is a part of it', () => {
    const { say, begin, files, simulation, next } = onLower();
    begin('m1', `download lxd --revision=${next} --target-directory=/up`);
    say('m1', `download lxd --revision=${next} --target-directory=/up`);
    const refusal = { code: 1, err: expect.stringContaining('cannot find signatures with metadata') };
    expect(say('m1', `install ${FILE(next)}`)).toMatchObject(refusal);
    expect(say('m1', `ack /up/lxd_${next}.assert /up/x`)).toMatchObject({ code: 1 });
    say('m1', `ack /up/lxd_${next}.assert`);
    files.set(FILE(next), { build: simulation.builds.higher, bytes: 5 });
    expect(say('m1', `install ${FILE(next)}`)).toMatchObject(refusal);
    expect(simulation.member('m1').changes).toEqual([]);
  });

  test('waits for the other members with its change, and is refused beside it with 10', () => {
    const all = onLower();
    stage(all);
    all.say('m1', `install --no-wait ${FILE(all.next)}`);
    all.simulation.pass(20);
    expect(all.simulation.member('m1').changes.at(-1)?.status).toBe('Doing');
    expect(all.say('m1', `install ${FILE(all.next)}`)).toMatchObject({
      code: 10,
      err: 'error: snap "lxd" has "install-snap" change in progress\n',
    });
  });

  test('asked twice is one more restart', () => {
    const { simulation, say, old } = onLower();
    const kept = `/var/lib/snapd/snaps/lxd_${old}.snap`;
    const pid = simulation.member('m1').daemon?.pid;
    expect(say('m1', `install ${kept}`)).toMatchObject({ code: 0, out: expect.stringContaining(' installed\n') });
    expect(simulation.member('m1').daemon?.pid).not.toBe(pid);
    expect(simulation.member('m1').revision).toBe(old);
  });

  test('an open session refuses it at once, or after LXD was stopped: then the old revision goes on', () => {
    const all = onLower();
    const { simulation, say, next, old } = all;
    stage(all);
    simulation.openSession('m1');
    const words = /has running apps\s+\(lxc\),\s+pids:\s+\d+/;
    expect(say('m1', `install ${FILE(next)}`)).toMatchObject({ code: 1, err: expect.stringMatching(words) });
    expect(simulation.member('m1').changes).toEqual([]);

    simulation.closeSessions('m1');
    const { pid } = simulation.member('m1').daemon!;
    say('m1', `install --no-wait ${FILE(next)}`);
    simulation.openSession('m1');
    simulation.pass(20);
    expect(simulation.member('m1')).toMatchObject({ revision: old, daemon: { phase: 'serving' } });
    expect(simulation.member('m1').daemon?.pid).not.toBe(pid);
    expect(simulation.member('m1').changes.at(-1)).toMatchObject({ status: 'Error' });
    expect(say('m1', `install --no-wait --ignore-running ${FILE(next)}`).code).toBe(0);
  });
});

test('abort of a waiting change takes effect when the activation is stopped; then the old revision serves', () => {
  const all = onLower();
  const { simulation, say, next, old } = all;
  simulation.member('m1').cohort = true;
  for (const name of simulation.names) say(name, 'set system store.access=offline');
  stage(all);
  const id = say('m1', `install --no-wait ${FILE(next)}`).out.trim();
  simulation.pass(15);
  expect(say('m1', `abort ${id}`).code).toBe(0);
  simulation.pass(15);
  expect(say('m1', 'changes lxd').out).toMatch(/ Abort /);
  expect(all.systemctl('m1', 'stop snap.lxd.activate.service').code).toBe(0);
  simulation.pass(20);
  expect(simulation.member('m1')).toMatchObject({ revision: old, cohort: true, daemon: { phase: 'serving' } });
  expect(say('m1', `abort ${id}`)).toMatchObject({ code: 1 });
});

describe('a closed store', () => {
  test('keeps LXD from refreshing itself; a file is installed and downloads go on', () => {
    const all = onLower();
    const { simulation, say, next, old } = all;
    for (const name of simulation.names) say(name, 'set system store.access=offline');
    stage(all);
    const offline = { code: 1, err: expect.stringContaining('store is marked offline') };
    expect(say('m1', 'refresh --list')).toMatchObject(offline);
    expect(say('m1', `refresh lxd --revision=${next}`)).toMatchObject(offline);
    say('m1', `install --no-wait ${FILE(next)}`);
    simulation.pass(90);
    expect(revisions(all)).toEqual([next, old, old]);
    expect(say('m2', 'get system store.access').out).toBe('offline\n');

    for (const name of simulation.names) say(name, 'unset system store.access');
    expect(say('m2', 'get system store.access')).toMatchObject({ code: 1 });
    simulation.pass(120);
    expect(revisions(all)).toEqual([next, next, next]);
    expect(simulation.phases()).toEqual(['serving', 'serving', 'serving']);
    expect(simulation.member('m2').cohort).toBe(true);
  });
});

test('channel and cohort are switched without a new revision', () => {
  const { simulation, say, old } = onLower();
  expect(say('m1', 'switch lxd --channel=6/stable').out).toBe('"lxd" switched to the "6/stable" channel\n\n');
  expect(say('m1', 'switch lxd --cohort=+').out).toBe('"lxd" switched to the "+" cohort\n\n');
  expect(simulation.member('m1')).toMatchObject({ revision: old, tracking: '6/stable', cohort: true });
  expect(say('m1', 'switch lxd').code).toBe(1);
});

test('two revisions are kept, and the old one comes back from its file', () => {
  const { simulation, say, old, next } = onLower();
  say('m1', `refresh lxd --no-wait --revision=${next}`);
  simulation.pass(5);
  for (const name of ['m2', 'm3']) say(name, `refresh lxd --no-wait --revision=${next}`);
  simulation.pass(30);
  expect(simulation.member('m1').installed.toSorted()).toEqual([old, next].toSorted());
  for (const name of simulation.names) say(name, `install --no-wait /var/lib/snapd/snaps/lxd_${old}.snap`);
  simulation.pass(30);
  expect(revisions({ simulation })).toEqual([old, old, old]);
});
