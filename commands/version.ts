/** `version`: shows the version of Lockstep. */
import { showVersion } from '../src/app/status/about-commands.ts';
import { defineCommand } from '../src/app/parser/command-definition.ts';

export const version = defineCommand({
  name: 'version',
  summary: 'Show the version of Lockstep.',
  params: {},
  help: { group: 'look', brief: "Lockstep's version" },
  discordCommand: 'lxd',
  role: null,
  examples: ['version'],
  synonyms: ['about', '-v', 'ping'],
  handle: (ctx) => showVersion(ctx),
});
