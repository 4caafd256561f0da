/**
 * Reads the credentials of the chat platforms. Checks that each platform is configured either completely or not at all,
 * and that every configured channel has a token.
 */
import type { ExtraEventName } from '../domain/common/extra-events.ts';
import type { Hint } from '../text/hint.ts';
import type { ClusterOutline } from './cluster-outline.ts';
import { CLUSTER_CONFIG_ERRORS } from './messages/clusters.ts';
import { ENVIRONMENT_ERRORS } from './messages/environment.ts';
import type { ConfigProblem } from './problem.ts';
import {
  parseDiscordToken,
  parseExtraEvents,
  parseHeartbeatUrl,
  parseListenHost,
  parsePort,
  parseSigningSecret,
  parseSlackToken,
  parseSnowflake,
  parseVariable,
  parseWebhookUrl,
  type VariableName,
  type Variables,
} from './variables.ts';
import { CHATS } from '../domain/common/person.ts';

/**
 * How Slack delivers events. Socket Mode needs only an app-level token; HTTP requires an endpoint that Slack can reach.
 */
type SlackReceiveMode =
  | { readonly kind: 'socket'; readonly appToken: string }
  | { readonly kind: 'http'; readonly signingSecret: string; readonly port: number; readonly host: string };

/** Default listen address. Only local processes, such as a TLS reverse proxy, can connect to it. */
export const LOOPBACK_HOST = '127.0.0.1';

export interface Tokens {
  /** Null if Slack is not configured. */
  readonly slack: { readonly botToken: string; readonly receive: SlackReceiveMode } | null;
  readonly discord: { readonly token: string; readonly guildId: string | null } | null;
  readonly webhookUrl: string | null;
  readonly webhookExtraEvents: readonly ExtraEventName[];
  readonly heartbeatUrl: string | null;
  /** All secret values. They must be registered for log redaction before anything else runs. */
  readonly secrets: readonly string[];
}

export const NO_TOKENS: Tokens = {
  slack: null,
  discord: null,
  webhookUrl: null,
  webhookExtraEvents: [],
  heartbeatUrl: null,
  secrets: [],
};

export function hasChat(tokens: Pick<Tokens, (typeof CHATS)[number]>): boolean {
  return CHATS.some((chat) => tokens[chat] !== null);
}

export function readTokens(
  variables: Variables,
  clusters: readonly ClusterOutline[],
  problems: ConfigProblem[],
): Tokens {
  const botToken = parseVariable(variables, 'SLACK_BOT_TOKEN', parseSlackToken('xoxb-'), problems);
  const appToken = parseVariable(variables, 'SLACK_APP_TOKEN', parseSlackToken('xapp-'), problems);
  const signingSecret = parseVariable(variables, 'SLACK_SIGNING_SECRET', parseSigningSecret, problems);
  const port = parseVariable(variables, 'SLACK_PORT', parsePort, problems);
  const host = parseVariable(variables, 'SLACK_HOST', parseListenHost, problems) ?? LOOPBACK_HOST;
  const token = parseVariable(variables, 'DISCORD_BOT_TOKEN', parseDiscordToken, problems);
  const guildId = parseVariable(variables, 'DISCORD_GUILD_ID', parseSnowflake, problems);
  const webhookUrl = parseVariable(variables, 'LOCKSTEP_WEBHOOK_URL', parseWebhookUrl, problems);
  const extraEvents = parseVariable(variables, 'LOCKSTEP_WEBHOOK_EXTRA_EVENTS', parseExtraEvents, problems);
  const heartbeatUrl = parseVariable(variables, 'LOCKSTEP_HEARTBEAT_URL', parseHeartbeatUrl, problems);
  checkSlack(variables, problems);
  for (const cluster of clusters) problems.push(...findChannelsWithoutToken(cluster, variables));
  const socket = appToken === null ? null : ({ kind: 'socket', appToken } as const);
  const http = signingSecret === null || port === null ? null : ({ kind: 'http', signingSecret, port, host } as const);
  const receive = http ?? socket;
  return {
    slack: botToken === null || receive === null ? null : { botToken, receive },
    discord: token === null ? null : { token, guildId },
    webhookUrl,
    webhookExtraEvents: extraEvents ?? [],
    heartbeatUrl,
    secrets: [botToken, appToken, signingSecret, token, webhookUrl, heartbeatUrl].filter((secret) => secret !== null),
  };
}

const HTTP_VARIABLES: readonly VariableName[] = ['SLACK_SIGNING_SECRET', 'SLACK_PORT'];

/**
 * Checks that Slack has a bot token plus either an app token (Socket Mode) or a signing secret and port (HTTP), but not
 * both.
 */
function checkSlack(variables: Variables, problems: ConfigProblem[]): void {
  const present = (['SLACK_BOT_TOKEN', 'SLACK_APP_TOKEN', ...HTTP_VARIABLES] as const).filter((name) =>
    variables.has(name),
  );
  const [first] = present;
  if (first === undefined) return;
  const isHttp = HTTP_VARIABLES.some((name) => variables.has(name));
  const required: readonly VariableName[] = [
    'SLACK_BOT_TOKEN',
    ...(isHttp ? HTTP_VARIABLES : (['SLACK_APP_TOKEN'] as const)),
  ];
  const report = (where: VariableName, hint: Hint): void => {
    const { file, line } = variables.get(where) ?? { file: 'environment', line: null };
    problems.push({ severity: 'error', file, line, where, ...hint });
  };
  for (const missing of required.filter((name) => !variables.has(name))) {
    report(first, ENVIRONMENT_ERRORS.slackIncomplete(first, missing, isHttp ? required : null, present));
  }
  if (isHttp && variables.has('SLACK_APP_TOKEN')) {
    report('SLACK_APP_TOKEN', {
      text: 'Slack is configured for both Socket Mode (app token) and HTTP (signing secret or port).',
      next: 'Keep either SLACK_APP_TOKEN for Socket Mode, or SLACK_SIGNING_SECRET and SLACK_PORT for HTTP.',
    });
  }
}

export function isMissingTokenWarning({ file, where }: ConfigProblem): boolean {
  return file === 'environment' && where.endsWith('.channels');
}

function findChannelsWithoutToken({ name, channels }: ClusterOutline, variables: Variables): readonly ConfigProblem[] {
  const platforms = [
    { channel: channels.slack, token: 'SLACK_BOT_TOKEN', variable: 'SLACK_BOT_TOKEN and SLACK_APP_TOKEN' },
    { channel: channels.discord, token: 'DISCORD_BOT_TOKEN', variable: 'DISCORD_BOT_TOKEN' },
  ] as const;
  return platforms
    .filter(({ channel, token }) => channel !== null && !variables.has(token))
    .map(({ channel, variable }) => ({
      severity: 'warning',
      file: 'environment',
      line: null,
      where: `clusters.${name}.channels`,
      ...CLUSTER_CONFIG_ERRORS.noToken(channel ?? '', variable),
    }));
}
