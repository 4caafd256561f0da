/** `status`: posts a cluster's health card, with an explanation in its thread, or an overview of several clusters. */
import { argument, defineCommand, option } from '../src/app/parser/command-definition.ts';
import { showMemberStatus } from '../src/app/status/member-status.ts';
import { showStatus } from '../src/app/status/status-command.ts';
import { showAllClusters } from '../src/app/watch/overview.ts';

export const status = defineCommand({
  name: 'status',
  summary: 'Show cluster health. Any problems are explained in the thread.',
  params: {
    cluster: argument({ kind: 'cluster' }, 'Cluster name. Default: all clusters.'),
    member: argument({ kind: 'member' }, 'A member. Adds the member table.'),
    since: option(
      { kind: 'duration', orSince: true },
      'Also show the history for a duration, such as 7d, or since a given time.',
    ),
  },
  help: { group: 'look', brief: 'Health and the next step' },
  discordCommand: 'lxd',
  role: 'view',
  examples: ['status', 'status prod', 'status prod --since 7d'],
  synonyms: [
    'health',
    'healthcheck',
    'state',
    'stat',
    'st',
    'look',
    'ps',
    'info',
    'overview',
    'summary',
    'sitrep',
    'list',
    'ls',
    'show',
    'clusters',
    'cluster status',
    'cluster health',
    'lxc info',
    'updates',
    'patches',
    'pending updates',
  ],
  handle(ctx, { cluster, member, since }) {
    if (cluster === null) return showAllClusters(ctx, since);
    return member === null ? showStatus(ctx, cluster, since) : showMemberStatus(ctx, cluster, since);
  },
});
