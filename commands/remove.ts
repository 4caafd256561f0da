/** `remove`: posts a plan to take a dead member out of the cluster. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { defineCommand, option, requiredArgument } from '../src/app/parser/command-definition.ts';
import { requestOperation } from '../src/app/run/operation.ts';
import { requireMemberName } from '../src/domain/common/ids.ts';
import { OPERATION_OPTIONS } from './operation-options.ts';

export const remove = defineCommand({
  name: 'remove',
  summary: 'Remove a dead member from the cluster, after approval. This cannot be undone.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, "The member's cluster."),
    member: requiredArgument(
      { kind: 'member', mayBeUnconfigured: true },
      'The dead member, or one whose join has failed. It need not be in clusters.yaml.',
    ),
    'no-rescue': option(
      { kind: 'flag' },
      'Do not move its instances on shared storage. Their records are deleted too.',
    ),
    ...OPERATION_OPTIONS,
  },
  help: { group: 'fix', brief: 'Remove a dead member' },
  discordCommand: 'lxd-ops',
  role: 'operate',
  isReadOnly: (values) => values['dry-run'] === true,
  examples: ['remove prod m3 --dry-run', 'remove prod m3 --reason "mainboard failed"'],
  synonyms: ['lxc cluster remove', 'cluster remove'],
  handle(ctx, values) {
    const options = values['no-rescue'] ? ({ 'no-rescue': true } as const) : {};
    const request = { name: 'remove', members: [requireMemberName(values.member)], options } as const;
    return requestOperation(ctx, requireCluster(ctx.deps, values.cluster), request, values);
  },
});
