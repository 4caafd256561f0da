/**
 * All of Lockstep except SSH and the chat platforms: commands and buttons, the real runner, a real store and three fake
 * members. The test controls the clock and the gates. A crash discards the process, while the store, the members and
 * the clock persist.
 */
import { createFakeLocks, type FakeLocks } from '../../support/engine/fake-locks.ts';
import type { HandleInbound } from '../../../src/app/inbound/inbound.ts';
import { buildRunActions } from '../../../src/app/run/run-actions.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import type { Run } from '../../../src/domain/run/run.ts';
import { createFailpoints, FAILPOINTS } from '../../../src/engine/failpoints.ts';
import type { ChatPort } from '../../../src/ports/chat.ts';
import type { Store } from '../../../src/ports/store.ts';
import type { Clock, Timers } from '../../../src/ports/system.ts';
import { aPerson } from '../../support/observation/cluster.ts';
import { createFakeCluster, type FakeCluster } from '../../support/engine/fake-cluster.ts';
import { makeKillable } from '../../support/engine/killable-port.ts';
import { NOW } from '../../support/observation/observation.ts';
import { RELEASES } from '../../support/observation/releases.ts';
import type { Event } from './events.ts';
import { createGates, createManualTimers, flushEventLoop, type Gates } from './gates.ts';
import { createGatedProber, createGatedTransport, buildProbeEvent, type Members } from './members.ts';
import { createRecordingStore } from './recording-store.ts';
import { stopRestoredRuns } from '../../../src/app/run/stop-restored-runs.ts';
import type { LeaseClient } from '../../../src/engine/lease/client.ts';
import type { Disk } from './disks.ts';
import { composeProcess, type Process, TOKEN_KEY } from './process.ts';

export interface System {
  readonly events: Event[];
  readonly members: Members;
  readonly errors: unknown[];
  /** The data kind and code of every reply, oldest first. */
  readonly answers: { readonly kind: string; readonly code: string | null }[];
  readonly gates: Gates;
  readonly markers: FakeLocks;
  /** While the chat is down, every post and edit fails with a retryable error. */
  readonly chat: { isDown: boolean };
  store(): Store;
  codeVersion(): string;
  now(): number;
  advance(ms: number): Promise<void>;
  type(person: string, ...lines: readonly string[]): Promise<void>;
  press(person: string, token: string, text?: string): Promise<void>;
  buttons(run: Run): readonly { readonly label: string; readonly token: string }[];
  newest(): Promise<Run | null>;
  /** Kills the process and starts a new one, which recovers the unfinished runs. */
  crash(codeVersion: string): Promise<void>;
  /** Shuts the process down gracefully and starts a new one, which recovers the unfinished runs. */
  restart(codeVersion: string): Promise<void>;
  /** Applies a new configuration, as `lockstep reload` does. */
  reload(approvers: readonly string[], isWindowOpen: boolean): Promise<void>;
  /** Shifts Lockstep's wall clock. The members' clock is not affected. */
  setClock(byMs: number): void;
  backUp(): void;
  /** Kills the process and restores the last backup, if there is one. */
  restore(): Promise<void>;
  /** The event logs as they were before each restore truncated them. */
  readonly undone: readonly (readonly Event[])[];
  /** Advances the clock and wakes only the outbox until no card is pending. */
  deliverAll(): Promise<void>;
  /** Opens gates until no caller is blocked. Throws if the system does not settle. */
  settle(): Promise<void>;
  close(): Promise<void>;
}

export interface SystemOptions {
  readonly disk: Disk;
  readonly cluster: ClusterConfig;
  readonly prepare: (cluster: FakeCluster) => void;
}

/** A maintenance window of one minute per week, which sequences do not hit in practice. */
const CLOSED_WINDOW = { days: ['sun'], from: '13:37', to: '13:38', timezone: 'UTC' } as const;
const MAX_OPENED_GATES = 2_000;
const MAX_DELIVERY_ROUNDS = 50;
const RETRY = { kind: 'retry', afterMs: 0, reason: 'down' } as const;

export async function createSystem({ disk: firstDisk, cluster, prepare }: SystemOptions): Promise<System> {
  let now = NOW;
  let version = '0.1.0';
  let disk = firstDisk;
  let delivery = 0;
  let ids = 0;
  let skew = 0;
  let setBack = 0;
  let restore: (() => Promise<void>) | null = null;
  const undone: Event[][] = [];
  const clusters = [cluster];
  const clock: Clock = { nowMs: () => now + skew, monotonicMs: () => now };
  const membersClock: Clock = { nowMs: () => now, monotonicMs: () => now };
  const events: Event[] = [{ kind: 'process', codeVersion: version }];
  const errors: unknown[] = [];
  const answers: System['answers'] = [];
  const gates = createGates();
  const members: Members = {
    cluster: createFakeCluster(membersClock, 'stopped'),
    faults: [],
    faultsOf: new Map(),
    blindLooks: 0,
    late: [],
    lateness: 0.5,
  };
  prepare(members.cluster);
  const markers = createFakeLocks(membersClock);
  const chatState = { isDown: false };
  const outboxTimers = createManualTimers();
  const nextId = (): string => String((ids += 1));

  async function advance(ms: number): Promise<void> {
    const end = now + ms;
    for (;;) {
      const due = members.late.filter(({ at }) => at <= end).sort((a, b) => a.at - b.at)[0];
      if (due === undefined) break;
      members.late.splice(members.late.indexOf(due), 1);
      now = Math.max(now, due.at);
      await due.act();
    }
    now = end;
  }

  const timers: Timers = {
    async sleep(ms, signal) {
      if (signal?.aborted === true) return 'aborted';
      let wake = (): void => undefined;
      const aborted = new Promise<'aborted'>((resolve) => {
        wake = () => resolve('aborted');
        signal?.addEventListener('abort', wake);
      });
      const until = now + ms;
      const ended = gates.wait('sleep').then(async () => {
        signal?.removeEventListener('abort', wake);
        await advance(Math.max(0, until - now));
        return 'elapsed' as const;
      });
      return Promise.race([ended, aborted]);
    },
  };

  async function deliverAll(): Promise<void> {
    // A card's next delivery time is stored, so first make up for any backward clock jump.
    await advance(setBack);
    setBack = 0;
    for (let rounds = 0; disk.store.pendingCards() > 0; rounds += 1) {
      if (rounds > MAX_DELIVERY_ROUNDS) throw new Error('pending cards were never delivered');
      await advance(60_000);
      process.outbox.kick();
      outboxTimers.wakeAll();
      await flushEventLoop();
    }
  }

  /** Wraps the fake lock client so that it reports expiry times on Lockstep's clock, as the real client does. */
  function createOwnLeaseClient(): LeaseClient {
    const own = markers.of('here');
    const translate = (answer) => (answer.kind === 'held' ? { ...answer, until: answer.until + skew } : answer);
    return {
      ...own,
      renew: async (renewal) => translate(await own.renew(renewal)),
      async acquire(claim) {
        const isOwn = (name) =>
          markers.held.get(name)?.owner === `here ${claim.run}` && markers.held.get(name).until > now;
        if (!claim.members.every(isOwn)) events.push({ kind: 'acquired', run: claim.run });
        return translate(await own.acquire(claim));
      },
    };
  }

  function startProcess(): Process & { readonly life: { isOver: boolean } } {
    const life = { isOver: false };
    const store = makeKillable(createRecordingStore(disk.store, events, states), life);
    const failpoints = createFailpoints();
    for (const point of FAILPOINTS) failpoints.arm(point, () => gates.wait(point));
    const memberDeps = { members, store: disk.store, gates, events, markers, now: () => now };
    const composed = composeProcess({
      shared: { store, clock, clusters, releases: RELEASES, codeVersion: version },
      engine: {
        transport: makeKillable(createGatedTransport(memberDeps), life),
        prober: makeKillable(createGatedProber(memberDeps, clock), life),
        catalog: members.cluster.catalogue,
        leaseClient: makeKillable(createOwnLeaseClient(), life),
        timers,
        failpoints,
      },
      app: {
        timers: {
          sleep: async (_ms, signal) =>
            signal === undefined
              ? 'elapsed'
              : new Promise((resolve) => signal.addEventListener('abort', () => resolve('aborted'))),
        },
        prober: {
          async probe() {
            events.push(buildProbeEvent(members.cluster, 'recover'));
            return members.cluster.observe();
          },
        },
      },
      chat,
      outboxTimers,
      nextId,
      errors,
    });
    return { ...composed, life };
  }

  const chat: ChatPort = {
    platform: 'console',
    async post(_address, { data }) {
      if (chatState.isDown) return RETRY;
      const code =
        data?.kind === 'refusal' ? (data.reasons[0]?.code ?? null) : data?.kind === 'problem' ? data.code : null;
      answers.push({ kind: data?.kind ?? 'text', code });
      return { kind: 'delivered', externalId: nextId() };
    },
    edit: async (_address, externalId) => (chatState.isDown ? RETRY : { kind: 'delivered', externalId }),
  };
  const states: Parameters<typeof createRecordingStore>[2] = new Map();
  let process = startProcess();

  async function inbound(person: string, body: Parameters<HandleInbound>[0]['body']): Promise<void> {
    delivery += 1;
    const address = { platform: 'console', channel: 'here', user: null, thread: null } as const;
    // Do not wait for a run to finish, because the test advances it gate by gate.
    const detached = AbortSignal.abort();
    const handling = process.handle({
      deliveryId: `d${delivery}`,
      person: aPerson(`console:${person}`),
      address,
      body,
      detached,
    });
    handling.catch((cause: unknown) => errors.push(cause));
    await flushEventLoop();
  }

  async function replaceProcess(codeVersion: string, reopen = () => disk.reopen()): Promise<void> {
    process.life.isOver = true;
    gates.dropAll();
    outboxTimers.dropAll();
    disk = await reopen();
    version = codeVersion;
    events.push({ kind: 'process', codeVersion });
    process = startProcess();
    process.runner.reconcile().catch((cause: unknown) => errors.push(cause));
    await flushEventLoop();
  }

  async function settle(): Promise<void> {
    for (let opened = 0; await gates.open(0); opened += 1) {
      if (opened > MAX_OPENED_GATES) throw new Error(`system does not settle: ${gates.pending().join(', ')}`);
    }
  }

  return {
    events,
    members,
    errors,
    answers,
    gates,
    markers,
    chat: chatState,
    deliverAll,
    store: () => disk.store,
    codeVersion: () => version,
    now: () => clock.nowMs(),
    advance,
    undone,
    async reload(approvers, isWindowOpen) {
      const changeWindow = isWindowOpen ? null : CLOSED_WINDOW;
      clusters[0] = { ...cluster, roles: { ...cluster.roles, approvers }, changeWindow };
      events.push({ kind: 'config', approvers, isWindowOpen });
      await process.runner.reviewScheduled();
    },
    setClock(byMs) {
      skew += byMs;
      setBack += Math.max(0, -byMs);
    },
    backUp() {
      const restoreDisk = disk.backUp();
      const [savedEvents, savedStates] = [[...events], [...states]];
      restore = () =>
        replaceProcess(version, () => {
          undone.push([...events]);
          const config = events.filter(({ kind }) => kind === 'config').slice(-1);
          events.splice(0, events.length, ...savedEvents, ...config, { kind: 'restored' });
          states.clear();
          for (const [run, state] of savedStates) states.set(run, state);
          return restoreDisk((store) => stopRestoredRuns(createRecordingStore(store, events, states), clock.nowMs()));
        });
    },
    restore: async () => restore?.(),
    async type(person, ...lines) {
      await Promise.all(lines.map((text) => inbound(person, { kind: 'line', text })));
    },
    press: (person, token, text) => inbound(person, { kind: 'press', token, text: text ?? null }),
    buttons: (run) => buildRunActions(TOKEN_KEY, run),
    newest: async () => disk.store.listRuns({ limit: 1 })[0] ?? null,
    crash: (codeVersion) => replaceProcess(codeVersion),
    async restart(codeVersion) {
      const stopped = process.runner.stop();
      await settle();
      await stopped;
      await replaceProcess(codeVersion);
    },
    settle,
    async close() {
      process.life.isOver = true;
      gates.dropAll();
      await disk.remove();
    },
  };
}
