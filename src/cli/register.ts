/** `lockstep register`: puts the commands into Discord, only when the definitions changed, and says what it did. */
import { COMMANDS } from '../../commands/index.ts';
import type { RestOptions } from '../adapters/discord/api.ts';
import { goThrough } from '../adapters/chat-common/proxy.ts';
import { visibleLine } from '../chat/visible.ts';
import type { Tokens } from '../config/tokens.ts';
import {
  clearedWords,
  correctThenWords,
  noScope,
  noToken,
  ownScope,
  registeredWords,
} from '../messages/cli/discord.ts';
import { complain, tell } from './complain.ts';
import { openWithoutClusters } from './open.ts';
import { parseOptionsAlone } from './options.ts';

const USAGE = 'lockstep register [--clear global|SERVER-ID]';

const SERVER_ID = /^\d{1,20}$/;

/** 1 when Discord did not take them. */
export async function registerCommand(args: readonly string[]): Promise<number> {
  const parsed = parseOptionsAlone(args, { clear: 'string' } as const, USAGE);
  if (!parsed.ok) return complain(parsed.error);
  const opened = openWithoutClusters(undefined);
  if (!opened.ok) return opened.exitCode;
  const { discord, proxy } = opened.setup.config;
  if (proxy !== null) goThrough(proxy);
  const { clear } = parsed.value;
  if (discord !== null) return clear === undefined ? registerIn(discord, {}) : clearIn(discord, clear, {});
  return complain(noToken());
}

/** `rest` leads to another Discord in tests. */
export async function registerIn(discord: NonNullable<Tokens['discord']>, rest: RestOptions): Promise<number> {
  const { registerCommands } = await import('../adapters/discord/index.ts');
  const registered = await registerCommands({ ...discord, commands: COMMANDS, rest });
  if (!registered.ok) return refused(registered.reason, 'lockstep register');
  const { synced, twins } = registered.value;
  process.stdout.write(`${registeredWords(synced, discord.guildId)}\n`);
  if (twins !== null) process.stdout.write(`${twins}\n`);
  return 0;
}

/** Takes the commands away where they stand beside the configured place; never from the configured place itself. */
export async function clearIn(
  discord: NonNullable<Tokens['discord']>,
  where: string,
  rest: RestOptions,
): Promise<number> {
  if (where !== 'global' && !SERVER_ID.test(where)) {
    return complain(noScope(visibleLine(where).slice(0, 60), USAGE));
  }
  const scope = where === 'global' ? null : where;
  if (scope === discord.guildId) return complain(ownScope(scope));
  const { clearCommands } = await import('../adapters/discord/index.ts');
  const cleared = await clearCommands({ ...discord, commands: COMMANDS, rest }, scope);
  if (!cleared.ok) return refused(cleared.reason, `lockstep register --clear ${where}`);
  process.stdout.write(`${clearedWords(scope, cleared.value)}\n`);
  return 0;
}

function refused(reason: string, again: string): number {
  tell(`lockstep: ${visibleLine(reason)}`);
  tell(`Next: ${correctThenWords(again)}`);
  return 1;
}
