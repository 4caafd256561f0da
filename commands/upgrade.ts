/** `upgrade`: stages a snap revision or a package version on every member, then requests approval to switch all members to it together. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { defineCommand, option, requiredArgument } from '../src/app/parser/command-definition.ts';
import { previewUpgrade, upgrade as upgradeCluster } from '../src/app/upgrade/upgrade-command.ts';
import { OPERATION_OPTIONS } from './operation-options.ts';

export const upgrade = defineCommand({
  name: 'upgrade',
  summary: 'Download a new version on all members and request approval to upgrade.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, 'The cluster to upgrade.'),
    to: option(
      { kind: 'text', placeholder: '<version|revision|channel>' },
      "Target version, revision or channel. Default: the latest release in the tracked channel, or apt's candidate.",
    ),
    ...OPERATION_OPTIONS,
    'dry-run': option({ kind: 'flag' }, 'Show the target version and channel without downloading anything.'),
  },
  help: { group: 'maintain', brief: 'Change the version' },
  discordCommand: 'lxd',
  role: 'operate',
  form: ['cluster', 'to', 'at', 'reason'],
  examples: [
    'upgrade prod',
    'upgrade prod --to 5.21.4',
    'upgrade prod --to 6/stable --dry-run',
    'upgrade prod --at "tue 02:00" --reason "monthly update"',
  ],
  synonyms: [
    'update lxd',
    'update incus',
    'refresh',
    'snap refresh',
    'snap refresh lxd',
    ['snap refresh --list', 'upgrade --dry-run'],
  ],
  isReadOnly: (values) => values['dry-run'] === true,
  handle: (ctx, { cluster: name, 'dry-run': isDryRun, ...request }) => {
    const cluster = requireCluster(ctx.deps, name);
    return isDryRun ? previewUpgrade(ctx, cluster, request) : upgradeCluster(ctx, cluster, request);
  },
});
