/** `watch`: lists, enables, disables or temporarily mutes background monitoring. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { argument, defineCommand, requiredArgument, restOfLine } from '../src/app/parser/command-definition.ts';
import { handleWatch } from '../src/app/watch/watch-command.ts';

export const watch = defineCommand({
  name: 'watch',
  summary: 'Monitor clusters and open an incident when one is unhealthy. Changes require the operator role.',
  params: {
    act: requiredArgument({ kind: 'enum', values: ['on', 'off', 'list', 'mute'] }, 'The action to perform.'),
    cluster: argument(
      { kind: 'cluster' },
      'Cluster name. Default: the cluster of this channel, or all clusters for list.',
    ),
    until: restOfLine('until', 'When to unmute, such as 2h, 18:00 (UTC) or 2026-11-23T18:00Z (mute only).'),
  },
  role: 'view',
  examples: ['watch list', 'watch on prod', 'watch mute prod 2h', 'watch off prod'],
  handle: (ctx, { cluster, ...values }) =>
    handleWatch(ctx, { ...values, cluster: cluster === null ? null : requireCluster(ctx.deps, cluster) }),
});
