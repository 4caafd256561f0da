/** Decides how a route is configured, and renders the OpenSSH configuration that some routes need. Pure. */
import { CONFIG_COMMENTS } from '../../messages/cli/init.ts';
import { formatIncludes, joinLines, SYSTEM_CONFIG } from './admin-ssh.ts';
import type { Route } from './routes.ts';

export type MemberRoute = Pick<Route, 'destination' | 'hostName' | 'port' | 'proxy' | 'hasKeyAlias'>;

/** Whether the route depends on settings that only OpenSSH reads. */
export function needsOpenSsh({ proxy, hasKeyAlias }: MemberRoute): boolean {
  return proxy !== null || hasKeyAlias;
}

/** A direct route is written with its real host name, so that it also works for a user without the same aliases. */
export function getConfiguredHost(route: MemberRoute): string {
  return needsOpenSsh(route) ? (route.destination.hostName ?? route.destination.host) : route.hostName;
}

/**
 * Records the proxies that came from `--jump` or from the first member's alias, which the administrator's configuration
 * would not apply to these hosts. Returns null if there are none.
 */
export function renderSshConfig(routes: readonly MemberRoute[], adminConfig: string | null): string | null {
  const blocks = routes.flatMap((route) => {
    const { jumps, hostName } = route.destination;
    const isRecorded = route.proxy !== null && (jumps.length > 0 || hostName !== undefined);
    return isRecorded ? [`Host ${getConfiguredHost(route)}`, `  ${route.proxy}`] : [];
  });
  if (blocks.length === 0) return null;
  const includes = formatIncludes(adminConfig === null ? ['~/.ssh/config', SYSTEM_CONFIG] : [adminConfig]);
  return joinLines([`# ${CONFIG_COMMENTS.sshConfig}`, ...blocks, 'Host *', ...includes.map((line) => `  ${line}`)]);
}
