/**
 * Three clusters behind a real chat adapter and its test server. The members and the engine are fakes. Every event gets
 * a new inbound handler, so only the database carries over, as after a restart.
 */
import { COMMANDS } from '../../commands/index.ts';
import { ASK } from '../../src/adapters/discord/slash-commands.ts';
import { findFormCommand } from '../../src/adapters/slack/forms.ts';
import type { AppDeps } from '../../src/app/context/deps.ts';
import { createChatApi } from '../../src/app/inbound/create-chat-api.ts';
import { createInbound } from '../../src/app/inbound/inbound.ts';
import { formatCommandLine, type Command } from '../../src/app/parser/command-definition.ts';
import type { Fields } from '../../src/app/parser/parse-fields.ts';
import { createCardRenderer } from '../../src/app/run/render-card.ts';
import { loadChats } from '../../src/cli/service/chats.ts';
import { requireClusterName } from '../../src/domain/common/ids.ts';
import type { ClusterConfig } from '../../src/domain/observation/cluster-config.ts';
import { DISCORD, openDiscord, openSlack, SLACK, type Cleanup } from '../support/e2e/chat-world.ts';
import { createRecorder, type RecordedMessage } from '../support/e2e/recorder.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { deliverCards } from '../support/chat/deliver-cards.ts';
import { createFakeReader } from '../support/engine/fake-reader.ts';
import { createMemoryStore } from '../support/sqlite/memory-store.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { SILENT_LOG } from '../support/system/silent-log.ts';
import { realClock, realTimers } from '../support/ssh/system.ts';
import { createFakeStaging } from '../support/engine/staging.ts';
import { createWorld } from './world.ts';

export const CLUSTERS = ['prod', 'staging', 'ci'] as const;

export interface SlashCommand {
  readonly command: Command;
  readonly fields: Fields;
}

export interface PlaceWorld {
  readonly deps: AppDeps;
  readonly clusters: ClusterConfig[];
  /** The clusters that were probed, or whose run was resumed. */
  readonly contacted: Set<string>;
  readonly errors: readonly unknown[];
  /** Enters a command in a thread or the channel, and returns the replies. In Slack, `@` starts a mention. */
  type(input: string | SlashCommand, thread?: string): Promise<readonly RecordedMessage[]>;
  deliver(): Promise<void>;
  /** Returns a function that restores the database and the configuration. */
  checkpoint(): () => Promise<void>;
}

type Send = (input: string | SlashCommand, thread: string | undefined) => Promise<void>;
type Connection = Pick<Parameters<typeof loadChats>[0], 'access' | 'endpoints'> & { readonly send: Send };

async function connectSlack(cleanup: Cleanup): Promise<Connection> {
  const slack = await openSlack(cleanup, 'record');
  const receive = { kind: 'socket', appToken: slack.appToken } as const;
  return {
    access: { slack: { botToken: slack.botToken, receive }, discord: null },
    endpoints: { slackApiUrl: slack.apiUrl },
    async send(input, thread) {
      const line = typeof input === 'string' ? input : formatCommandLine(input.command, input.fields);
      if (thread !== undefined || line.startsWith('@')) {
        await slack.mention(SLACK.ada, SLACK.channel, line.replace(/^@/, ''), thread).ack;
        return;
      }
      const views = slack.world.views.length;
      await slack.command(SLACK.ada, SLACK.channel, line).ack;
      if (findFormCommand(COMMANDS, line) === undefined) return;
      await slack.until(() => slack.world.views.length > views);
      await slack.submitView(SLACK.ada, {}).ack;
    },
  };
}

async function connectDiscord(cleanup: Cleanup): Promise<Connection> {
  const discord = await openDiscord(cleanup);
  return {
    access: { slack: null, discord: { token: discord.token, guildId: discord.guildId } },
    endpoints: { discordRest: { api: discord.apiUrl, version: '10' } },
    async send(input, channel = DISCORD.channel) {
      if (!discord.world.channels.has(channel)) {
        const parent = discord.world.channels.get(DISCORD.channel)!;
        discord.world.channels.set(channel, { ...parent, id: channel, type: 11, parent: parent.id });
      }
      const sent =
        typeof input === 'string'
          ? discord.slash(DISCORD.ada, channel, ASK.subcommand, { [ASK.option]: input })
          : discord.slash(DISCORD.ada, channel, input.command.name, input.fields);
      if ((await sent.response).kind === 'modal') await discord.submitModal(DISCORD.ada, {}).response;
    },
  };
}

export async function openPlaceWorld(cleanup: Cleanup, platform: 'slack' | 'discord'): Promise<PlaceWorld> {
  const clusters: ClusterConfig[] = CLUSTERS.map((name) => ({
    ...aCluster({ roles: { operators: ['*'], approvers: ['*'] }, approvals: { allowRequester: true } }),
    name: requireClusterName(name),
    channels: { slack: SLACK.channel, discord: DISCORD.channel },
  }));
  const { send, ...connection } = await (platform === 'slack' ? connectSlack(cleanup) : connectDiscord(cleanup));
  const [adapter] = await loadChats({ ...connection, clusters, clock: realClock, timers: realTimers, log: SILENT_LOG });
  const recorder = createRecorder();
  const chat = recorder.adapter(adapter!);
  const base = createWorld({ clusters, observation: downgradedAll() });
  const contacted = new Set<string>();
  let store = createMemoryStore();
  const deliver = (): Promise<void> => deliverCards(store, createCardRenderer(deps), chat, base.clock.now);
  const deps: AppDeps = {
    ...base.deps,
    ...createFakeStaging({ build: '5.21.3', onStaged: () => undefined }),
    get store() {
      return store;
    },
    chats: new Map([[platform, chat]]),
    timers: { sleep: async () => 'aborted' },
    reader: createFakeReader(),
    prober: {
      probe(cluster, options) {
        contacted.add(cluster.name);
        return base.deps.prober.probe(cluster, options);
      },
    },
    runs: {
      ...base.deps.runs,
      async resume(request) {
        const run = store.findRun(request.run)!;
        contacted.add(run.cluster);
        return run;
      },
    },
  };
  cleanup.push(
    () => base.close(),
    () => store.close(),
    () => chat.stop(),
  );
  await chat.start(createChatApi(deps, COMMANDS, (inbound) => createInbound(deps, COMMANDS)(inbound)));
  return {
    deps,
    clusters,
    contacted,
    errors: base.errors,
    deliver,
    async type(input, thread) {
      const from = recorder.messages.length;
      const handled = recorder.untilHandled(recorder.handled() + 1);
      await send(input, thread);
      await handled;
      return recorder.messages.slice(from);
    },
    checkpoint() {
      const content = store.serialize();
      const configured = [...clusters];
      return async () => {
        await store.close();
        store = createMemoryStore(content);
        clusters.splice(0, clusters.length, ...configured);
        contacted.clear();
      };
    },
  };
}
