/** `help`: shows help that is generated from the command definitions. */
import { help as showHelp } from '../src/app/parser/help.ts';
import { argument, defineCommand } from '../src/app/parser/command-definition.ts';

export const help = defineCommand({
  name: 'help',
  summary: 'List the commands, or show help for one command.',
  params: { command: argument({ kind: 'command' }, 'Command name. Omit to list all commands.') },
  help: { group: 'look', brief: 'This list, or one command' },
  discordCommand: 'lxd',
  role: null,
  examples: ['help', 'help recover'],
  synonyms: ['commands', 'usage', 'man', 'h', 'docs'],
  handle: (ctx, { command }) => showHelp(ctx, command),
});
