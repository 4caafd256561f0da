/**
 * Maps Discord's JSON error codes to a delivery outcome, an explanation and an optional fallback. Covers the codes that
 * the routes used by Lockstep can return, from https://discord.com/developers/docs/topics/opcodes-and-status-codes#json
 * (August 2026). An unlisted code is retried.
 */
import { buildErrorTable, type ErrorRule, type ErrorRow } from '../chat-common/error-table.ts';
import { DISCORD_API_ERRORS, type DeliveryAttempt } from '../../messages/discord/api-errors.ts';

/**
 * Fallback for a rejected message. `answer`: the bot cannot post in the channel, so reply to the user's command.
 * `channel`: only the thread is unusable, so post in its channel. `fileless`: retry without the rejected files.
 * `smaller`: retry with a shorter body.
 */
export type FallbackKind = 'answer' | 'channel' | 'fileless' | 'smaller';

export const ERROR_CODES = {
  unknownChannel: 10_003,
  unknownMessage: 10_008,
  unknownInteraction: 10_062,
  acknowledged: 40_060,
  missingAccess: 50_001,
  missingPermissions: 50_013,
  invalidFormBody: 50_035,
  archived: 50_083,
  threadExists: 160_004,
} as const;

const ERROR_ROWS: readonly ErrorRow<number, FallbackKind, DeliveryAttempt>[] = [
  {
    kind: 'retry',
    formatReason: DISCORD_API_ERRORS.rateLimited,
    codes: [20_016, 20_022, 20_028, 20_029, 30_046, 40_003, 40_062],
  },
  {
    kind: 'retry',
    formatReason: DISCORD_API_ERRORS.temporarilyDisabled,
    codes: [40_004, 40_006, 110_000, 110_001, 130_000],
  },
  {
    kind: 'retry',
    formatReason: DISCORD_API_ERRORS.cloudflare,
    codes: [40_333],
  },

  { kind: 'blocked', formatReason: DISCORD_API_ERRORS.badToken, codes: [40_001, 50_014] },
  {
    kind: 'blocked',
    formatReason: DISCORD_API_ERRORS.twoFactor,
    codes: [60_003],
  },
  {
    kind: 'blocked',
    formatReason: DISCORD_API_ERRORS.unverified,
    codes: [40_002, 50_178],
  },

  {
    kind: 'gone',
    fallback: 'channel',
    formatReason: DISCORD_API_ERRORS.noChannel,
    codes: [ERROR_CODES.unknownChannel],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: DISCORD_API_ERRORS.noAccess,
    codes: [ERROR_CODES.missingAccess, 10_004, 40_007],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: DISCORD_API_ERRORS.noPermission,
    codes: [ERROR_CODES.missingPermissions, 160_002],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: DISCORD_API_ERRORS.wrongChannelType,
    codes: [40_058, 40_067, 50_008, 50_024],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: DISCORD_API_ERRORS.serverRules,
    codes: [50_009, 50_095],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: DISCORD_API_ERRORS.autoMod,
    codes: [200_000, 200_001, 240_000],
  },

  {
    kind: 'blocked',
    fallback: 'channel',
    formatReason: DISCORD_API_ERRORS.threadLocked,
    codes: [ERROR_CODES.archived, 160_005],
  },
  {
    kind: 'blocked',
    fallback: 'channel',
    formatReason: DISCORD_API_ERRORS.tooManyThreads,
    codes: [160_006, 160_007, 30_033],
  },

  {
    kind: 'gone',
    fallback: 'channel',
    formatReason: DISCORD_API_ERRORS.deleted,
    codes: [ERROR_CODES.unknownMessage],
  },
  {
    kind: 'gone',
    formatReason: DISCORD_API_ERRORS.notEditable,
    codes: [50_005, 50_021, 50_068],
  },
  {
    kind: 'gone',
    formatReason: DISCORD_API_ERRORS.replyExpired,
    codes: [10_015, ERROR_CODES.unknownInteraction, 40_094, 50_027],
  },
  { kind: 'blocked', formatReason: DISCORD_API_ERRORS.noDirectMessages, codes: [50_007, 50_278] },

  {
    kind: 'blocked',
    fallback: 'fileless',
    formatReason: DISCORD_API_ERRORS.filesTooLarge,
    codes: [30_015, 40_005, 50_045],
  },
  {
    kind: 'blocked',
    fallback: 'fileless',
    formatReason: DISCORD_API_ERRORS.filesRefused,
    codes: [20_009, 50_046, 50_110, 50_123, 50_146, 400_001],
  },

  {
    kind: 'blocked',
    fallback: 'smaller',
    formatReason: DISCORD_API_ERRORS.invalidFormat,
    codes: [ERROR_CODES.invalidFormBody, 50_006, 50_109],
  },
  {
    kind: 'blocked',
    formatReason: DISCORD_API_ERRORS.tooManyCommands,
    codes: [30_032, 30_034],
  },
];

export const ERROR_RULES: ReadonlyMap<number, ErrorRule<FallbackKind, DeliveryAttempt>> = buildErrorTable(ERROR_ROWS);
