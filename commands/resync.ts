/** `resync`: posts a plan that replaces one member's damaged copy of the cluster database. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { defineCommand, requiredArgument } from '../src/app/parser/command-definition.ts';
import { requestOperation } from '../src/app/run/operation.ts';
import { requireMemberName } from '../src/domain/common/ids.ts';
import { OPERATION_OPTIONS } from './operation-options.ts';

export const resync = defineCommand({
  name: 'resync',
  summary: "Replace one member's damaged database files with the leader's copy, after approval.",
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, "The member's cluster."),
    member: requiredArgument({ kind: 'member' }, 'The member whose database files are damaged.'),
    ...OPERATION_OPTIONS,
  },
  help: { group: 'fix', brief: 'Replace a damaged database copy' },
  discordCommand: 'lxd-ops',
  role: 'operate',
  isReadOnly: (values) => values['dry-run'] === true,
  examples: ['resync prod m2', 'resync prod m2 --reason "truncated segment after a power loss"'],
  synonyms: ['resynchronize', 'reseed'],
  handle(ctx, values) {
    const request = { name: 'resync', members: [requireMemberName(values.member)], options: {} } as const;
    return requestOperation(ctx, requireCluster(ctx.deps, values.cluster), request, values);
  },
});
