/** `evacuate`: posts a plan to move or stop all instances of one member. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { replyWithProblem } from '../src/app/context/error-replies.ts';
import { defineCommand, requiredArgument } from '../src/app/parser/command-definition.ts';
import { parseEvacuationOptions } from '../src/app/run/evacuation-mode.ts';
import { requestOperation } from '../src/app/run/operation.ts';
import { requireMemberName } from '../src/domain/common/ids.ts';
import { EVACUATION_MODE_OPTIONS, OPERATION_OPTIONS } from './operation-options.ts';

export const evacuate = defineCommand({
  name: 'evacuate',
  summary: 'Move or stop all instances of one member, after approval.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, "The member's cluster."),
    member: requiredArgument({ kind: 'member' }, 'The member to evacuate.'),
    ...EVACUATION_MODE_OPTIONS,
    ...OPERATION_OPTIONS,
  },
  help: { group: 'maintain', brief: "Move a member's instances away" },
  discordCommand: 'lxd-ops',
  role: 'operate',
  isReadOnly: (values) => values['dry-run'] === true,
  examples: ['evacuate prod m2', 'evacuate prod m2 --stop-instances --reason "disk swap"'],
  synonyms: ['drain', 'lxc cluster evacuate', 'cluster evacuate'],
  handle(ctx, values) {
    const mode = parseEvacuationOptions('evacuate', values);
    if (!mode.ok) return replyWithProblem(ctx, mode.error);
    const request = { name: 'evacuate', members: [requireMemberName(values.member)], options: mode.value } as const;
    return requestOperation(ctx, requireCluster(ctx.deps, values.cluster), request, values);
  },
});
