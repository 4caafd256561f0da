/** When the hosts' pending updates are read, and what `status`, monitoring and the metrics make of them. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { createHostUpdatesTracker, withHostUpdates } from '../../../src/app/status/host-updates-tracker.ts';
import { withRunHistory } from '../../../src/app/status/run-history.ts';
import { createDatabaseStorage } from '../../../src/app/status/stored-host-updates.ts';
import { watchOnce } from '../../../src/app/watch/watch-once.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { MAX_CARD_LINES } from '../../../src/chat/budget.ts';
import { toOverviewRow } from '../../../src/chat/views/overview.ts';
import { NO_IMPACT } from '../../../src/domain/cluster/impact.ts';
import { assessHealth } from '../../../src/domain/diagnosis/health.ts';
import { listHostUpdates } from '../../../src/domain/diagnosis/host-updates.ts';
import { createCachedStorage } from '../../../src/cli/query/host-updates-cache.ts';
import { DAY_MS, HOUR_MS } from '../../../src/domain/time/units.ts';
import { INITIAL_WATCH_STATE } from '../../../src/domain/watch/watch-state.ts';
import { META_KEYS } from '../../../src/ports/meta-keys.ts';
import { flushEventLoop } from '../../engine/model/gates.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { buildObservation, NOW, UNREACHABLE } from '../../support/observation/observation.ts';
import { SILENT_LOG } from '../../support/system/silent-log.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { hostUpdatesBlocks } from '../../../src/chat/views/host-updates.ts';
import { countCardLines } from '../../tools/gallery/budget.ts';
import { createWorld } from '../world.ts';

const CLUSTER = { ...aCluster(), watchEveryMs: 60_000 };
const PROGRAM = { uid: 0, code: '', isCurrent: true, groups: [], isForced: true };
const KERNELS = { running: '6.12.1', installed: [{ version: '6.12.1', installedAt: 0 }] };
const OPENSSL = { name: 'libssl3', isSecurity: true, obstacle: null };
const TZDATA = { name: 'tzdata', isSecurity: false, obstacle: null };
const MINUTE_MS = 60_000;

const listed = (updates, lists = [{ date: NOW - DAY_MS, validUntil: null }]) => ({ kind: 'listed', updates, lists });

/** The tests change m1. The other members are up to date. */
function setUp(m1 = {}) {
  const world = createWorld({ observation: buildObservation({ members: [] }), clusters: [CLUSTER] });
  const { deps, clock } = world;
  const host = { facts: {}, spec: {}, apt: listed([]), services: [], answered: Promise.resolve(), ...m1 };
  const [reads, samples] = [[], []];
  const reader = {
    async read(_cluster, { name }, extent) {
      if (name !== 'm1') return { apt: listed([], [{ date: clock.now, validUntil: null }]), outdatedServices: [] };
      reads.push(extent);
      await host.answered;
      return { apt: extent === 'all' ? host.apt : null, outdatedServices: host.services, installed: host.installed };
    },
  };
  const probe = async () => {
    const facts = { program: PROGRAM, kernels: KERNELS, aptStamp: 'first', bootId: 'first' };
    const members = [
      { name: 'm1', ...host.spec, facts: { ...facts, ...host.facts } },
      { name: 'm2', facts },
      { name: 'm3', facts },
    ];
    const probed = buildObservation({ members });
    clock.now += 1;
    const at = clock.now;
    return { ...probed, startedAt: at, endedAt: at, members: probed.members.map((member) => ({ ...member, at })) };
  };
  const start = (storage = createDatabaseStorage(world.store)) => {
    const hostUpdates = createHostUpdatesTracker({ ...deps, reader, storage, maxWaitMs: 5_000 });
    Object.assign(deps, { hostUpdates, prober: withHostUpdates(withRunHistory({ probe }, deps), hostUpdates) });
  };
  start();
  Object.assign(deps, { metrics: { recordProbe: (sample) => samples.push(sample), recordAlerts: () => undefined } });
  onTestFinished(async () => {
    await world.close();
    expect(world.errors).toEqual([]);
  });
  let watched = { state: INITIAL_WATCH_STATE, writtenAt: null };
  return {
    world,
    host,
    reads,
    samples,
    start,
    monitor: async (afterMs = MINUTE_MS) => {
      clock.now += afterMs;
      watched = await watchOnce(deps, CLUSTER, { on: true, mutedUntil: null, by: null }, watched);
      await flushEventLoop();
    },
    status: async () => {
      const { message, data } = (await world.type('alice', 'status prod')).find(
        (reply) => reply.data?.kind === 'status',
      );
      expect(countCardLines(message)).toBeLessThanOrEqual(MAX_CARD_LINES.status);
      return { text: JSON.stringify(message), findings: data.findings, m1: data.hosts[0] };
    },
  };
}

describe('status', () => {
  test('gives the counts and the command, and the cluster stays healthy', async () => {
    const leftOut = [
      { name: 'incus', isSecurity: true, obstacle: 'cluster' },
      { name: 'vim', isSecurity: false, obstacle: 'phase' },
    ];
    const { text, findings, m1 } = await setUp({ apt: listed([OPENSSL, TZDATA, ...leftOut]) }).status();
    expect(m1).toMatchObject({
      updates: { host: { total: 2, security: 1 }, cluster: { total: 1, security: 1 }, held: { total: 1, security: 0 } },
      updatesUnknown: null,
      needsReboot: false,
    });
    expect(findings.map(({ kind }) => kind)).toEqual(['in-step']);
    expect(text).toContain('Pending updates: 2 (1 security) on m1.');
    expect(text).toContain('update-hosts prod --security');
    expect(text).toContain('which update-hosts leaves out: 1 (1 security) on m1.');
    expect(text).toContain('apt holds back: 1 (no security) on m1.');
  });

  test('names a security update that a pin hides, with its host and the reason', async () => {
    const sudo = { name: 'sudo', isSecurity: true, obstacle: 'pin' };
    const { text, m1 } = await setUp({ apt: listed([sudo]) }).status();
    expect(m1).toMatchObject({
      updates: { held: { security: 1 } },
      securityUpdates: [{ name: 'sudo', obstacle: 'pin' }],
    });
    expect(text).toMatch(/left out on m1: sudo \(kept back by a pin/);
    expect(text).not.toContain('No pending updates');
  });

  test('trusts no count that 0.8.0 has stored, and keeps since when its security updates wait', async () => {
    const { world, reads, status } = setUp({ apt: listed([OPENSSL]) });
    const answer = { kind: 'listed', packages: [], lists: [{ date: NOW, validUntil: null }] };
    const apt = { stamp: 'first', at: NOW, answer };
    const stored = { m1: { triedAt: NOW, apt, services: null, securitySince: { libssl3: NOW - DAY_MS } } };
    await world.store.setMeta(META_KEYS.hostUpdates('prod'), JSON.stringify(stored));
    expect((await status()).m1.securityUpdatesSince).toBe(new Date(NOW - DAY_MS).toISOString());
    expect(reads).toEqual(['all']);
  });

  test('does not offer the command while the cluster has a run, which would refuse it', () => {
    const counts = { host: { total: 1, security: 1 }, cluster: { total: 0 }, held: { total: 0 } };
    const hosts = [
      { member: 'm1', pending: { kind: 'known', counts, securityUpdates: [OPENSSL] }, unusedKernel: null },
    ];
    const text = JSON.stringify(hostUpdatesBlocks('prod', hosts, { pkg: {}, hasActiveRun: true, now: NOW }));
    expect(text).toContain('Pending updates: 1 (1 security) on m1.');
    expect(text).not.toContain('update-hosts');
  });

  test('names a host that has passed over a newer kernel, for which no reboot is due', async () => {
    const withKernel = (version: string) => {
      const kernels = {
        running: '6.12.1-amd64',
        installed: ['6.12.1-amd64', version].map((each) => ({ version: each, installedAt: 0 })),
      };
      return setUp({ facts: { kernels, uptimeMs: HOUR_MS } }).status();
    };
    const { text, m1 } = await withKernel('6.12.10-amd64');
    expect(m1).toMatchObject({
      needsReboot: false,
      unusedKernel: { running: '6.12.1-amd64', installed: '6.12.10-amd64' },
    });
    expect(text).toContain('m1 runs kernel 6.12.1-amd64, although 6.12.10-amd64 was installed');
    expect(text).not.toContain('No pending updates');
    expect((await withKernel('6.12.1-rt-amd64')).m1.unusedKernel).toBeNull();
  });

  test('says that there are none only of the hosts that have shown it', async () => {
    expect((await setUp().status()).text).toContain('No pending updates.');
    expect((await setUp({ apt: listed([], []) }).status()).text).toContain('No pending updates on m2 and m3.');
    const older = listed([], [{ date: NOW - 3 * DAY_MS, validUntil: null }]);
    expect((await setUp({ apt: older }).status()).text).toContain(
      'No pending updates, by package lists that are 3 d old.',
    );
  });

  test.each([
    ['no-lists', { apt: listed([], []) }, 'apt-get update'],
    ['stale-lists', { apt: listed([], [{ date: NOW - 8 * DAY_MS, validUntil: null }]) }, 'are 8 d old'],
    ['stale-lists', { apt: listed([], [{ date: NOW - DAY_MS, validUntil: NOW - 1 }]) }, 'apt-get update'],
    ['read-failed', { apt: { kind: 'failed', text: 'E: Malformed entry' } }, 'E: Malformed entry'],
    ['no-apt', { facts: { aptStamp: null } }, 'only from apt'],
    ['program-outdated', { facts: { program: { ...PROGRAM, isCurrent: false } } }, 'lockstep update-program'],
    [
      'unfinished',
      { facts: { unfinishedPackages: { packages: [{ name: 'agent' }], isBusy: false } } },
      'installing agent',
    ],
    ['not-read', { facts: { overload: 'load 40' } }, 'not been read'],
    ['not-read', { facts: { unfinishedPackages: { packages: [], isBusy: true } } }, 'not been read'],
  ])('gives the reason %s instead of a count (%#)', async (reason, host, advice) => {
    const { text, m1 } = await setUp(host).status();
    expect(m1).toMatchObject({ updates: null, updatesUnknown: reason });
    expect(text).toContain('Pending updates are unknown on m1');
    expect(text).toContain(advice);
  });

  test('has no count for a host that has stopped answering', async () => {
    const { host, status } = setUp();
    await status();
    host.spec = { reach: UNREACHABLE };
    expect((await status()).m1).toMatchObject({ updates: null, updatesUnknown: 'unreachable', needsReboot: null });
  });

  test('does not ask apt while a daemon is down', async () => {
    const { reads, status } = setUp({ spec: { daemon: 'stopped' } });
    await status();
    expect(reads).toEqual([]);
  });

  test('answers without a slow host, and never with the count of its earlier state', async () => {
    const { world, host, status } = setUp();
    await status();
    let answer;
    const answered = new Promise((resolve) => (answer = resolve));
    Object.assign(host, { facts: { aptStamp: 'second' }, apt: listed([TZDATA]), answered });
    const early = status();
    await flushEventLoop();
    world.wakeAll();
    expect((await early).m1).toMatchObject({ updatesUnknown: 'not-read', needsReboot: null });
    answer();
    expect((await status()).m1.updates.host.total).toBe(1);
  });
});

test.each([
  [{ apt: listed([OPENSSL, TZDATA]) }, 'later', ['pending updates: 2 (1 security) on m1']],
  [{ apt: listed([{ ...OPENSSL, obstacle: 'hold' }]) }, 'later', ['security updates left out on m1']],
  [{ apt: listed([], []) }, 'none', ['pending updates unknown on m1']],
  [{ services: ['ssh'] }, 'later', ['reboot due on m1 for 2 h']],
  [{}, 'none', []],
])("a healthy cluster's row in the overview has the remarks for %j", async (host, attention, remarks) => {
  const { world, status } = setUp(host);
  await status();
  world.clock.now += 2 * HOUR_MS;
  const observation = await world.deps.prober.probe(CLUSTER);
  const row = toOverviewRow('prod', {
    diagnosis: diagnose(observation, world.deps.releases),
    health: assessHealth(diagnose(observation, world.deps.releases)),
    hosts: listHostUpdates(observation),
    impact: NO_IMPACT,
    incident: null,
    run: null,
    updates: [],
    alerts: 'on',
  });
  expect(row).toMatchObject({ health: 'ok', attention, remarks });
});

describe('apt is asked again', () => {
  test('only when the stamp has changed, also after a restart', async () => {
    const { host, reads, start, monitor, status } = setUp();
    await monitor();
    start();
    await monitor(DAY_MS);
    await status();
    expect(reads).toEqual(['all']);
    host.facts = { aptStamp: 'second' };
    await monitor();
    expect(reads).toEqual(['all', 'all']);
  });

  test('a quarter of an hour after a failure', async () => {
    const { reads, monitor } = setUp({ apt: { kind: 'failed', text: 'E: broken' } });
    await monitor();
    await monitor(14 * MINUTE_MS);
    expect(reads).toEqual(['all']);
    await monitor();
    expect(reads).toEqual(['all', 'all']);
  });

  test('by a shell only if neither the database nor its cache has the stamp', async () => {
    const { world, host, reads, start, monitor, status } = setUp();
    const directory = makeTemporaryDirectory();
    onTestFinished(() => directory.remove());
    const cache = { directory: directory.path, version: '1', log: SILENT_LOG };
    const callShell = () => {
      start(createCachedStorage(createDatabaseStorage(world.store), cache));
      return status();
    };
    await monitor();
    await callShell();
    expect(reads).toEqual(['all']);
    Object.assign(host, { facts: { aptStamp: 'second' }, apt: listed([TZDATA]) });
    await callShell();
    expect((await callShell()).m1.updates.host.total).toBe(1);
    expect(reads).toEqual(['all', 'all']);
  });
});

describe('monitoring', () => {
  test('goes on while apt hangs, and does not ask twice', async () => {
    const { reads, samples, monitor } = setUp({ answered: new Promise(() => undefined) });
    await monitor();
    await monitor();
    expect(samples).toHaveLength(2);
    expect(reads).toEqual(['all']);
  });

  test('records nothing about pending updates, and opens no incident', async () => {
    const { world, samples, monitor } = setUp({ apt: listed([OPENSSL]) });
    await monitor();
    const timeline = world.store.listTimeline({ cluster: 'prod' });
    for (let pass = 0; pass < 3; pass += 1) await monitor();
    expect(samples.at(-1)).toMatchObject({ isHealthy: true, findings: [] });
    expect(samples.at(-1).hosts[0].pending.counts.host.security).toBe(1);
    expect(world.store.listTimeline({ cluster: 'prod' })).toEqual(timeline);
    expect(world.store.findOpenIncident('prod')).toBeNull();
  });

  test('dates the wait from the oldest security update that is still pending', async () => {
    const { world, host, samples, monitor } = setUp();
    const change = async (apt) => {
      Object.assign(host, { facts: { aptStamp: String(world.clock.now) }, apt });
      await monitor(HOUR_MS);
      const at = world.clock.now;
      await monitor();
      return { at, since: samples.at(-1).hosts[0].securitySince };
    };
    const sudo = { ...OPENSSL, name: 'sudo' };
    const first = await change(listed([OPENSSL]));
    const second = await change(listed([OPENSSL, sudo]));
    expect(second.since).toBe(first.at);
    expect((await change({ kind: 'failed', text: 'E: broken' })).since).toBe(first.at);
    expect((await change(listed([], []))).since).toBe(first.at);
    expect((await change(listed([sudo]))).since).toBe(second.at);
    expect((await change(listed([{ ...sudo, obstacle: 'pin' }]))).since).toBe(second.at);
    expect((await change(listed([TZDATA]))).since).toBeNull();

    // A round installs the fix that it has selected, while the next one is already out.
    host.installed = new Map([['sudo', '1']]);
    const selected = await change(listed([sudo]));
    expect((await change({ kind: 'failed', text: 'E: broken' })).since).toBe(selected.at);
    host.installed = new Map([['sudo', '2']]);
    const next = await change(listed([sudo]));
    expect(next.since).toBe(next.at);
  });
});

describe('a service that runs a replaced library', () => {
  const listKinds = ({ findings }) => findings.map(({ kind }) => kind);

  test('makes a reboot due, and the card names it and says for how long', async () => {
    const { world, host, status } = setUp({ services: ['dbus', 'ssh'] });
    expect(listKinds(await status())).toEqual(['reboot-due', 'in-step']);
    const since = new Date(world.clock.now).toISOString();
    world.clock.now += 3 * DAY_MS;
    host.facts = { aptStamp: 'second' };
    const { text, m1 } = await status();
    expect(m1).toMatchObject({ needsReboot: true, rebootDueSince: since, outdatedServices: ['dbus', 'ssh'] });
    expect(text).toContain('it has been due for 3 d, and dbus and ssh still run replaced libraries');
  });

  test('no longer counts after its restart, which apt is not asked about', async () => {
    const { world, host, reads, status } = setUp({ services: ['ssh'] });
    await status();
    host.services = [];
    world.clock.now += MINUTE_MS;
    expect(listKinds(await status())).toEqual(['in-step']);
    expect(reads).toEqual(['all', 'services']);
  });

  test('no longer counts after a reboot, and still does if the services cannot be read', async () => {
    const { world, host, status } = setUp({ services: ['ssh'] });
    await status();
    host.services = null;
    world.clock.now += MINUTE_MS;
    expect((await status()).m1.needsReboot).toBe(true);
    host.facts = { bootId: 'second' };
    expect((await status()).m1.needsReboot).toBe(false);
  });

  test('is looked for every hour on a host without apt', async () => {
    const { reads, monitor } = setUp({ facts: { aptStamp: null } });
    for (const afterMs of [0, 59 * MINUTE_MS, MINUTE_MS]) await monitor(afterMs);
    expect(reads).toEqual(['services', 'services']);
  });

  test('is not ruled out by a probe without root, which still counts the updates', async () => {
    const { status } = setUp({ facts: { program: { ...PROGRAM, uid: 1000 } }, apt: listed([TZDATA]) });
    expect((await status()).m1).toMatchObject({ needsReboot: null, updates: { host: { total: 1 } } });
  });
});

test("a new kernel's file dates the reboot without an earlier probe", async () => {
  const installed = [...KERNELS.installed, { version: '6.12.2', installedAt: NOW - 2 * DAY_MS }];
  const { text, m1 } = await setUp({ facts: { kernels: { ...KERNELS, installed }, clockOffsetMs: 0 } }).status();
  expect(m1.rebootDueSince).toBe(new Date(NOW - 2 * DAY_MS).toISOString());
  expect(text).toContain('it has been due for 2 d');
});
