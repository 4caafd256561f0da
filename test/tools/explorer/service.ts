/**
 * Lockstep on the simulator's model. Time passes only in `runUntil`, from one sleeper to the next, so a story always
 * plays the same way. A step takes effect directly after its gate, and a fault can come before its response.
 */
import { withRunHistory } from '../../../src/app/status/run-history.ts';
import { startWatch } from '../../../src/app/watch/start-watch.ts';
import { err, ok } from '../../../src/domain/common/result.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import { createFailpoints } from '../../../src/engine/failpoints.ts';
import { LXD_STEP_CATALOG } from '../../../src/engine/step-catalog.ts';
import { releaseTable as releases } from '../../../src/lxd/data/index.ts';
import type { ChatPort, RenderedMessage } from '../../../src/ports/chat.ts';
import type { ExecOutcome, ExecRequest } from '../../../src/ports/transport.ts';
import { getPackages } from '../../../src/simulator/model/packages.ts';
import type { SimulatedMember } from '../../../src/simulator/model/types.ts';
import { probeModel } from '../../simulator/model-probe.ts';
import { readMaintenanceFacts, readRaftLog, readRemovalFacts } from '../../simulator/model-readers.ts';
import { addStagedPart, createStagingPorts } from '../../simulator/model-staging.ts';
import { callMember } from '../../simulator/model-steps.ts';
import type { Simulation } from '../../simulator/simulation.ts';
import { aCluster, aPerson } from '../../support/observation/cluster.ts';
import { createFakeLocks } from '../../support/engine/fake-locks.ts';
import { makeKillable } from '../../support/engine/killable-port.ts';
import { createMemoryStore } from '../../support/sqlite/memory-store.ts';
import { SILENT_LOG } from '../../support/system/silent-log.ts';
import { createManualTimers, flushEventLoop } from '../../engine/model/gates.ts';
import { composeProcess } from '../../engine/model/process.ts';
import { hasSsh } from './hosts.ts';
import { TimelineTruth } from './timeline-truth.ts';
import type { Truth } from './truth.ts';
import { Violation } from './violation.ts';
import { judgeMessage, readMembers } from './card-truth.ts';
import { watchOnce } from '../../../src/app/watch/watch-once.ts';
import { INITIAL_WATCH_STATE } from '../../../src/domain/watch/watch-state.ts';
import type { Story } from './story.ts';
import { toProblemKey } from '../../../src/domain/observation/known-problems.ts';

/** Lockstep's pauses are at least this long, as on a slow network. It keeps the number of probes down. */
const MIN_PAUSE_MS = 10_000;
const MAX_RUN_MS = 4 * 3_600_000;
const LOST: ExecOutcome = {
  kind: 'lost',
  reason: 'reset',
  stdout: Buffer.alloc(0),
  stderr: Buffer.alloc(0),
  truncated: false,
  durationMs: 1,
};

export type Service = ReturnType<typeof startService>;

/** Has Lockstep monitor the cluster by its own schedule, and post to a channel. The timeline is then not checked. */
interface Channel {
  readonly cluster: Partial<ClusterConfig>;
  readonly slack: ChatPort;
}

export function startService(simulation: Simulation, truth: Truth, { watchEveryS }: Story, channel?: Channel) {
  const { world } = simulation;
  const clock = { nowMs: () => world.state.now, monotonicMs: () => world.state.now };
  const clusters = [{ ...aCluster({ members: simulation.names }), ...channel?.cluster }];
  const store = createMemoryStore();
  const locks = createFakeLocks(clock);
  const errors: unknown[] = [];
  const cards: RenderedMessage[] = [];
  const sleepers = new Set<{ readonly at: number; wake(): void }>();
  const counts = { ids: 0, steps: 0 };
  /** The member of the last step, and whether the connection breaks before the next request or answer of a step. */
  const link = { member: '', loses: null as 'request' | 'answer' | null };
  const nextId = (): string => String((counts.ids += 1));

  function sleep(ms: number, signal?: AbortSignal): Promise<'elapsed' | 'aborted'> {
    if (signal?.aborted === true) return Promise.resolve('aborted');
    return new Promise((resolve) => {
      const wake = (): void => {
        sleepers.delete(sleeper);
        signal?.removeEventListener('abort', wake);
        resolve(signal?.aborted === true ? 'aborted' : 'elapsed');
      };
      const sleeper = { at: world.state.now + Math.round(ms), wake };
      sleepers.add(sleeper);
      signal?.addEventListener('abort', wake);
    });
  }

  function takeLoss(what: typeof link.loses): boolean {
    if (link.loses !== what) return false;
    link.loses = null;
    return true;
  }

  async function exec(member: SimulatedMember, request: ExecRequest): Promise<ExecOutcome> {
    if (!hasSsh(member)) return { kind: 'unreachable', reason: 'timed out' };
    const { boots } = member;
    const isConnected = (): boolean => hasSsh(member) && member.boots === boots;
    const until = async (condition: () => boolean, seconds: number): Promise<boolean> => {
      const deadline = world.state.now + seconds * 1000;
      while (!condition() && isConnected() && world.state.now < deadline) await sleep(2000);
      return condition();
    };
    const isStep =
      request.call.args.mode === undefined && !/-chunk$|^remove-transfers$|stage-updates$/.test(request.call.command);
    if (isStep && takeLoss('request')) return LOST;
    const send = () => callMember(world, member, request, until);
    const outcome = await (isStep ? truth.watchStep(member, request.call, send) : send());
    if (isStep) {
      counts.steps += 1;
      link.member = member.name;
    }
    await sleep(200);
    // After a kill, the postcondition check makes the step's observation.
    if (isStep || request.call.args.mode === 'check') timeline.noteStep(world.state.now);
    return isConnected() && !(isStep && takeLoss('answer')) ? outcome : LOST;
  }

  const readEach = (names: readonly string[], read: (member: SimulatedMember) => object, failure: object) =>
    Promise.resolve(
      names.map((name) => ({
        member: name,
        ...(hasSsh(simulation.member(name)) ? read(simulation.member(name)) : failure),
      })),
    );
  const readers = {
    raftLogs: {
      read: (_cluster, names) =>
        readEach(names, (one) => ({ log: readRaftLog(world, one) }), { log: { kind: 'unknown', text: 'timed out' } }),
    },
    maintenance: {
      read: (_cluster, names, request) =>
        request?.name === 'remove'
          ? readEach(names, (one) => ({ removal: readRemovalFacts(world, one, request.members[0]) }), {
              removal: err('timed out'),
            })
          : readEach(names, (one) => ({ facts: ok(readMaintenanceFacts(world, one)) }), { facts: err('timed out') }),
      async readPackages(_cluster, name) {
        const member = simulation.member(name);
        const versions = Object.entries(getPackages(member).installed).map(([key, { version }]) => [key, version]);
        return hasSsh(member) ? ok(new Map(versions)) : err('timed out');
      },
    },
  };
  /** An explanation has a section for each finding, and two of them can end in the same sentence. */
  function judge({ message, data }: RenderedMessage): void {
    const fault = data?.kind === 'explanation' ? null : judgeMessage(message);
    if (fault !== null) errors.push(new Violation('garbled card', `${message.summary}: ${fault}`));
  }
  const slack: ChatPort | undefined = channel && {
    ...channel.slack,
    post(to, card, id) {
      judge(card);
      return channel.slack.post(to, card, id);
    },
    edit(to, id, card) {
      judge(card);
      return channel.slack.edit(to, id, card);
    },
  };
  const deliver = (card: RenderedMessage, externalId = nextId()) => {
    judge(card);
    cards.push(card);
    return Promise.resolve({ kind: 'delivered', externalId } as const);
  };
  const chat: ChatPort = {
    platform: 'console',
    hasFreeEdits: true,
    post: (_to, card) => deliver(card),
    edit: (_to, id, card) => deliver(card, id),
  };

  const timeline = new TimelineTruth(simulation);
  async function probe(cluster, options = {}) {
    // A probe reads the members at once and is dated by that moment. An election can end in the second that follows.
    timeline.noteProbe(world.state.now);
    return probeModel(simulation, cluster, hasSsh, (parts) => addStagedPart(simulation, parts), options);
  }

  /** The last probe of a command. While `isReplayed`, commands get it again, and do not wait for another. */
  const last = { observation: null, running: [], members: [], isReplayed: false };
  async function probeForCommand(cluster) {
    if (last.isReplayed) return last.observation;
    last.running = truth.listRunningCopies();
    last.members = readMembers(simulation);
    last.observation = await probe(cluster);
    return last.observation;
  }

  function startProcess() {
    const life = { isOver: false };
    const own = makeKillable(store, life);
    const timers = makeKillable({ sleep: (ms, signal) => sleep(Math.max(ms, MIN_PAUSE_MS), signal) }, life);
    const createProber = (port) => withRunHistory(makeKillable(port, life), { store: own, releases, log: SILENT_LOG });
    const prober = createProber({ probe });
    const transport = makeKillable(
      { exec: ({ member }, request) => exec(simulation.member(member.name), request) },
      life,
    );
    const leaseClient = makeKillable(locks.of('here'), life);
    const { offers, stager } = createStagingPorts(() => simulation, transport, timers);
    const composed = composeProcess({
      shared: { store: own, clock, clusters, releases, codeVersion: '0.0.0', ...readers },
      engine: { transport, prober, catalog: LXD_STEP_CATALOG, leaseClient, timers, failpoints: createFailpoints() },
      app: {
        ...(world.state.channelHead !== null && { offers }),
        stager,
        prober: createProber({ probe: probeForCommand }),
        timers: { sleep: (ms, signal) => (last.isReplayed ? Promise.resolve('aborted') : timers.sleep(ms, signal)) },
      },
      chat,
      outboxTimers: createManualTimers(),
      ...(channel === undefined ? { holdsCards: true } : { slack }),
      nextId,
      errors,
    });
    if (channel !== undefined) startWatch({ ...composed.deps, prober, timers });
    return { ...composed, life };
  }
  let process = startProcess();

  const watch = { cached: { state: INITIAL_WATCH_STATE, writtenAt: null }, dueAt: 0 };
  // The record of problems is cached per store object, so monitoring shares that of the current process.
  const buildWatchDeps = ({ store: own }) => ({
    store: own,
    clock,
    clusters,
    releases,
    log: SILENT_LOG,
    ids: { incidentId: () => `iw${nextId().padStart(5, '0')}`, messageId: nextId },
    prober: withRunHistory({ probe }, { store: own, releases, log: SILENT_LOG }),
    outbox: { kick: () => undefined },
    chats: new Map(),
  });

  /** Runs between two of Lockstep's actions, so that a story plays the same way every time. */
  async function monitor(): Promise<void> {
    if (watchEveryS === null || world.state.now < watch.dueAt) return;
    watch.dueAt = world.state.now + watchEveryS * 1000;
    const [cluster] = clusters;
    watch.cached = await watchOnce(
      buildWatchDeps(process.deps),
      cluster,
      { on: true, mutedUntil: null, by: null },
      watch.cached,
    );
    const run = store.findActiveRun(cluster.name);
    truth.checkMonitoring(
      cluster.members.map(({ name }) => name),
      run?.state ?? null,
      store.findOpenIncident(cluster.name),
      watch.cached.state.notices
        .filter(({ level, state }) => level === 'alert' && state === 'pending')
        .map(toProblemKey),
    );
  }

  async function runUntil(isOver: () => boolean): Promise<void> {
    const deadline = world.state.now + MAX_RUN_MS;
    for (;;) {
      for (const member of world.state.members) locks.silent[hasSsh(member) ? 'delete' : 'add'](member.name);
      await flushEventLoop();
      if (errors.length > 0) throw errors[0];
      truth.check();
      await monitor();
      if (channel === undefined) await timeline.check(store);
      if (isOver() || sleepers.size === 0) return;
      if (world.state.now > deadline) throw new Error('Lockstep never comes to rest');
      const stepMs = Math.min(MIN_PAUSE_MS, (watchEveryS ?? Infinity) * 1000);
      const at = Math.min(world.state.now + stepMs, ...[...sleepers].map((one) => one.at));
      simulation.advanceSeconds(Math.max(0, at - world.state.now) / 1000);
      for (const sleeper of sleepers) if (sleeper.at <= world.state.now) sleeper.wake();
    }
  }

  async function complete(work: Promise<unknown>): Promise<void> {
    let isOver = false;
    void work.catch((error: unknown) => errors.push(error)).finally(() => (isOver = true));
    await runUntil(() => isOver);
  }

  /** Returns the cards that were posted or changed since the last call. */
  async function readCards(): Promise<readonly RenderedMessage[]> {
    process.outbox.kick();
    await flushEventLoop();
    return cards.splice(0);
  }

  async function type(person: string, text: string): Promise<readonly RenderedMessage[]> {
    const address = { platform: 'console', channel: 'here', user: null, thread: null } as const;
    const inbound = {
      deliveryId: nextId(),
      person: aPerson(`console:${person}`),
      address,
      body: { kind: 'line', text },
    };
    await complete(process.handle({ ...inbound, detached: new AbortController().signal }));
    return readCards();
  }

  return {
    readCards,
    store,
    wait: (seconds: number) => complete(sleep(seconds * 1000)),
    /** Lets Lockstep work until it has sent this many more steps, or has nothing left to do. */
    proceed(steps: number): Promise<void> {
      const goal = counts.steps + steps;
      return runUntil(() => counts.steps >= goal);
    },
    type,
    link,
    listProbedMembers: () => last.members,
    listProbedCopies: () => last.running,
    probe: () => probeForCommand(clusters[0]),
    /** Answers a command in the state of the last command's probe, and in no simulated time. */
    async typeOnLastProbe(text: string): Promise<readonly RenderedMessage[]> {
      last.isReplayed = true;
      const answers = await type('alice', text);
      last.isReplayed = false;
      cards.unshift(...answers.filter(({ data }) => data?.kind === 'run'));
      return answers;
    },
    hasOpenRun: async () => store.findActiveRun(clusters[0].name) !== null,
    unconfigure(names: readonly string[]): void {
      clusters[0] = { ...clusters[0], members: clusters[0].members.filter(({ name }) => !names.includes(name)) };
    },
    kill(): void {
      process.life.isOver = true;
      process = startProcess();
      process.runner.reconcile().catch((error: unknown) => errors.push(error));
    },
    async close(): Promise<void> {
      process.life.isOver = true;
      await store.close();
    },
  };
}
