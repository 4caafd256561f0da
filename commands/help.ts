/** `help`: shows help that is generated from the command definitions. */
import { help as showHelp } from '../src/app/parser/help.ts';
import { argument, defineCommand } from '../src/app/parser/command-definition.ts';

export const help = defineCommand({
  name: 'help',
  summary: 'Lists the commands, or shows one in full.',
  params: { command: argument({ kind: 'command' }, 'Which command; without it all.') },
  role: null,
  examples: ['help', 'help recover'],
  handle: (ctx, { command }) => showHelp(ctx, command),
});
