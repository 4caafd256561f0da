/** `hold`: posts a plan to hold automatic snap refreshes on all members. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { defineCommand, requiredArgument } from '../src/app/parser/command-definition.ts';
import { requestOperation } from '../src/app/run/operation.ts';
import { OPERATION_OPTIONS } from './operation-options.ts';

export const hold = defineCommand({
  name: 'hold',
  summary: 'Hold automatic snap refreshes of LXD on all members, after approval.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, 'The cluster whose refreshes to hold.'),
    ...OPERATION_OPTIONS,
  },
  help: { group: 'maintain', brief: 'Hold snap refreshes' },
  discordCommand: 'lxd-ops',
  role: 'operate',
  isReadOnly: (values) => values['dry-run'] === true,
  examples: ['hold prod', 'hold prod --reason "change freeze"'],
  synonyms: [
    'hold refreshes',
    'hold updates',
    'pause updates',
    'pause refreshes',
    'snap refresh --hold',
    'freeze',
    'pin',
  ],
  handle: (ctx, values) =>
    requestOperation(ctx, requireCluster(ctx.deps, values.cluster), { name: 'hold', members: [], options: {} }, values),
});
