/**
 * Starts the real service with the real SDKs against the strict Slack and Discord test servers, with two users and one
 * channel per platform. Traffic through the chat ports is recorded. This file makes no assertions.
 */
import { loadConfig } from '../../../src/config/load.ts';
import { startService, type Service } from '../../../src/cli/service/service.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import { DAY_MS } from '../../../src/domain/time/units.ts';
import { startDiscordServer, type DiscordServer } from '../discord/server.ts';
import { startSlackServer, type SlackServer } from '../slack/server.ts';
import { createMemoryLog } from '../ssh/system.ts';
import { makeTemporaryDirectory } from '../system/temporary-directory.ts';
import { createRecorder, type Recorder } from './recorder.ts';

export const SLACK = { ada: 'U01ADA', ben: 'U01BEN', channel: 'C01OPS' } as const;
export const DISCORD = {
  ada: '850000000000000001',
  ben: '850000000000000002',
  channel: '860000000000000001',
} as const;

/** Matches the headline of the run card or of the incident card after a successful recovery. */
export const RECOVERY_HEADLINE = /: (?:recovered|incident mitigated after)/;

/** The first probe comes at a random time within the interval. A test that needs monitoring sets its own. */
export const NEVER_MS = 3650 * DAY_MS;

export type Person = 'ada' | 'ben';
export type Cleanup = (() => Promise<unknown>)[];

/**
 * Loads the configured clusters with the users and channels of the test servers. Ada is an operator and an approver,
 * and Ben is an approver.
 */
export function loadChatClusters(
  configPath: string,
  platforms: { readonly slack: boolean; readonly discord: boolean },
): readonly ClusterConfig[] {
  const loaded = loadConfig({ cwd: '/', env: {}, clusters: 'required', clustersPath: configPath });
  if (!loaded.ok) throw new Error(loaded.error.map(({ text }) => text).join('; '));
  const identities = (person: Person): readonly string[] => [
    `slack:${SLACK[person]}`,
    `discord:${DISCORD[person]}`,
    `console:${person}`,
  ];
  return loaded.value.clusters.map((cluster) => ({
    ...cluster,
    people: [identities('ada'), identities('ben')],
    watchEveryMs: cluster.watchEveryMs ?? NEVER_MS,
    roles: { viewers: ['*'], operators: identities('ada'), approvers: [...identities('ada'), ...identities('ben')] },
    channels: {
      slack: platforms.slack ? SLACK.channel : null,
      discord: platforms.discord ? DISCORD.channel : null,
    },
  }));
}

export async function openSlack(cleanup: Cleanup, rates: 'record' | 'enforce' = 'enforce'): Promise<SlackServer> {
  const server = await startSlackServer({ rates });
  cleanup.push(() => server.close());
  server.addUser(SLACK.ada, 'ada');
  server.addUser(SLACK.ben, 'ben');
  server.addChannel(SLACK.channel, 'ops', [SLACK.ada, SLACK.ben]);
  server.allowMentions(`<@${SLACK.ada}>`, `<@${SLACK.ben}>`);
  return server;
}

export async function openDiscord(cleanup: Cleanup): Promise<DiscordServer> {
  const server = await startDiscordServer();
  cleanup.push(() => server.close());
  server.addUser(DISCORD.ada, 'ada');
  server.addUser(DISCORD.ben, 'ben');
  server.addChannel(DISCORD.channel, 'ops');
  server.allowMentions(`<@${DISCORD.ada}>`, `<@${DISCORD.ben}>`);
  return server;
}

export interface ServiceSetup {
  readonly clusters: readonly ClusterConfig[];
  readonly slack?: SlackServer;
  readonly discord?: DiscordServer;
  /** Port for receiving Slack events over HTTP. If omitted, Socket Mode is used. */
  readonly slackPort?: number;
  readonly codeVersion?: string;
}

export interface RunningService {
  readonly service: Service;
  readonly dataDir: string;
  readonly recorder: Recorder;
  readonly said: readonly string[];
}

export async function openService(cleanup: Cleanup, setup: ServiceSetup): Promise<RunningService> {
  const { clusters, slack, discord, slackPort, codeVersion = '0.0.0' } = setup;
  const folder = makeTemporaryDirectory();
  cleanup.push(async () => folder.remove());
  const recorder = createRecorder();
  const said: string[] = [];
  const receive =
    slackPort === undefined
      ? { kind: 'socket' as const, appToken: slack?.appToken ?? '' }
      : { kind: 'http' as const, signingSecret: slack?.signingSecret ?? '', port: slackPort };
  const started = await startService({
    config: {
      clusters,
      slack: slack === undefined ? null : { botToken: slack.botToken, receive },
      discord: discord === undefined ? null : { token: discord.token, guildId: discord.guildId },
      agentSocket: null,
    },
    dataDir: folder.path,
    codeVersion,
    command: 'test',
    log: createMemoryLog(),
    helpNotes: [],
    localChecks: () => Promise.resolve([]),
    print: (line) => said.push(line),
    endpoints: {
      ...(slack === undefined ? {} : { slackApiUrl: slack.apiUrl }),
      ...(discord === undefined ? {} : { discordRest: { api: discord.apiUrl, version: '10' } }),
    },
    wrapChat: (chat) => recorder.adapter(chat),
  });
  if (!started.ok) throw new Error(started.error.text);
  cleanup.push(() => started.value.stop());
  await started.value.chatsStarted;
  return { service: started.value, dataDir: folder.path, recorder, said };
}

export async function closeAll(cleanup: Cleanup): Promise<void> {
  for (const close of cleanup.splice(0).toReversed()) await close();
}
