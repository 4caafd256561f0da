/**
 * Loads, checks and stops the chat adapters. Only platforms that have a token are loaded, because each SDK is large.
 * Checks and shutdown have timeouts, so that a hanging platform cannot block anything else.
 */
import { COMMANDS } from '../../../commands/index.ts';
import { createIds } from '../../adapters/system/ids.ts';
import { createWebhook } from '../../adapters/webhook/http.ts';
import type { DoctorCheck } from '../../app/context/deps.ts';
import type { ChatAdapter } from '../../app/inbound/chat-api.ts';
import { getIncidentMentions } from '../../app/run/mentions.ts';
import type { Config } from '../../config/load.ts';
import type { Platform } from '../../domain/common/person.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { RestOptions } from '../../adapters/discord/api.ts';
import { installProxy } from '../../adapters/chat-common/proxy.ts';
import { WEBHOOK_TEXT } from '../../messages/webhook.ts';
import { withTimeout } from '../../ports/abortable.ts';
import type { Clock, Log, Timers } from '../../ports/system.ts';
import { loadLean } from '../shared/lean-loading.ts';

/** Overrides of the platforms' API endpoints, for tests. */
export interface Endpoints {
  readonly slackApiUrl?: string;
  readonly discordRest?: RestOptions;
}

/** The credentials and proxy for connecting to the platforms. */
export type ChatAccess = Pick<Config, 'slack' | 'discord'> &
  Partial<Pick<Config, 'proxy' | 'webhookUrl' | 'webhookExtraEvents' | 'heartbeatUrl'>>;

export interface ChatsOptions {
  readonly access: ChatAccess;
  /** A reload changes this array in place, so adapters read it on every use. */
  readonly clusters: readonly ClusterConfig[];
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  readonly endpoints?: Endpoints | undefined;
}

const CHECK_TIMEOUT_MS = 20_000;

export async function loadChats(options: ChatsOptions): Promise<readonly ChatAdapter[]> {
  const { slack, discord, proxy = null } = options.access;
  if (proxy !== null) installProxy(proxy);
  return [
    ...(slack === null ? [] : [await loadSlack(options, slack)]),
    ...(discord === null ? [] : [await loadDiscord(options, discord)]),
  ];
}

async function loadSlack(
  { clusters, clock, timers, log, endpoints }: ChatsOptions,
  slack: NonNullable<ChatAccess['slack']>,
): Promise<ChatAdapter> {
  const { createSlackChat } = await loadLean(() => import('../../adapters/slack/index.ts'));
  const apiUrl = endpoints?.slackApiUrl;
  return createSlackChat({ ...slack, clusters, clock, timers, log, ...(apiUrl === undefined ? {} : { apiUrl }) });
}

async function loadDiscord(
  { clusters, clock, timers, log, endpoints }: ChatsOptions,
  discord: NonNullable<ChatAccess['discord']>,
): Promise<ChatAdapter> {
  const { createDiscordChat } = await loadLean(() => import('../../adapters/discord/index.ts'));
  const rest = endpoints?.discordRest;
  const system = { clock, timers, log: log.child({ platform: 'discord' }) };
  return createDiscordChat({
    ...discord,
    get channels() {
      return clusters.flatMap((cluster) => {
        const channel = cluster.channels.discord;
        const mentioned = [...getIncidentMentions(cluster), ...cluster.roles.approvers];
        return channel === null ? [] : [{ cluster: cluster.name, channel, mentioned }];
      });
    },
    commands: COMMANDS,
    ...system,
    ...(rest === undefined ? {} : { rest }),
  });
}

export async function listReachableChats(chats: readonly ChatAdapter[]): Promise<readonly Platform[]> {
  const answers = await Promise.all(chats.map(async (chat) => chat.isUp() && ((await chat.answersCalls?.()) ?? true)));
  return chats.filter((_, index) => answers[index]).map(({ platform }) => platform);
}

/** Checks all platforms concurrently. A platform that times out is reported as a failed check. */
export async function checkChats(chats: readonly ChatAdapter[], timers: Timers): Promise<readonly DoctorCheck[]> {
  const checks = await Promise.all(
    chats.map(async (chat) => (await withTimeout(timers, CHECK_TIMEOUT_MS, chat.check())) ?? [timedOutCheck(chat)]),
  );
  return checks.flat();
}

function timedOutCheck({ platform }: ChatAdapter): DoctorCheck {
  return {
    id: `${platform}-reachable`,
    target: platform,
    state: 'fail',
    next: `No response within ${CHECK_TIMEOUT_MS / 1000} s. Allow outbound access from this host to the chat platform, or set HTTPS_PROXY.`,
  };
}

/** Sends a test event, because a receiver has no other way to show that it works. */
export async function checkWebhook({ webhookUrl }: ChatAccess, clock: Clock): Promise<readonly DoctorCheck[]> {
  if (webhookUrl == null) return [];
  const event = { id: createIds().messageId(), event: 'test', at: clock.nowMs(), cluster: null } as const;
  const result = await createWebhook(webhookUrl).send({ ...event, text: WEBHOOK_TEXT.test() });
  const check = { id: 'webhook', target: 'LOCKSTEP_WEBHOOK_URL' };
  return result.kind === 'delivered'
    ? [{ ...check, state: 'ok', next: null }]
    : [{ ...check, state: 'fail', detail: result.reason, next: WEBHOOK_TEXT.check() }];
}

/** Loads the adapters, checks them and stops them again. For processes that do not stay connected. */
export async function checkConfiguredChats(options: ChatsOptions): Promise<readonly DoctorCheck[]> {
  const chats = await loadChats(options);
  try {
    return (await Promise.all([checkChats(chats, options.timers), checkWebhook(options.access, options.clock)])).flat();
  } finally {
    await stopChats(chats, options.timers);
  }
}

const STOP_TIMEOUT_MS = 5_000;

/** Stops each adapter with its own timeout, because closing a connection can hang if the network is down. */
export async function stopChats(chats: readonly ChatAdapter[], timers: Timers): Promise<void> {
  await Promise.all(
    chats.map((chat) =>
      withTimeout(
        timers,
        STOP_TIMEOUT_MS,
        chat.stop().catch(() => undefined),
      ),
    ),
  );
}
