/**
 * Assigns Lockstep's commands to Discord slash commands. One slash command can hold only 25 subcommands and 8,000
 * characters, so the maintenance commands are registered under `/lxd-ops`.
 */
import type { Block, Inline, Message } from '../../chat/message.ts';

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

/** Rewrites the commands that a message suggests to the slash command that they are registered under. */
export function withRegisteredCommands(message: Message): Message {
  return { ...message, blocks: message.blocks.map(rewriteBlock) };
}

function rewriteBlock(block: Block): Block {
  if (block.kind === 'text' || block.kind === 'note') return { ...block, parts: block.parts.map(rewriteInline) };
  if (block.kind !== 'fields') return block;
  return { ...block, fields: block.fields.map(({ label, value }) => ({ label, value: value.map(rewriteInline) })) };
}

function rewriteInline(part: Inline): Inline {
  if (part.kind !== 'mono') return part;
  return {
    ...part,
    text: part.text.replace(/^\/lxd (\S+)/, (_, name: string) => `/${getSlashCommandName(name)} ${name}`),
  };
}
