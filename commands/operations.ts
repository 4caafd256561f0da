/** `operations`: lists what LXD is working on. */
import { argument, defineCommand } from '../src/app/parser/command-definition.ts';
import { showOperations } from '../src/app/status/listing-commands.ts';

export const operations = defineCommand({
  name: 'operations',
  summary: 'List the operations that LXD has in progress, such as migrations and exec sessions.',
  params: {
    cluster: argument({ kind: 'cluster' }, 'Cluster name. Default: all clusters.'),
    member: argument({ kind: 'member' }, 'Only the operations on this member.'),
  },
  help: { group: 'look', brief: "LXD's tasks in progress" },
  discordCommand: 'lxd',
  role: 'view',
  examples: ['operations prod'],
  synonyms: ['operation', 'ops', 'tasks', 'list operations', 'lxc operation list', 'lxc operation ls'],
  handle: (ctx, { cluster, member }) => showOperations(ctx, cluster, member),
});
