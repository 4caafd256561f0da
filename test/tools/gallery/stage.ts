/**
 * The source of the card samples: runs the real commands, views and engine against a fake cluster and an in-memory
 * store, as the users of one platform would. It records every message that the app sends to the chat, without
 * converting it to a platform payload.
 */
import { COMMANDS } from '../../../commands/index.ts';
import type { AppDeps, DoctorCheck } from '../../../src/app/context/deps.ts';
import { createChatApi } from '../../../src/app/inbound/create-chat-api.ts';
import { createInbound } from '../../../src/app/inbound/inbound.ts';
import type { ChatNote } from '../../../src/app/incident/chat-note.ts';
import { buildCommandDocs } from '../../../src/app/parser/help.ts';
import { createCardRenderer } from '../../../src/app/run/render-card.ts';
import type { Message } from '../../../src/chat/message.ts';
import type { AccessMode, ApprovalPolicy, ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import type { Person, Platform } from '../../../src/domain/common/person.ts';
import type { Run } from '../../../src/domain/run/run.ts';
import { createFailpoints } from '../../../src/engine/failpoints.ts';
import { createRunner } from '../../../src/engine/runner.ts';
import { releaseTable } from '../../../src/lxd/data/index.ts';
import type { Address, ChatPort, RenderedMessage } from '../../../src/ports/chat.ts';
import type { Store } from '../../../src/ports/store.ts';
import type { Ids } from '../../../src/ports/system.ts';
import type { MemberReader } from '../../../src/probe/member-reader.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { deliverCards } from '../../support/chat/deliver-cards.ts';
import { createFakeTime, type FakeTime } from '../../support/system/fake-clock.ts';
import { createFakeCluster, type FakeCluster } from '../../support/engine/fake-cluster.ts';
import { createFakeLocks } from '../../support/engine/fake-locks.ts';
import { createMemoryStore } from '../../support/sqlite/memory-store.ts';
import { RELEASES } from '../../support/observation/releases.ts';
import { SILENT_LOG } from '../../support/system/silent-log.ts';
import { withOutputs } from './transports.ts';
import { getPeople, type Role } from './people.ts';

export type ChatPlatform = Exclude<Platform, 'console'>;

/** A post or edit that was sent to the chat. */
export interface SentMessage {
  readonly id: string;
  readonly address: Address;
  readonly rendered: RenderedMessage;
}

export interface StageOptions {
  readonly platform: ChatPlatform;
  /** The result of every probe. By default, the three-member fake cluster is probed. */
  readonly observation?: ClusterObservation;
  readonly members?: readonly string[];
  /** What the probes of further clusters find, by their names. */
  readonly others?: Readonly<Record<string, ClusterObservation>>;
  readonly access?: AccessMode;
  readonly approvals?: Partial<ApprovalPolicy>;
  readonly checks?: readonly DoctorCheck[];
  /** The cluster's channel. By default it is the one in which people type. */
  readonly channel?: string;
  readonly helpNotes?: readonly string[];
  /** The updates that the snap store offers, and the stager that downloads them. */
  readonly staging?: Pick<AppDeps, 'offers' | 'stager'>;
  readonly reader?: MemberReader;
  readonly maintenance?: AppDeps['maintenance'];
  readonly raftLogs?: AppDeps['raftLogs'];
  /** Use LXD's real API extension counts and names instead of the short test data. */
  readonly realReleases?: boolean;
}

export interface Stage {
  readonly store: Store;
  readonly time: FakeTime;
  readonly fake: FakeCluster;
  observation: ClusterObservation | null;
  readonly person: (role: Role) => Person;
  /** Sends a command and returns the resulting messages in order. */
  say(role: Role, line: string, thread?: string): Promise<readonly SentMessage[]>;
  note(role: Role, note: ChatNote, thread?: string): Promise<readonly SentMessage[]>;
  home(role: Role): Promise<Message>;
  /** Executes the newest run until it ends or pauses. */
  work(): Promise<Run>;
  /** Renders the current card of the newest run. */
  runCard(): Promise<RenderedMessage>;
  /** Renders the card of the newest run's incident. */
  incidentCard(): Promise<RenderedMessage>;
  newestRun(): Promise<Run>;
}

/** Replaces the made-up API extension names of the 5.21 test builds with the real ones, which users would see. */
function withRealExtensionNames<T>(value: T): T {
  const names = releaseTable.extensionNames('5.21.5') ?? [];
  const real = (key: string, item: unknown) =>
    key === 'names' && Array.isArray(item) && String(item.at(-1)).startsWith('5.21_')
      ? names.slice(0, item.length)
      : item;
  return JSON.parse(JSON.stringify(value, real));
}

const GALLERY_RELEASES = {
  ...RELEASES,
  extensionNames: (version: string) => (version.startsWith('5.21.') ? releaseTable : RELEASES).extensionNames(version),
};

export function createStage(options: StageOptions): Stage {
  const time = createFakeTime();
  const fake = createFakeCluster(time.clock, 'crash-looping');
  const store = createMemoryStore();
  const chat = createRecordingChat(options.platform);
  const cluster = buildCluster(options);
  const state: { observation: ClusterObservation | null } = { observation: options.observation ?? null };
  const releases = options.realReleases === true ? releaseTable : GALLERY_RELEASES;
  const prober: AppDeps['prober'] = {
    async probe({ name }, { onMember } = {}) {
      const snapshot = withRealExtensionNames({
        ...(options.others?.[name] ?? state.observation ?? fake.observe()),
        cluster: name,
      });
      time.advance(640);
      for (const member of snapshot.members) onMember?.(member);
      return snapshot;
    },
  };
  const runner = createRunner({
    store,
    transport: withOutputs(fake.transport, time),
    prober,
    catalog: fake.catalogue,
    leaseClient: createFakeLocks(time.clock).of('here'),
    releases,
    findCluster: (name) => (name === cluster.name ? cluster : undefined),
    clock: time.clock,
    timers: time.timers,
    log: SILENT_LOG,
    codeVersion: '0.1.0',
    failpoints: createFailpoints(),
    checkApprovals: async () => ({ shortfall: null, isBreakGlass: false }),
    onChange: () => undefined,
    notify: () => undefined,
    onOrphaned: () => undefined,
  });
  const approved: string[] = [];
  const deps: AppDeps = {
    clusters: [cluster, ...Object.keys(options.others ?? {}).map((name) => ({ ...cluster, name }))],
    releases,
    store,
    clock: time.clock,
    timers: time.timers,
    ids: createGalleryIds(),
    log: SILENT_LOG,
    prober,
    runs: {
      begin: (run) => void approved.push(run),
      release: () => undefined,
      settled: async (run) => store.findRun(run),
      resume: (request) => runner.resume(request),
    },
    outbox: { kick: () => undefined },
    chats: new Map([[options.platform, chat.port]]),
    tokenKey: 'gallery token key',
    codeVersion: '0.1.0',
    localChecks: () => Promise.resolve(options.checks ?? []),
    ...options.staging,
    maintenance: options.maintenance,
    raftLogs: options.raftLogs,
    ...(options.reader === undefined ? {} : { reader: options.reader }),
    docs: buildCommandDocs(COMMANDS),
    helpNotes: options.helpNotes ?? [],
  };
  const handle = createInbound(deps, COMMANDS);
  const present = createCardRenderer(deps);
  const person = (role: Role): Person => getPeople(options.platform)[role];
  let deliveries = 0;
  const receive = async (role: Role, body: Parameters<typeof handle>[0]['body'], thread?: string) => {
    const from = chat.said.length;
    deliveries += 1;
    await handle({
      deliveryId: `d${deliveries}`,
      person: person(role),
      address: { platform: options.platform, channel: 'ops', user: null, thread: thread ?? null },
      body,
      detached: new AbortController().signal,
    });
    await deliverCards(store, present, chat.port, time.clock.nowMs());
    return chat.said.slice(from);
  };
  const newestRun = async (): Promise<Run> => {
    const [run] = store.listRuns({ limit: 1 });
    if (run === undefined) throw new Error('no run yet');
    return run;
  };
  return {
    store,
    time,
    fake,
    get observation() {
      return state.observation;
    },
    set observation(snapshot) {
      state.observation = snapshot;
    },
    person,
    say: (role, text, thread) => receive(role, { kind: 'line', text }, thread),
    note: (role, note, thread) => receive(role, { kind: 'note', note }, thread),
    home: (role) => createChatApi(deps, COMMANDS, handle).home(person(role)),
    async work() {
      const run = await newestRun();
      await runner.start(run.id);
      await deliverCards(store, present, chat.port, time.clock.nowMs());
      return newestRun();
    },
    async runCard() {
      const { id } = await newestRun();
      const rendered = await present.render({ kind: 'run', run: id }, options.platform);
      if (rendered === null) throw new Error('the run has no card');
      return rendered;
    },
    async incidentCard() {
      const { incident } = await newestRun();
      const rendered =
        incident === null ? null : await present.render({ kind: 'incident', incident }, options.platform);
      if (rendered === null) throw new Error('the incident has no card');
      return rendered;
    },
    newestRun,
  };
}

function buildCluster({ platform, members, access, approvals, channel }: StageOptions): ClusterConfig {
  const { ada, ben, cleo } = getPeople(platform);
  const toPrincipal = (person: Person): string => `${platform}:${person.id}`;
  return {
    ...aCluster({
      ...(members === undefined ? {} : { members }),
      ...(access === undefined ? {} : { access }),
      roles: {
        operators: [toPrincipal(ada), toPrincipal(ben)],
        approvers: [toPrincipal(ben), toPrincipal(cleo)],
      },
      approvals: { breakGlass: [toPrincipal(cleo)], ...approvals },
    }),
    description: 'Customer containers, racks A to C',
    channels: { slack: null, discord: null, [platform]: channel ?? 'ops' },
  };
}

function createRecordingChat(platform: ChatPlatform): { readonly port: ChatPort; readonly said: SentMessage[] } {
  const sent: SentMessage[] = [];
  const record = (address: Address, rendered: RenderedMessage, id: string) => {
    sent.push({ id, address, rendered });
    return Promise.resolve({ kind: 'delivered', externalId: id } as const);
  };
  const port: ChatPort = {
    platform,
    post: (address, rendered) => record(address, rendered, `post${sent.length + 1}`),
    edit: (address, id, rendered) => record(address, rendered, id),
  };
  return { port, said: sent };
}

/** Generates realistic IDs that are the same on every build of the gallery. */
function createGalleryIds(): Ids {
  let next = 0;
  const count = (): string => {
    next += 1;
    return (next * 7919 + 46_656).toString(36).padStart(6, 'k');
  };
  return {
    runId: () => `r${count()}`,
    incidentId: () => `i${count()}`,
    token: () => `token-${count()}`,
    messageId: () => `m${count()}`,
  };
}
