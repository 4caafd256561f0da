/** What each refusal of Discord means, and what mends it. */

export interface DeliveryAttempt {
  readonly what: 'post' | 'edit';
  readonly channel: string;
  readonly thread: string | null;
}

/** The permissions that this attempt takes, as Discord's settings name them. */
function formatRequiredPermissions({ what, thread }: DeliveryAttempt): string {
  if (what === 'edit') return 'View Channel and Read Message History';
  const write = thread === null ? 'Send Messages' : 'Create Public Threads and Send Messages in Threads';
  return `View Channel, ${write}, Embed Links, Attach Files and Read Message History`;
}

const SETTINGS = 'in the channel’s settings, "Permissions"';

export const TOKEN_REFUSED =
  'Discord refuses the token: reset it under "Bot" in the developer portal, put it into DISCORD_BOT_TOKEN and restart Lockstep.';

export const NO_SERVER =
  'No server is named, so commands are taken from none: set DISCORD_GUILD_ID, or channels.discord in clusters.yaml.';

export const DISCORD_API_ERRORS = {
  rateLimited: () => 'Discord asks for a pause; it is tried again.',
  temporarilyDisabled: () => 'Discord has turned this off for a moment; it is tried again.',
  cloudflare: () =>
    'Cloudflare keeps this host from Discord: see whether others behind its address send too much. It is tried again.',
  badToken: () => TOKEN_REFUSED,
  twoFactor: () => 'Discord wants two-factor authentication of the bot’s owner: turn it on in the owner’s account.',
  unverified: () => 'Discord wants the bot’s account to be verified: see the developer portal.',
  noChannel: ({ channel, thread }: DeliveryAttempt) =>
    `Channel ${channel}${thread === null ? '' : ` or its thread ${thread}`} does not exist any more, or the id is wrong: correct channels.discord in clusters.yaml.`,
  noAccess: ({ channel }: DeliveryAttempt) =>
    `Lockstep may not see channel ${channel}, or was removed from the server: invite it again, and allow View Channel ${SETTINGS}.`,
  noPermission: (attempt: DeliveryAttempt) =>
    `Lockstep lacks a permission in channel ${attempt.channel}: allow ${formatRequiredPermissions(attempt)} ${SETTINGS}; "lockstep doctor" names the missing one.`,
  wrongChannelType: ({ channel }: DeliveryAttempt) =>
    `Channel ${channel} takes no messages of this kind: put a text channel’s id into channels.discord in clusters.yaml.`,
  serverRules: ({ channel }: DeliveryAttempt) =>
    `The server’s rules keep the bot out of channel ${channel}: see its verification level, or give the bot a role.`,
  autoMod: ({ channel }: DeliveryAttempt) =>
    `The server’s AutoMod refused the message: exempt the bot’s role or channel ${channel} from its rules.`,
  threadLocked: ({ channel, thread }: DeliveryAttempt) =>
    `Thread ${thread ?? channel} is archived or locked: unlock it, or type the command in the channel.`,
  tooManyThreads: () => 'The server has as many active threads as Discord allows: archive some.',
  deleted: () => 'The message was deleted in Discord: type the command again for a new card.',
  notEditable: () => 'The message belongs to somebody else and can’t be changed.',
  replyExpired: () => 'The command’s own answer can’t be used any more: type it again.',
  noDirectMessages: () => 'That person takes no direct messages from the bot.',
  filesTooLarge: () => 'The files are larger than this server takes.',
  filesRefused: () => 'The server takes no such files at present.',
  invalidFormat: () =>
    'Discord refuses the message’s form. This is an error of Lockstep: look for a newer version, and see its log.',
  tooManyCommands: () =>
    'The application has as many commands as Discord allows, or made too many today: remove some, or wait a day.',
} as const;
