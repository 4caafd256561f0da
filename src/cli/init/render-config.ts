/** Renders clusters.yaml for the discovered members, and the OpenSSH configuration that some routes need. Pure. */
import { isIPv4 } from 'node:net';
import type { SshClient } from '../../domain/observation/cluster-config.ts';
import { CONFIG_COMMENTS } from '../../messages/cli/init.ts';
import type { InstalledAccess } from '../member-setup/settings.ts';
import { formatIncludes, joinLines, SYSTEM_CONFIG } from './admin-ssh.ts';
import type { Route } from './routes.ts';

type MemberRoute = Pick<Route, 'destination' | 'hostName' | 'port' | 'proxy' | 'hasKeyAlias'>;

export interface ConfigContent {
  readonly name: string;
  readonly members: readonly { readonly name: string; readonly route: MemberRoute }[];
  readonly client: SshClient;
  readonly access: InstalledAccess;
  readonly user: string;
  /** The paths as they are written into the file. */
  readonly key: string;
  readonly knownHosts: string;
  readonly sshConfig: string | null;
}

/** Whether the route depends on settings that only OpenSSH reads. */
export function needsOpenSsh({ proxy, hasKeyAlias }: MemberRoute): boolean {
  return proxy !== null || hasKeyAlias;
}

/** A direct route is written with its real host name, so that it also works for a user without the same aliases. */
function getConfiguredHost(route: MemberRoute): string {
  return needsOpenSsh(route) ? (route.destination.hostName ?? route.destination.host) : route.hostName;
}

export function formatMemberEntry({ name, route }: ConfigContent['members'][number], client: SshClient): string {
  // With OpenSSH, a missing port is taken from its configuration.
  const port = route.port === 22 && client !== 'openssh' ? '' : `, port: ${route.port}`;
  return `      - {name: ${quoteYaml(name)}, host: ${quoteYaml(getConfiguredHost(route))}${port}}`;
}

export function renderClustersYaml({
  name,
  members,
  client,
  access,
  user,
  key,
  knownHosts,
  sshConfig,
}: ConfigContent): string {
  return joinLines([
    `# ${CONFIG_COMMENTS.heading}`,
    'clusters:',
    `  ${quoteYaml(name)}:`,
    '    members:',
    ...members.map((member) => formatMemberEntry(member, client)),
    '    ssh:',
    `      access: ${access}`,
    ...(client === 'openssh' ? ['      client: openssh'] : []),
    ...(sshConfig === null ? [] : [`      config: ${quoteYaml(sshConfig)}`]),
    `      user: ${quoteYaml(user)}`,
    `      key: ${quoteYaml(key)}`,
    `      knownHosts: ${quoteYaml(knownHosts)}`,
    `    # ${CONFIG_COMMENTS.watch}`,
    '    watch: {every: 60s}',
    `    # ${CONFIG_COMMENTS.alerts}`,
    '    # channels: {slack: C0123456789}',
    '    # notify: [slack:group:S01ONCALL]',
    ...CONFIG_COMMENTS.roles(access).map((line) => `    # ${line}`),
    '    # roles:',
    '    #   operators: [console:alice]',
    '    #   approvers: [console:bob]',
  ]);
}

const PLAIN_WORD = /^(?!(?:true|false|null|yes|no|on|off|y|n)$)[a-z/][\w./-]*$/i;

/** A JSON string is also a YAML string. */
function quoteYaml(text: string): string {
  return PLAIN_WORD.test(text) || isIPv4(text) ? text : JSON.stringify(text);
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
