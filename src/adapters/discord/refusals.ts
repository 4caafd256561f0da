/**
 * What Discord refuses, by its own numbers → what becomes of the message, what to do, and which other way there is. Data alone. The
 * numbers: https://discord.com/developers/docs/topics/opcodes-and-status-codes#json (August 2026), of them those that the routes which
 * Lockstep uses can answer. A number that does not stand here is never final.
 */
import { tableOf, type Refusal, type Row } from '../chat-common/refusals.ts';
import { DISCORD_REFUSALS, type Attempt } from '../../messages/discord/refusals.ts';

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

const ROWS: readonly Row<number, WayRound, Attempt>[] = [
  {
    kind: 'retry',
    says: DISCORD_REFUSALS.pause,
    codes: [20_016, 20_022, 20_028, 20_029, 30_046, 40_003, 40_062],
  },
  {
    kind: 'retry',
    says: DISCORD_REFUSALS.turnedOff,
    codes: [40_004, 40_006, 110_000, 110_001, 130_000],
  },
  {
    kind: 'retry',
    says: DISCORD_REFUSALS.cloudflare,
    codes: [40_333],
  },

  { kind: 'blocked', says: DISCORD_REFUSALS.badToken, codes: [40_001, 50_014] },
  {
    kind: 'blocked',
    says: DISCORD_REFUSALS.twoFactor,
    codes: [60_003],
  },
  {
    kind: 'blocked',
    says: DISCORD_REFUSALS.unverified,
    codes: [40_002, 50_178],
  },

  {
    kind: 'gone',
    round: 'channel',
    says: DISCORD_REFUSALS.noChannel,
    codes: [CODES.unknownChannel],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: DISCORD_REFUSALS.noAccess,
    codes: [CODES.missingAccess, 10_004, 40_007],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: DISCORD_REFUSALS.noPermission,
    codes: [CODES.missingPermissions, 160_002],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: DISCORD_REFUSALS.otherKind,
    codes: [40_058, 40_067, 50_008, 50_024],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: DISCORD_REFUSALS.serverRules,
    codes: [50_009, 50_095],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: DISCORD_REFUSALS.autoMod,
    codes: [200_000, 200_001, 240_000],
  },

  {
    kind: 'blocked',
    round: 'channel',
    says: DISCORD_REFUSALS.threadLocked,
    codes: [CODES.archived, 160_005],
  },
  {
    kind: 'blocked',
    round: 'channel',
    says: DISCORD_REFUSALS.tooManyThreads,
    codes: [160_006, 160_007, 30_033],
  },

  {
    kind: 'gone',
    round: 'channel',
    says: DISCORD_REFUSALS.deleted,
    codes: [CODES.unknownMessage],
  },
  {
    kind: 'gone',
    says: DISCORD_REFUSALS.notOurs,
    codes: [50_005, 50_021, 50_068],
  },
  {
    kind: 'gone',
    says: DISCORD_REFUSALS.answerExpired,
    codes: [10_015, CODES.unknownInteraction, 40_094, 50_027],
  },
  { kind: 'blocked', says: DISCORD_REFUSALS.noDirectMessages, codes: [50_007, 50_278] },

  {
    kind: 'blocked',
    round: 'fileless',
    says: DISCORD_REFUSALS.filesTooLarge,
    codes: [30_015, 40_005, 50_045],
  },
  {
    kind: 'blocked',
    round: 'fileless',
    says: DISCORD_REFUSALS.filesRefused,
    codes: [20_009, 50_046, 50_110, 50_123, 50_146, 400_001],
  },

  {
    kind: 'blocked',
    round: 'smaller',
    says: DISCORD_REFUSALS.badForm,
    codes: [CODES.badForm, 50_006, 50_109],
  },
  {
    kind: 'blocked',
    says: DISCORD_REFUSALS.tooManyCommands,
    codes: [30_032, 30_034],
  },
];

export const REFUSALS: ReadonlyMap<number, Refusal<WayRound, Attempt>> = tableOf(ROWS);
