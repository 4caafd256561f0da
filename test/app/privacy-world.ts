/**
 * Two clusters with the default viewers, each with a channel of its own. `vault` has an incident with a note, and a run.
 * Ada has every role on both, and Eve has none. Every event starts from the same database.
 */
import { COMMANDS } from '../../commands/index.ts';
import type { AppDeps } from '../../src/app/context/deps.ts';
import type { ChatApi } from '../../src/app/inbound/chat-api.ts';
import { createChatApi } from '../../src/app/inbound/create-chat-api.ts';
import { createInbound, type Inbound } from '../../src/app/inbound/inbound.ts';
import { createCardRenderer } from '../../src/app/run/render-card.ts';
import { requireClusterName } from '../../src/domain/common/ids.ts';
import type { CHATS, Person } from '../../src/domain/common/person.ts';
import type { Incident } from '../../src/domain/incident/incident.ts';
import type { ClusterConfig } from '../../src/domain/observation/cluster-config.ts';
import type { Run } from '../../src/domain/run/run.ts';
import type { Address, ChatPort, RenderedMessage } from '../../src/ports/chat.ts';
import type { Store } from '../../src/ports/store.ts';
import { deliverCards } from '../support/chat/deliver-cards.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createFakeReader } from '../support/engine/fake-reader.ts';
import { createFakeStaging } from '../support/engine/staging.ts';
import { aCluster, aPerson } from '../support/observation/cluster.ts';
import { createMemoryStore } from '../support/sqlite/memory-store.ts';
import { createWorld } from './world.ts';

export type Chat = (typeof CHATS)[number];
export type RunStage = 'pending' | 'paused' | 'expired';
export type Origin = Pick<Address, 'channel' | 'thread'>;

export const VAULT_CHANNEL: Origin = { channel: 'C-vault', thread: null };
export const LAB_CHANNEL: Origin = { channel: 'C-lab', thread: null };
/** To the application, a direct message and a Slack Connect channel are just channels that belong to no cluster. */
export const OTHER_CHANNEL: Origin = { channel: 'C-other', thread: null };
/** Ada has started these threads by asking about the run. */
export const THREADS: readonly Origin[] = [LAB_CHANNEL, OTHER_CHANNEL].map((origin) => ({ ...origin, thread: 'T1' }));

export const NOTE = 'the-rack-is-wet';
export const DESCRIPTION = 'holds-the-payroll';

export interface SentMessage {
  readonly address: Address;
  readonly rendered: RenderedMessage;
  /** Everything in the message, including its files. */
  readonly content: string;
}

export interface PrivacyWorld {
  readonly deps: AppDeps;
  readonly api: ChatApi;
  readonly ada: Person;
  readonly eve: Person;
  readonly vault: ClusterConfig;
  readonly lab: ClusterConfig;
  readonly run: Run;
  readonly incident: Incident;
  readonly errors: readonly unknown[];
  /** Returns the replies to the event, and the cards that it causes. */
  send(
    person: Person,
    origin: Origin,
    body: Inbound['body'],
    clusters?: readonly ClusterConfig[],
  ): Promise<readonly SentMessage[]>;
  close(): Promise<void>;
}

function buildCluster(name: string, platform: Chat, channel: string): ClusterConfig {
  const team = [`${platform}:ADA`];
  return {
    ...aCluster({ approvals: { allowRequester: true } }),
    name: requireClusterName(name),
    roles: { operators: team, approvers: team },
    channels: { slack: null, discord: null, [platform]: channel },
  };
}

function createRecordingChat(platform: Chat, sent: SentMessage[]): ChatPort {
  function record(address: Address, rendered: RenderedMessage): void {
    const files = rendered.files?.map(({ name, bytes }) => [name, new TextDecoder().decode(bytes)]);
    sent.push({ address, rendered, content: JSON.stringify({ ...rendered, files }) });
  }
  return {
    platform,
    async post(address, rendered, nonce) {
      record(address, rendered);
      return { kind: 'delivered', externalId: nonce };
    },
    async edit(address, externalId, rendered) {
      record(address, rendered);
      return { kind: 'delivered', externalId };
    },
  };
}

async function pauseRun(store: Store, { id: run, steps: [first] }: Run, at: number): Promise<void> {
  const change = { run, at, explanation: null, entries: [] };
  const step = { run, step: first!.id, member: first!.member, at, entries: [] };
  const record = { by: 'slack:BEN', describedAs: 'ben', at, decision: 'approve', reason: null } as const;
  await store.decide({ run, record, required: 1, entries: [], tokenHash: null });
  await store.changeState({ ...change, from: ['approved'], to: 'running' });
  await store.recordIntent(step);
  await store.recordOutcome({ ...step, state: 'failed', exitCode: 5, note: null, output: NOTE });
  await store.changeState({ ...change, from: ['running'], to: 'paused' });
}

export async function openPrivacyWorld(platform: Chat, stage: RunStage = 'pending'): Promise<PrivacyWorld> {
  const vault = { ...buildCluster('vault', platform, VAULT_CHANNEL.channel), description: DESCRIPTION };
  const lab = buildCluster('lab', platform, LAB_CHANNEL.channel);
  const clusters = [vault, lab];
  const base = createWorld({ clusters, observation: downgradedAll() });
  const sent: SentMessage[] = [];
  const chat = createRecordingChat(platform, sent);
  let store = createMemoryStore();
  const deps: AppDeps = {
    ...base.deps,
    ...createFakeStaging({ build: '5.21.3', onStaged: () => undefined }),
    get store() {
      return store;
    },
    chats: new Map([[platform, chat]]),
    // Every probe counts as slow, so that progress cards appear.
    timers: { sleep: async (_ms, signal) => (signal?.aborted === true ? 'aborted' : 'elapsed') },
    reader: createFakeReader(),
    runs: { ...base.deps.runs, resume: async ({ run }) => store.findRun(run)! },
    localChecks: async () =>
      clusters.map(({ name }) => ({ id: 'slack-channel', target: name, clusters: [name], state: 'ok', next: null })),
  };
  base.beforeProbe = () => new Promise((resolve) => setImmediate(resolve));

  async function handle(person: Person, origin: Origin, body: Inbound['body']): Promise<readonly SentMessage[]> {
    const address = { platform, user: null, ...origin };
    const { signal: detached } = new AbortController();
    const inbound = { deliveryId: deps.ids.token(), person, address, startsThread: true, body, detached };
    await createInbound(deps, COMMANDS)(inbound);
    await deliverCards(store, createCardRenderer(deps), chat, base.clock.now);
    return sent.splice(0);
  }

  const ada = aPerson(`${platform}:ADA`);
  await handle(ada, VAULT_CHANNEL, { kind: 'line', text: 'recover vault' });
  const [planned] = store.listRuns({});
  if (stage === 'paused') await pauseRun(store, planned!, base.clock.now);
  if (stage === 'expired') base.clock.now = planned!.expiresAt;
  for (const thread of THREADS) await handle(ada, thread, { kind: 'line', text: `runs ${planned!.id}` });
  await handle(ada, VAULT_CHANNEL, { kind: 'line', text: `incident note ${NOTE}` });
  const content = store.serialize();
  return {
    deps,
    api: createChatApi(deps, COMMANDS, createInbound(deps, COMMANDS)),
    ada,
    eve: aPerson(`${platform}:EVE`),
    vault,
    lab,
    run: store.findRun(planned!.id)!,
    incident: store.findOpenIncident(vault.name)!,
    errors: base.errors,
    async send(person, origin, body, configured = [vault, lab]) {
      await store.close();
      store = createMemoryStore(content);
      clusters.splice(0, clusters.length, ...configured);
      return handle(person, origin, body);
    },
    async close() {
      await store.close();
      await base.close();
    },
  };
}
