/** Finds the roles that cannot be used as they are written, for the service's start, a reload and the checks. */
import { isKnownLogin } from '../../config/login.ts';
import type { Config } from '../../config/load.ts';
import type { ConfigProblem } from '../../config/problem.ts';
import { isIndividual } from '../../config/values.ts';
import { getPlatform, type Platform } from '../../domain/common/person.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { findMissingLink } from '../../domain/policy/identity.ts';
import { IDENTITY_WARNINGS } from '../../messages/people.ts';
import type { Hint } from '../../text/hint.ts';

export function listIdentityWarnings({ clusters, clustersPath }: Config): readonly ConfigProblem[] {
  const real = clusters.filter(({ isSimulated }) => isSimulated !== true);
  const warn = (where: string, hint: Hint): ConfigProblem => ({
    severity: 'warning',
    file: clustersPath ?? '',
    line: null,
    where,
    ...hint,
  });
  const unknown = listLogins(real).filter((principal) => !isKnownLogin(principal.slice('console:'.length)));
  const links = real.flatMap(listMissingLinks);
  const unlinked = [...new Set(links.map(({ operator }) => operator))];
  const platforms = [...new Set(links.flatMap((link) => link.platforms))];
  return [
    ...(unknown.length === 0 ? [] : [warn('roles', IDENTITY_WARNINGS.unknownLogins(unknown))]),
    ...(unlinked.length === 0 ? [] : [warn('people', IDENTITY_WARNINGS.unlinked(unlinked, platforms))]),
  ];
}

function listLogins(clusters: readonly ClusterConfig[]): readonly string[] {
  const principals = clusters.flatMap(({ roles, approvals }) => [
    ...roles.operators,
    ...roles.approvers,
    ...approvals.breakGlass,
  ]);
  return [...new Set(principals)].filter((principal) => getPlatform(principal) === 'console');
}

/** A group's members are unknown here, so it is reported only if the file lists no one. */
function listMissingLinks(cluster: ClusterConfig): readonly { operator: string; platforms: readonly Platform[] }[] {
  if (cluster.approvals.allowRequester) return [];
  return cluster.roles.operators
    .filter((operator) => operator !== '*' && (isIndividual(operator) || cluster.people === undefined))
    .flatMap((operator) => {
      const link = findMissingLink(cluster, operator, cluster.roles.approvers);
      return link === null ? [] : [{ operator, platforms: link.platforms }];
    });
}
