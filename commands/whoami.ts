/** `whoami`: shows the user's identity and roles. */
import { showIdentity } from '../src/app/status/about-commands.ts';
import { defineCommand } from '../src/app/parser/command-definition.ts';

export const whoami = defineCommand({
  name: 'whoami',
  summary: 'Show your user ID and your roles on each cluster.',
  params: {},
  help: { group: 'look', brief: 'Your roles' },
  discordCommand: 'lxd',
  role: null,
  examples: ['whoami'],
  synonyms: ['who am i', 'id', 'roles', 'permissions'],
  handle: (ctx) => showIdentity(ctx),
});
