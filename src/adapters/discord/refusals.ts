/**
 * What Discord refuses, by its own numbers → what becomes of the message, what to do, and which other way there is. Data alone. The
 * numbers: https://discord.com/developers/docs/topics/opcodes-and-status-codes#json (August 2026), of them those that the routes which
 * Lockstep uses can answer. A number that does not stand here is never final. `{channel}`, `{thread}` and `{permissions}` stand for those
 * of the attempt.
 */
import { tableOf, type Refusal, type Row } from '../kit/refusals.ts';

/**
 * `answer`: the bot may not write there, the command itself can still be answered. `channel`: only the thread takes nothing.
 * `fileless`: the files are refused, not the words. `smaller`: the form is refused.
 */
export type WayRound = 'answer' | 'channel' | 'fileless' | 'smaller';

export const CODES = {
  unknownChannel: 10_003,
  unknownMessage: 10_008,
  unknownInteraction: 10_062,
  acknowledged: 40_060,
  missingAccess: 50_001,
  missingPermissions: 50_013,
  badForm: 50_035,
  archived: 50_083,
  threadExists: 160_004,
} as const;

const SETTINGS = 'in the channel’s settings, "Permissions"';
export const TOKEN_REFUSED =
  'Discord refuses the token: reset it under "Bot" in the developer portal, put it into DISCORD_BOT_TOKEN and restart Lockstep.';

export const NO_SERVER =
  'No server is named, so commands are taken from none: set DISCORD_GUILD_ID, or channels.discord in clusters.yaml.';

const ROWS: readonly Row<number, WayRound>[] = [
  {
    kind: 'retry',
    says: 'Discord asks for a pause; it is tried again.',
    codes: [20_016, 20_022, 20_028, 20_029, 30_046, 40_003, 40_062],
  },
  {
    kind: 'retry',
    says: 'Discord has turned this off for a moment; it is tried again.',
    codes: [40_004, 40_006, 110_000, 110_001, 130_000],
  },
  {
    kind: 'retry',
    says: 'Cloudflare keeps this host from Discord: see whether others behind its address send too much. It is tried again.',
    codes: [40_333],
  },

  { kind: 'blocked', says: TOKEN_REFUSED, codes: [40_001, 50_014] },
  {
    kind: 'blocked',
    says: 'Discord wants two-factor authentication of the bot’s owner: turn it on in the owner’s account.',
    codes: [60_003],
  },
  {
    kind: 'blocked',
    says: 'Discord wants the bot’s account to be verified: see the developer portal.',
    codes: [40_002, 50_178],
  },

  {
    kind: 'gone',
    round: 'channel',
    says: 'Channel {channel}{thread} does not exist any more, or the id is wrong: correct channels.discord in clusters.yaml.',
    codes: [CODES.unknownChannel],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: `Lockstep may not see channel {channel}, or was removed from the server: invite it again, and allow View Channel ${SETTINGS}.`,
    codes: [CODES.missingAccess, 10_004, 40_007],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: `Lockstep lacks a permission in channel {channel}: allow {permissions} ${SETTINGS}; "lockstep doctor" names the missing one.`,
    codes: [CODES.missingPermissions, 160_002],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: 'Channel {channel} takes no messages of this kind: put a text channel’s id into channels.discord in clusters.yaml.',
    codes: [40_058, 40_067, 50_008, 50_024],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: 'The server’s rules keep the bot out of channel {channel}: see its verification level, or give the bot a role.',
    codes: [50_009, 50_095],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: 'The server’s AutoMod refused the message: exempt the bot’s role or channel {channel} from its rules.',
    codes: [200_000, 200_001, 240_000],
  },

  {
    kind: 'blocked',
    round: 'channel',
    says: 'Thread {thread} is archived or locked: unlock it, or type the command in the channel.',
    codes: [CODES.archived, 160_005],
  },
  {
    kind: 'blocked',
    round: 'channel',
    says: 'The server has as many active threads as Discord allows: archive some.',
    codes: [160_006, 160_007, 30_033],
  },

  {
    kind: 'gone',
    round: 'channel',
    says: 'The message was deleted in Discord: type the command again for a new card.',
    codes: [CODES.unknownMessage],
  },
  {
    kind: 'gone',
    says: 'The message belongs to somebody else and can’t be changed.',
    codes: [50_005, 50_021, 50_068],
  },
  {
    kind: 'gone',
    says: 'The command’s own answer can’t be used any more: type it again.',
    codes: [10_015, CODES.unknownInteraction, 40_094, 50_027],
  },
  { kind: 'blocked', says: 'That person takes no direct messages from the bot.', codes: [50_007, 50_278] },

  {
    kind: 'blocked',
    round: 'fileless',
    says: 'The files are larger than this server takes.',
    codes: [30_015, 40_005, 50_045],
  },
  {
    kind: 'blocked',
    round: 'fileless',
    says: 'The server takes no such files at present.',
    codes: [20_009, 50_046, 50_110, 50_123, 50_146, 400_001],
  },

  {
    kind: 'blocked',
    round: 'smaller',
    says: 'Discord refuses the message’s form. This is an error of Lockstep: look for a newer version, and see its log.',
    codes: [CODES.badForm, 50_006, 50_109],
  },
  {
    kind: 'blocked',
    says: 'The application has as many commands as Discord allows, or made too many today: remove some, or wait a day.',
    codes: [30_032, 30_034],
  },
];

export const REFUSALS: ReadonlyMap<number, Refusal<WayRound>> = tableOf(ROWS);
