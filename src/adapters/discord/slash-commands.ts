/**
 * Assigns Lockstep's commands to Discord slash commands. One slash command can hold only 25 subcommands and 8,000
 * characters, so the maintenance commands are registered under `/lxd-ops`.
 */
import type { Message } from '../../chat/message.ts';
import { text } from '../../chat/build.ts';
import type { JsonOutput } from '../../domain/json-output.ts';
import { DISCORD_APP } from '../../messages/discord/app.ts';
import { withCommandPrefix } from '../chat-common/command-prefix.ts';

export const SLASH_COMMAND_NAME = 'lxd';
export const OPS_COMMAND_NAME = 'lxd-ops';

/** `/lxd ask` takes a whole line, because Discord lets users enter nothing but registered subcommands. */
export const ASK = { subcommand: 'ask', option: 'text' } as const;

const OPS_COMMANDS: ReadonlySet<string> = new Set([
  'restart',
  'hold',
  'unhold',
  'evacuate',
  'restore',
  'reboot',
  'resync',
  'renew-certificate',
  'ok-to-stop',
  'remove',
]);

export function getSlashCommandName(command: string): string {
  return OPS_COMMANDS.has(command) ? OPS_COMMAND_NAME : SLASH_COMMAND_NAME;
}

/**
 * Rewrites the commands that a message suggests to the slash command that they are registered under. The list of all
 * commands has no prefixes, so it gets a sentence.
 */
export function withRegisteredCommands(message: Message, data: JsonOutput | null): Message {
  const rewritten = withCommandPrefix(message, (name) => `/${getSlashCommandName(name)}`);
  if (data?.kind !== 'help' || data.commands.length === 1) return rewritten;
  const names = data.commands.map(({ name }) => name).filter((name) => OPS_COMMANDS.has(name));
  return { ...rewritten, blocks: rewritten.blocks.toSpliced(2, 0, text(DISCORD_APP.opsCommands(names))) };
}
