/** `renew-certificate`: posts a plan to replace the cluster certificate, or to repair a member that missed a renewal. */
import { requireCluster } from '../src/app/context/cluster-lookup.ts';
import { argument, defineCommand, requiredArgument } from '../src/app/parser/command-definition.ts';
import { requestOperation } from '../src/app/run/operation.ts';
import { requireMemberName } from '../src/domain/common/ids.ts';
import { OPERATION_OPTIONS } from './operation-options.ts';

export const renewCertificate = defineCommand({
  name: 'renew-certificate',
  summary: 'Renew or repair the cluster certificate, after approval.',
  params: {
    cluster: requiredArgument({ kind: 'cluster' }, 'The cluster.'),
    member: argument({ kind: 'member' }, 'A member that missed a renewal, to repair only that one.'),
    ...OPERATION_OPTIONS,
  },
  help: { group: 'fix', brief: 'Renew the cluster certificate' },
  discordCommand: 'lxd-ops',
  role: 'operate',
  isReadOnly: (values) => values['dry-run'] === true,
  examples: ['renew-certificate prod', 'renew-certificate prod m3'],
  synonyms: [
    'lxc cluster update-certificate',
    'cluster update-certificate',
    'update-certificate',
    'renew',
    'renew-cert',
  ],
  handle(ctx, values) {
    const members = values.member === null ? [] : [requireMemberName(values.member)];
    const request = { name: 'renew-certificate', members, options: {} } as const;
    return requestOperation(ctx, requireCluster(ctx.deps, values.cluster), request, values);
  },
});
