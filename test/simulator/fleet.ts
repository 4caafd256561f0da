/** Lockstep with several clusters on the simulator's model. It monitors them by its own schedule, in simulated time. */
import { releaseTable } from '../../src/lxd/data/index.ts';
import { getCodeHash } from '../../src/lxd/program.ts';
import { composeProcess } from '../engine/model/process.ts';
import { makeKillable } from '../support/engine/killable-port.ts';
import { bootCluster } from '../../src/simulator/scenario-actions.ts';
import { ok } from '../../src/domain/common/result.ts';
import { createFakeLocks } from '../support/engine/fake-locks.ts';
import { flushEventLoop } from '../engine/model/gates.ts';
import { RESTART_FAULTS } from './model-updates.ts';
import { callMember } from './model-steps.ts';
import { addStagedPart, createStagingPorts } from './model-staging.ts';
import { withRunHistory } from '../../src/app/status/run-history.ts';
import { readInstalledPackages, readMaintenanceFacts, readRaftLog, readRemovalFacts } from './model-readers.ts';
import { createFailpoints } from '../../src/engine/failpoints.ts';
import { processPendingApprovals } from '../../src/app/run/pending-approvals.ts';
import { makeDueRequests } from '../../src/app/schedule/scheduler.ts';
import { cleanUpStagedFiles } from '../../src/app/staged-snaps/cleanup.ts';
import { startWatch } from '../../src/app/watch/start-watch.ts';
import { saveWatchSetting } from '../../src/app/watch/watch-settings.ts';
import { simulate } from './simulation.ts';
import { recordWebhookResult } from '../../src/app/watch/webhook-health.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { addServices } from './model-services.ts';
import { hasSsh } from '../tools/explorer/hosts.ts';
import { advance } from '../../src/simulator/model/advance.ts';
import { SILENT_LOG } from '../support/system/silent-log.ts';
import { createMemoryStore } from '../support/sqlite/memory-store.ts';
import { LXD_STEP_CATALOG } from '../../src/engine/step-catalog.ts';
import { formatPoolReadings, probeModel, withOverload } from './model-probe.ts';
import { asModel } from './model-time.ts';
import { replaceLocalPool } from '../support/member/storage-recordings.ts';

const LOST = {
  kind: 'lost',
  reason: 'reset',
  stdout: Buffer.alloc(0),
  stderr: Buffer.alloc(0),
  truncated: false,
  durationMs: 1,
};
const SSH_TIMEOUT_MS = 10_000;

/** A cluster whose snaps are held, and which can be upgraded once its newer build is released. */
function createSite({ members, hasCeph = false, builds = { pair: 'fixed', from: 'lower' } }) {
  const simulation = simulate({ size: members.length, ...builds });
  for (const member of simulation.world.state.members) member.held = true;
  bootCluster(simulation);
  simulation.release(simulation.builds.lower.revision);
  if (hasCeph) simulation.sql("INSERT INTO storage_pools (id, name, driver, state) VALUES (2, 'remote', 'ceph', 1)");
  simulation.advanceSeconds(300);
  return {
    ...simulation,
    services: hasCeph ? addServices(simulation) : null,
    isCut: false,
    isLoaded: false,
    /** How long a probe takes. */
    probeMs: 0,
    /** The free GiB of each member's pool of 1,000 GiB. The default is 400. */
    poolFreeGib: {},
    /** More lines of each member's readings, for the pools that a test has added to the database. */
    morePoolReadings: [],
    /** The members whose pool answers as one has in the storage lab. See `replaceLocalPool`. */
    recordedPools: {},
    /** The step groups that the program on each member allows, for the access mode `restricted`. */
    stepGroups: {},
  };
}

function createTime(sites) {
  const states = sites.map(({ world }) => world.state);
  const nowMs = () => Math.max(...states.map(({ now }) => now));
  const sleepers = new Set<{ readonly at: number; wake(): void }>();
  const advanceTo = (at: number) => asModel(() => sites.forEach(({ world }) => advance(world, at)));
  return {
    clock: { nowMs, monotonicMs: nowMs },
    advanceTo,
    sleep: (ms: number, signal?: AbortSignal) =>
      new Promise((resolve) => {
        const wake = (): void => {
          sleepers.delete(sleeper);
          signal?.removeEventListener('abort', wake);
          resolve(signal?.aborted ? 'aborted' : 'elapsed');
        };
        const sleeper = { at: nowMs() + Math.round(ms), wake };
        sleepers.add(sleeper);
        signal?.addEventListener('abort', wake);
        if (signal?.aborted) wake();
      }),
    /** Goes to the next sleeper, or to `limit` if that is earlier. */
    step(limit: number): void {
      advanceTo(Math.min(limit, ...[...sleepers].map(({ at }) => at)));
      for (const sleeper of [...sleepers].filter(({ at }) => at <= nowMs())) sleeper.wake();
    },
    /** Nothing happens in this time, on the members or in Lockstep. */
    skip(ms: number): void {
      for (const state of states) {
        for (const event of state.agenda) event.at += ms;
        state.now += ms;
      }
      advanceTo(nowMs() + 30_000);
    },
  };
}

function createMemberPorts(sites, { clock, sleep, advanceTo }) {
  const isReachable = (site, member) => hasSsh(member) && !site.isCut;
  const addHostParts = (site) => (parts, name) => {
    const add = (part, text) => parts.set(part, { code: 0, bytes: Buffer.from(text) });
    if (parts.has('pools')) {
      add('pool-space', [formatPoolReadings(site.poolFreeGib[name] ?? 400), ...site.morePoolReadings].join('\n'));
      if (site.recordedPools[name] !== undefined) replaceLocalPool(parts, site.recordedPools[name]);
    }
    addStagedPart(site, parts);
    if (name in site.stepGroups)
      add('program', `uid 0\ncode ${getCodeHash()}\ngroups ${site.stepGroups[name].join()}\nforced yes`);
  };
  return {
    probe: async (cluster) => {
      const site = sites[cluster.name];
      advanceTo(clock.nowMs());
      const probed = asModel(() =>
        probeModel(site, cluster, (member) => isReachable(site, member), addHostParts(site)),
      );
      const durationMs = site.isCut ? SSH_TIMEOUT_MS : site.probeMs;
      if (durationMs > 0) await sleep(durationMs);
      return { ...(site.isLoaded ? withOverload(probed) : probed), endedAt: clock.nowMs() };
    },
    exec: async (target, request) => {
      const site = sites[target.member.host.split('.')[1]];
      const member = site.member(target.member.name);
      if (!isReachable(site, member)) return { kind: 'unreachable', reason: 'timed out' };
      if (request.needsNewConnection && site.world.disk(member).read(RESTART_FAULTS.login) !== null)
        return { kind: 'auth-failed', text: 'the key was refused' };
      const until = async (condition, seconds) => {
        const deadline = clock.nowMs() + seconds * 1000;
        while (!asModel(condition) && clock.nowMs() < deadline) await sleep(2000);
        return condition();
      };
      const outcome = await asModel(() => callMember(site.world, member, request, until));
      await sleep(200);
      return isReachable(site, member) ? outcome : LOST;
    },
    maintenance: {
      async read({ name }, members = sites[name].names, request?) {
        const { world, member: find, probeMs } = sites[name];
        if (probeMs > 0) await sleep(probeMs);
        return members.map((member) =>
          request?.name === 'remove'
            ? { member, removal: asModel(() => readRemovalFacts(world, find(member), request.members[0])) }
            : { member, facts: ok(asModel(() => readMaintenanceFacts(world, find(member)))) },
        );
      },
      readAutomaticReboot: async () => ok(null),
      readPackages: async ({ name }, member) => ok(readInstalledPackages(sites[name].member(member))),
    },
    raftLogs: {
      read: async ({ name }, members) =>
        members.map((member) => ({ member, log: readRaftLog(sites[name].world, sites[name].member(member)) })),
    },
  };
}

/** Each spec has a `name`, and may have a `size`, `hasCeph`, `builds` (see `SimulationOptions`), `isMonitored`, `hasMetrics`, and any setting of a cluster. */
export function buildFleetClusters(specs) {
  return specs.map(({ size = 3, ...spec }) => ({
    ...aCluster(),
    members: Array.from({ length: size }, (_, index) => ({
      name: `m${index + 1}`,
      host: `m${index + 1}.${spec.name}`,
      port: 22,
    })),
    watchEveryMs: 60_000,
    ...spec,
  }));
}

export function startFleet(clusters, { slack, webhook }) {
  const sites = Object.fromEntries(clusters.map((one) => [one.name, createSite(one)]));
  const time = createTime(Object.values(sites));
  const { clock } = time;
  const { probe, exec, maintenance, raftLogs } = createMemberPorts(sites, time);
  const [database, locks, errors] = [createMemoryStore(), createFakeLocks(clock), []];
  const failpoints = createFailpoints();
  for (const { name } of clusters.filter(({ isMonitored }) => isMonitored === false))
    void database.transaction((tx) => saveWatchSetting(tx, name, { on: false, mutedUntil: null, by: null }));
  /** The last samples. */
  const metrics = { probe: null, alerts: null };
  const recorder = {
    recordProbe: (sample) => (metrics.probe = sample),
    recordAlerts: (sample) => (metrics.alerts = sample),
    recordWebhook: () => undefined,
  };
  let ids = 0;

  function start() {
    const life = { isOver: false };
    const [store, timers] = [makeKillable(database, life), makeKillable({ sleep: time.sleep }, life)];
    const prober = withRunHistory({ probe }, { store, releases: releaseTable, log: SILENT_LOG });
    const composed = composeProcess({
      shared: { store, clock, clusters, releases: releaseTable, codeVersion: '0.0.0', maintenance, raftLogs },
      engine: {
        transport: { exec },
        prober,
        catalog: LXD_STEP_CATALOG,
        leaseClient: locks.of('here'),
        timers,
        failpoints,
      },
      app: {
        prober,
        timers,
        ...createStagingPorts(({ name }) => sites[name], { exec }, timers),
        webhook,
        ...(clusters.some(({ hasMetrics }) => hasMetrics) && { metrics: recorder }),
      },
      slack,
      outboxTimers: timers,
      outbox: { webhook, onWebhookResult: (result) => recordWebhookResult(composed.deps, result) },
      nextId: () => String((ids += 1)),
      errors,
    });
    composed.runner.reconcile().catch((error: unknown) => errors.push(error));
    composed.outbox.kick();
    const repeat = async (everyMs: number, task: (deps) => Promise<void>): Promise<void> => {
      while ((await timers.sleep(everyMs)) === 'elapsed') await task(composed.deps);
    };
    Promise.all([
      repeat(30_000, processPendingApprovals),
      repeat(60_000, cleanUpStagedFiles),
      repeat(30_000, makeDueRequests),
    ]).catch((error: unknown) => errors.push(error));
    return { ...composed, life, watch: startWatch(composed.deps) };
  }

  const fleet = {
    sites,
    clusters,
    clock,
    store: database,
    locks,
    failpoints,
    metrics,
    process: start(),
    skip: (ms: number) => time.skip(ms),
    async wait(seconds: number): Promise<void> {
      const end = clock.nowMs() + seconds * 1000;
      for (await flushEventLoop(); clock.nowMs() < end; await flushEventLoop()) time.step(end);
      if (errors.length > 0) throw errors[0];
    },
    restart(): void {
      fleet.process.life.isOver = true;
      fleet.process = start();
    },
    close(): Promise<void> {
      fleet.process.life.isOver = true;
      return database.close();
    },
  };
  return fleet;
}
