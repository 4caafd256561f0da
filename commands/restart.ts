/** `restart`: posts a plan that restarts LXD or snapd on some or all members. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { argument, defineCommand, option, requiredArgument } from '../src/app/parser/command-definition.ts';
import { requestOperation } from '../src/app/run/operation.ts';
import { requireMemberName } from '../src/domain/common/ids.ts';
import { OPERATION_OPTIONS } from './operation-options.ts';

export const restart = defineCommand({
  name: 'restart',
  summary: 'Start or restart LXD, after approval. Instances keep running.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, 'The cluster to restart.'),
    members: argument({ kind: 'members' }, 'The members to restart. Default: all.'),
    snapd: option({ kind: 'flag' }, 'Restart snapd instead of LXD.'),
    ...OPERATION_OPTIONS,
  },
  help: { group: 'fix', brief: 'Start or restart LXD' },
  discordCommand: 'lxd-ops',
  role: 'operate',
  isReadOnly: (values) => values['dry-run'] === true,
  examples: ['restart prod', 'restart prod m2 --reason "LXD hangs"', 'restart prod m2 --snapd'],
  synonyms: [
    'kick',
    ['restart snapd', 'restart --snapd'],
    'snap restart',
    'snap start',
    'systemctl restart snap.lxd.daemon',
    'systemctl reload snap.lxd.daemon',
    'systemctl start snap.lxd.daemon',
    'start',
    'reload',
    'bounce',
  ],
  handle: (ctx, values) =>
    requestOperation(
      ctx,
      requireCluster(ctx.deps, values.cluster),
      {
        name: 'restart',
        members: (values.members ?? []).map(requireMemberName),
        options: values.snapd ? { snapd: true } : {},
      },
      values,
    ),
});
