/** `unhold`: posts a plan to release the snap refresh hold on all members. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { defineCommand, requiredArgument } from '../src/app/parser/command-definition.ts';
import { requestOperation } from '../src/app/run/operation.ts';
import { OPERATION_OPTIONS } from './operation-options.ts';

export const unhold = defineCommand({
  name: 'unhold',
  summary: 'Allow automatic snap refreshes of LXD on all members, after approval.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, 'The cluster whose refresh hold to release.'),
    ...OPERATION_OPTIONS,
  },
  help: { group: 'maintain', brief: 'Allow snap refreshes' },
  discordCommand: 'lxd-ops',
  role: 'operate',
  isReadOnly: (values) => values['dry-run'] === true,
  examples: ['unhold prod', 'unhold prod --at "tue 02:00"'],
  synonyms: ['release hold', 'allow refreshes', 'snap refresh --unhold', 'unfreeze', 'unpin'],
  handle: (ctx, values) =>
    requestOperation(
      ctx,
      requireCluster(ctx.deps, values.cluster),
      { name: 'unhold', members: [], options: {} },
      values,
    ),
});
