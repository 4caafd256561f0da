/** `watch`: lists, enables, disables or temporarily mutes background monitoring, and accepts warnings. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { argument, defineCommand, requiredArgument, restOfLine, option } from '../src/app/parser/command-definition.ts';
import { handleWatch, validateWatch, WATCH_ACTIONS } from '../src/app/watch/watch-command.ts';

const ACTION_ALIASES = {
  enable: 'on',
  start: 'on',
  disable: 'off',
  stop: 'off',
  status: 'list',
  show: 'list',
  ls: 'list',
  silence: 'mute',
  snooze: 'mute',
  pause: 'mute',
  resume: 'unmute',
};

export const watch = defineCommand({
  name: 'watch',
  summary: 'Monitor clusters and open an incident when one is unhealthy. A viewer can only list the settings.',
  params: {
    act: requiredArgument(
      { kind: 'enum', values: WATCH_ACTIONS, aliases: ACTION_ALIASES, fallback: 'list' },
      'The action to perform.',
    ),
    cluster: argument(
      { kind: 'cluster' },
      'Cluster name. Default: the cluster of this thread or channel, or all clusters for list.',
    ),
    warning: argument(
      { kind: 'text', placeholder: '<warning>' },
      'The kind and subject, such as disk-low:m2. Without it, accept lists the warnings.',
      { with: 'act', of: ['accept', 'unaccept'] },
    ),
    until: restOfLine(
      'until',
      'When a mute or acceptance ends, such as 2h or 18:00 (UTC). A mute can be a range: sat 02:00-04:00.',
    ),
    reason: option(
      { kind: 'text', placeholder: '"reason"' },
      'Why you mute the alerts, turn monitoring off, or accept the warning.',
      {
        with: 'act',
        of: ['mute', 'off', 'accept'],
      },
    ),
  },
  help: { group: 'incidents', brief: 'Monitoring on, off or muted' },
  discordCommand: 'lxd',
  role: 'view',
  examples: [
    'watch list',
    'watch on prod',
    'watch mute prod 2h --reason "disk swap"',
    'watch unmute prod',
    'watch off prod',
    'watch accept prod disk-low:m2 30d --reason "new disk is ordered"',
  ],
  synonyms: [
    ['mute', 'watch mute'],
    ['silence', 'watch mute'],
    ['snooze', 'watch mute'],
    ['mute alerts', 'watch mute'],
    ['unmute', 'watch unmute'],
    ['unsilence', 'watch unmute'],
    ['unwatch', 'watch off'],
    ['stop watching', 'watch off'],
    ['start watching', 'watch on'],
    'monitor',
    'monitoring',
    'watches',
    'alerts',
  ],
  isReadOnly: ({ act }) => act === 'list',
  validate: validateWatch,
  handle: (ctx, { cluster, ...values }) =>
    handleWatch(ctx, { ...values, cluster: cluster === null ? null : requireCluster(ctx.deps, cluster) }),
});
