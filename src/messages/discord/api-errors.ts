/** Explanations and fixes for Discord API errors. */

export interface DeliveryAttempt {
  readonly what: 'post' | 'edit';
  readonly channel: string;
  readonly thread: string | null;
}

/** Lists the permissions that the request requires, as they are named in Discord's settings. */
function formatRequiredPermissions({ what, thread }: DeliveryAttempt): string {
  if (what === 'edit') return 'View Channel and Read Message History';
  const write = thread === null ? 'Send Messages' : 'Create Public Threads and Send Messages in Threads';
  return `View Channel, ${write}, Embed Links, Attach Files and Read Message History`;
}

const SETTINGS = 'under "Permissions" in the channel settings';

export const TOKEN_REFUSED =
  'Discord rejected the bot token. Reset it under "Bot" in the developer portal, update DISCORD_BOT_TOKEN and restart Lockstep.';

export const NO_SERVER =
  'No Discord server is configured, so all commands are refused. Set DISCORD_GUILD_ID, or set channels.discord in clusters.yaml.';

export const DISCORD_API_ERRORS = {
  rateLimited: () => 'Rate limited by Discord. Lockstep will retry.',
  temporarilyDisabled: () => 'Discord has temporarily disabled this feature. Lockstep will retry.',
  cloudflare: () =>
    'Cloudflare is blocking requests from this host to Discord. Check whether other clients that share its IP address send too many requests. Lockstep will retry.',
  badToken: () => TOKEN_REFUSED,
  twoFactor: () => "Discord requires two-factor authentication for the bot's owner. Enable it in the owner's account.",
  unverified: () => "Discord requires the bot's account to be verified. See the developer portal.",
  noChannel: ({ channel, thread }: DeliveryAttempt) =>
    `Channel ${channel}${thread === null ? '' : ` or its thread ${thread}`} no longer exists, or the ID is wrong. Correct channels.discord in clusters.yaml.`,
  noAccess: ({ channel }: DeliveryAttempt) =>
    `The bot cannot view channel ${channel} or was removed from the server. Invite it again and allow View Channel ${SETTINGS}.`,
  noPermission: (attempt: DeliveryAttempt) =>
    `The bot is missing a permission in channel ${attempt.channel}. Allow ${formatRequiredPermissions(attempt)} ${SETTINGS}. Run "lockstep doctor" to see which one is missing.`,
  wrongChannelType: ({ channel }: DeliveryAttempt) =>
    `Channel ${channel} does not accept this type of message. Set channels.discord in clusters.yaml to the ID of a text channel.`,
  serverRules: ({ channel }: DeliveryAttempt) =>
    `The server's rules block the bot from channel ${channel}. Check the server's verification level, or give the bot a role.`,
  autoMod: ({ channel }: DeliveryAttempt) =>
    `The server's AutoMod blocked the message. Exempt the bot's role or channel ${channel} from the AutoMod rules.`,
  threadLocked: ({ channel, thread }: DeliveryAttempt) =>
    `Thread ${thread ?? channel} is archived or locked. Unlock it, or type the command in the channel.`,
  tooManyThreads: () => "The server has reached Discord's limit on active threads. Archive some threads.",
  deleted: () => 'The message was deleted in Discord. Run the command again to get a new card.',
  notEditable: () => 'The message was posted by another user and cannot be edited.',
  replyExpired: () => 'The reply to this command has expired. Run the command again.',
  noDirectMessages: () => 'That user does not accept direct messages from the bot.',
  filesTooLarge: () => "The files exceed this server's upload limit.",
  filesRefused: () => 'The server does not currently allow these file uploads.',
  invalidFormat: () =>
    'Discord rejected the format of the message. This is a bug in Lockstep. See the Lockstep log and check for a newer version.',
  tooManyCommands: () =>
    "The application has reached Discord's limit on total commands or on commands created per day. Remove some commands, or wait a day.",
} as const;
