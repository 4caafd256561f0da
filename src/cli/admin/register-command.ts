/**
 * `lockstep register`: registers the slash commands with Discord if their definitions have changed, and prints the
 * result.
 */
import { COMMANDS } from '../../../commands/index.ts';
import type { RestOptions } from '../../adapters/discord/api.ts';
import { installProxy } from '../../adapters/chat-common/proxy.ts';
import { toVisibleLine } from '../../chat/visible.ts';
import type { Tokens } from '../../config/tokens.ts';
import {
  formatCannotClearActiveScope,
  formatCommandsCleared,
  formatRegistrationResult,
} from '../../messages/cli/discord.ts';
import { formatShellUsage } from '../../messages/cli/manual.ts';
import { reportFailure, reportUsageError } from '../shared/usage-error.ts';
import { repeatWithServiceCertificates } from '../shared/service-certificates.ts';
import { openWithoutClusters } from '../shared/setup.ts';
import { parseOptionsOnly } from '../shared/options.ts';

const USAGE = formatShellUsage('register');

const SERVER_ID = /^\d{1,20}$/;

/** Returns exit code 1 if Discord rejects the request. */
export async function registerCommand(args: readonly string[]): Promise<number> {
  const parsed = parseOptionsOnly(args, { clear: 'string' } as const, USAGE);
  if (!parsed.ok) return reportUsageError(parsed.error);
  const repeated = repeatWithServiceCertificates({});
  if (repeated !== null) return repeated;
  const opened = openWithoutClusters(undefined, 'config');
  if (!opened.ok) return opened.exitCode;
  const { discord, proxy } = opened.setup.config;
  if (proxy !== null) installProxy(proxy);
  const { clear } = parsed.value;
  if (discord !== null)
    return clear === undefined ? registerWithDiscord(discord, {}) : clearDiscordScope(discord, clear, {});
  return reportUsageError({
    text: 'No Discord token was found in the environment or in .env. Only Discord needs command registration; Slack does not.',
    next: 'Set DISCORD_BOT_TOKEN. Get the token in the Discord developer portal under "Bot" > "Reset Token".',
  });
}

/** Tests pass `rest` to use a fake Discord API. */
export async function registerWithDiscord(discord: NonNullable<Tokens['discord']>, rest: RestOptions): Promise<number> {
  const { registerCommands } = await import('../../adapters/discord/index.ts');
  const registered = await registerCommands({ ...discord, commands: COMMANDS, rest });
  if (!registered.ok) return reportDiscordError(registered.reason, 'lockstep register');
  const { synced, duplicatesHint } = registered.value;
  process.stdout.write(`${formatRegistrationResult(synced, discord.guildId)}\n`);
  if (duplicatesHint !== null) process.stdout.write(`${duplicatesHint}\n`);
  return 0;
}

/**
 * Removes duplicate slash commands from a Discord scope (`global` or a server ID). Refuses to clear the scope that
 * Lockstep is configured to use.
 */
export async function clearDiscordScope(
  discord: NonNullable<Tokens['discord']>,
  where: string,
  rest: RestOptions,
): Promise<number> {
  if (where !== 'global' && !SERVER_ID.test(where)) {
    return reportUsageError({
      text: `--clear expects "global" or a server ID, but got ${JSON.stringify(toVisibleLine(where).slice(0, 60))}.`,
      next: USAGE,
    });
  }
  const scope = where === 'global' ? null : where;
  if (scope === discord.guildId) return reportUsageError(formatCannotClearActiveScope(scope));
  const { clearCommands } = await import('../../adapters/discord/index.ts');
  const cleared = await clearCommands({ ...discord, commands: COMMANDS, rest }, scope);
  if (!cleared.ok) return reportDiscordError(cleared.reason, `lockstep register --clear ${where}`);
  process.stdout.write(`${formatCommandsCleared(scope, cleared.value)}\n`);
  return 0;
}

function reportDiscordError(reason: string, retryCommand: string): number {
  return reportFailure({ text: toVisibleLine(reason), next: `fix the problem, then run: ${retryCommand}` });
}
