/** `evacuate`: posts a plan to move or stop all instances of one member. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { defineCommand, requiredArgument } from '../src/app/parser/command-definition.ts';
import { requestOperation } from '../src/app/run/operation.ts';
import { requireMemberName } from '../src/domain/common/ids.ts';
import { OPERATION_OPTIONS, STOP_INSTANCES_OPTION } from './operation-options.ts';

export const evacuate = defineCommand({
  name: 'evacuate',
  summary: 'Move or stop all instances of one member, after approval.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, "The member's cluster."),
    member: requiredArgument({ kind: 'member' }, 'The member to evacuate.'),
    'stop-instances': STOP_INSTANCES_OPTION,
    ...OPERATION_OPTIONS,
  },
  help: { group: 'maintain', brief: "Move a member's instances away" },
  discordCommand: 'lxd-ops',
  role: 'operate',
  isReadOnly: (values) => values['dry-run'] === true,
  examples: ['evacuate prod m2', 'evacuate prod m2 --reason "disk swap"'],
  synonyms: ['drain', 'lxc cluster evacuate', 'cluster evacuate'],
  handle(ctx, values) {
    const options = values['stop-instances'] ? ({ 'stop-instances': true } as const) : {};
    const request = { name: 'evacuate', members: [requireMemberName(values.member)], options } as const;
    return requestOperation(ctx, requireCluster(ctx.deps, values.cluster), request, values);
  },
});
