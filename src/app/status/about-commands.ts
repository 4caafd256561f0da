/** Implements `whoami` and `version`, which contact no member. */
import { identityMessage, versionMessage } from '../../chat/views/about.ts';
import { toPrincipal, type Person } from '../../domain/common/person.ts';
import type { IdentityData } from '../../json/data.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { authorize } from '../../domain/policy/policy.ts';
import type { CommandContext } from '../context/command-context.ts';
import { visibleClusters } from '../context/role-checks.ts';

const ROLES = [
  ['view', 'viewer'],
  ['operate', 'operator'],
  ['approve', 'approver'],
  ['break-glass', 'break-glass'],
] as const;

export async function showIdentity(ctx: CommandContext): Promise<void> {
  const { person } = ctx;
  const data: IdentityData = {
    kind: 'whoami',
    principal: toPrincipal(person),
    name: person.displayName,
    groups: person.groups,
    clusters: visibleClusters(person, ctx.deps.clusters).map((cluster) => ({
      cluster: cluster.name,
      roles: listRoles(person, cluster),
    })),
  };
  await ctx.replyPrivately({ message: identityMessage(data), data });
}

/** Lists the roles that the user can exercise here. For example, a cluster may not accept approvals from the console. */
function listRoles(person: Person, cluster: ClusterConfig): readonly string[] {
  return ROLES.filter(([action]) => authorize({ person, action, cluster, requestedBy: null }).allowed).map(
    ([, role]) => role,
  );
}

export async function showVersion(ctx: CommandContext): Promise<void> {
  const data = { kind: 'version', version: ctx.deps.codeVersion } as const;
  await ctx.post({ message: versionMessage(data), data });
}
