/** `restore`: posts a plan to return the instances of an evacuated member. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { defineCommand, option, requiredArgument } from '../src/app/parser/command-definition.ts';
import { requestOperation } from '../src/app/run/operation.ts';
import { requireMemberName } from '../src/domain/common/ids.ts';
import { OPERATION_OPTIONS } from './operation-options.ts';

export const restore = defineCommand({
  name: 'restore',
  summary: 'Return the instances of an evacuated member, after approval.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, "The member's cluster."),
    member: requiredArgument({ kind: 'member' }, 'The member to restore.'),
    'move-instances': option({ kind: 'flag' }, 'Copy back the local disks that an evacuation has moved away.'),
    ...OPERATION_OPTIONS,
  },
  help: { group: 'maintain', brief: 'Bring them back' },
  discordCommand: 'lxd-ops',
  role: 'operate',
  isReadOnly: (values) => values['dry-run'] === true,
  examples: ['restore prod m2', 'restore prod m2 --move-instances --dry-run'],
  synonyms: ['uncordon', 'lxc cluster restore', 'cluster restore'],
  handle(ctx, values) {
    const options = values['move-instances'] ? ({ 'move-instances': true } as const) : {};
    const request = { name: 'restore', members: [requireMemberName(values.member)], options } as const;
    return requestOperation(ctx, requireCluster(ctx.deps, values.cluster), request, values);
  },
});
