/** `members`: lists each member with its role, state, heartbeat and LXD version. */
import { argument, defineCommand } from '../src/app/parser/command-definition.ts';
import { showMembers } from '../src/app/status/listing-commands.ts';

export const members = defineCommand({
  name: 'members',
  summary: 'List the members with their role, state, heartbeat and LXD version.',
  params: { cluster: argument({ kind: 'cluster' }, 'Cluster name. Default: all clusters.') },
  help: { group: 'look', brief: 'Roles, states and versions' },
  discordCommand: 'lxd',
  role: 'view',
  examples: ['members prod'],
  synonyms: [
    'node',
    'servers',
    'leader',
    'topology',
    'cluster members',
    'lxc cluster show',
    'snap list',
    'member',
    'nodes',
    'hosts',
    'versions',
    'list members',
    'cluster list',
    'lxc cluster list',
    'lxc cluster ls',
  ],
  handle: (ctx, { cluster }) => showMembers(ctx, cluster),
});
