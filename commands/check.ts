/** `check`: reports whether a version change would leave the cluster unable to start. */
import { handleCheck } from '../src/app/upgrade/check-command.ts';
import { defineCommand, requiredArgument, requiredOption } from '../src/app/parser/command-definition.ts';

export const check = defineCommand({
  name: 'check',
  summary: 'Check whether a version change would break the cluster, and name the command that makes it.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, 'The cluster to check.'),
    to: requiredOption(
      { kind: 'text', placeholder: '<version|revision|channel>' },
      'Target version, revision or channel, such as 5.21.2.',
    ),
  },
  help: { group: 'maintain', brief: 'Is a version change safe?' },
  discordCommand: 'lxd',
  role: 'view',
  examples: ['check prod --to 5.21.2', 'check prod --to 30131', 'check prod --to 5.21/stable'],
  synonyms: ['precheck', 'preflight'],
  handle: (ctx, { cluster, to }) => handleCheck(ctx, cluster, to),
});
