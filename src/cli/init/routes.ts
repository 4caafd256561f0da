/** Works out how the administrator's ssh reaches a host: its address, its jump hosts and its known_hosts entries. */
import { readFileSync } from 'node:fs';
import {
  findHostEntries,
  formatKnownHostsName,
  type KnownHostsEntry,
  parseKnownHosts,
} from '../../adapters/ssh/known-hosts.ts';
import type { Owner } from '../../config/files.ts';
import { parseHost } from '../../config/values.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { ClusterConfig, Member } from '../../domain/observation/cluster-config.ts';
import { formatHop, parseHop, requireRoute } from '../../domain/observation/ssh-route.ts';
import type { AdminSsh, Destination, SshSettingsDump } from './admin-ssh.ts';
import type { LoginOptions } from './login-options.ts';

export interface Route {
  readonly destination: Destination;
  /** The ssh command with which the administrator can try this route. */
  readonly command: string;
  /** The values after ssh has applied its configuration. */
  readonly hostName: string;
  readonly port: number;
  readonly user: string;
  /** The `ProxyJump` or `ProxyCommand` line that ssh applies, or null for a direct connection. */
  readonly proxy: string | null;
  /** In the order of connection. */
  readonly jumps: readonly Route[];
  /** The name under which ssh looks up the host's key. */
  readonly keyName: string;
  readonly hasKeyAlias: boolean;
  /** The entries for this host in the administrator's known_hosts files. */
  readonly knownKeys: readonly KnownHostsEntry[];
  /** Summarizes the login settings, to tell whether the OpenSSH configuration has any for this host. */
  readonly loginSettings: string;
}

const MAX_JUMP_HOSTS = 10;
const LOGIN_KEYWORDS = [
  'user',
  'port',
  'identityfile',
  'certificatefile',
  'identityagent',
  'proxyjump',
  'proxycommand',
];

export async function resolveRoute(ssh: AdminSsh, destination: Destination, depth = 0): Promise<Result<Route, string>> {
  if (depth > MAX_JUMP_HOSTS) return err(`the route has more than ${MAX_JUMP_HOSTS} jump hosts`);
  const dumped = await ssh.dumpSettings(destination);
  if (!dumped.ok) return dumped;
  const settings = dumped.value;
  const [proxyJump, proxyCommand] = [settings.get('proxyjump'), settings.get('proxycommand')];
  const jumps = await resolveJumps(ssh, proxyJump?.split(',') ?? [], depth);
  if (!jumps.ok) return jumps;
  const hostName = settings.get('hostname') ?? destination.host;
  const port = Number(settings.get('port'));
  const keyName = settings.get('hostkeyalias') ?? formatKnownHostsName(hostName, port);
  const command = proxyCommand === undefined ? null : `ProxyCommand ${proxyCommand}`;
  return ok({
    destination,
    command: ssh.formatCommand(destination),
    hostName,
    port,
    user: settings.get('user') ?? '',
    proxy: proxyJump === undefined ? command : `ProxyJump ${proxyJump}`,
    jumps: jumps.value,
    keyName,
    hasKeyAlias: settings.has('hostkeyalias'),
    knownKeys: listKnownHostsFiles(settings, ssh.home).flatMap((path) => readKnownKeys(path, keyName)),
    loginSettings: JSON.stringify(LOGIN_KEYWORDS.map((keyword) => settings.get(keyword))),
  });
}

async function resolveJumps(
  ssh: AdminSsh,
  chain: readonly string[],
  depth: number,
): Promise<Result<readonly Route[], string>> {
  const text = chain.at(-1);
  if (text === undefined) return ok([]);
  const hop = parseHop(text.replace(/^ssh:\/\//, ''));
  if (hop === null) return err(`cannot parse the jump host ${JSON.stringify(text)}`);
  const last = await resolveRoute(ssh, { ...hop, jumps: chain.slice(0, -1) }, depth + 1);
  return last.ok ? ok([...last.value.jumps, last.value]) : last;
}

/** ssh does not quote the paths that it prints, and older versions do not expand `~`. */
function listKnownHostsFiles(settings: SshSettingsDump, home: string): readonly string[] {
  return ['userknownhostsfile', 'globalknownhostsfile']
    .flatMap((keyword) => settings.get(keyword)?.split(/ (?=[/~])/) ?? [])
    .map((path) => path.replace(/^~(?=\/)/, () => home));
}

/** As in ssh, a file that cannot be read vouches for nothing. */
export function readKnownKeys(path: string, keyName: string): readonly KnownHostsEntry[] {
  try {
    return findKeyEntries(readFileSync(path), keyName);
  } catch {
    return [];
  }
}

export function findKeyEntries(knownHosts: Buffer, keyName: string): readonly KnownHostsEntry[] {
  // The name already includes any other port.
  return findHostEntries(parseKnownHosts(knownHosts), keyName, 22);
}

export function isSameHost(one: Route, other: Route): boolean {
  return one.hostName === other.hostName && one.port === other.port;
}

/** The OpenSSH configuration of a service has its own identity, so only an administrator's own cluster entry counts. */
export function chooseSshConfig(
  login: LoginOptions,
  cluster: ClusterConfig | null,
  serviceOwner: Owner | null,
): string | null {
  return login.sshConfig ?? (serviceOwner === null ? cluster?.ssh.configPath : null) ?? null;
}

/** Returns the administrator's route to each configured member. */
export async function listMemberRoutes(
  ssh: AdminSsh,
  cluster: ClusterConfig,
  login: LoginOptions,
): Promise<Result<readonly { readonly name: string; readonly route: Route }[], string>> {
  const members = [];
  for (const member of cluster.members) {
    const route = await findMemberRoute(ssh, cluster, member, login);
    if (!route.ok) return route;
    members.push({ name: member.name, route: route.value });
  }
  return ok(members);
}

/**
 * Prefers the member's name if it is an alias of the configured host, because the alias has the administrator's settings.
 * Without a proxy of their own, the administrator passes the cluster's jump hosts.
 */
async function findMemberRoute(
  ssh: AdminSsh,
  cluster: ClusterConfig,
  member: Member,
  { user, jumps }: LoginOptions,
): Promise<Result<Route, string>> {
  const configured = requireRoute({ member, ssh: cluster.ssh });
  const byHost = await resolveRoute(ssh, { ...configured.destination, user, jumps });
  if (!byHost.ok) return byHost;
  const hasAlias = member.name !== member.host && parseHost(member.name).ok;
  const byName = hasAlias ? await resolveRoute(ssh, { user, host: member.name, port: null, jumps }) : byHost;
  const route = byName.ok && isSameHost(byName.value, byHost.value) ? byName.value : byHost.value;
  if (route.proxy !== null || configured.jumps.length === 0) return ok(route);
  return resolveRoute(ssh, { ...route.destination, jumps: configured.jumps.map((hop) => formatHop({ ...hop, user })) });
}

export interface MemberHosts {
  /** From an existing clusters.yaml. */
  readonly configured: { readonly host: string; readonly port: number | null } | null;
  /** Names that the administrator may use for the member. */
  readonly names: readonly string[];
  /** The host of its cluster address. */
  readonly address: string | null;
}

/** A name for which no OpenSSH configuration has settings of its own. It is never contacted. */
const UNCONFIGURED_HOST = 'lockstep.invalid';

/**
 * Lists the routes that may lead to a member, best first. A name comes before the cluster address only if the
 * administrator's ssh knows it, because an unknown name could resolve to anything.
 */
export async function listCandidateRoutes(ssh: AdminSsh, seed: Route, hosts: MemberHosts): Promise<readonly Route[]> {
  const resolveHost = async (host: string, port: number | null): Promise<readonly Route[]> => {
    const route = await resolveRoute(ssh, { ...seed.destination, host, port });
    return route.ok ? [route.value] : [];
  };
  const [defaults] = await resolveHost(UNCONFIGURED_HOST, seed.destination.port);
  const hasOwnSettings = (route: Route): boolean =>
    route.hostName !== route.destination.host.toLowerCase() || route.loginSettings !== defaults?.loginSettings;

  /** A host without settings of its own is tried with those of the first member, and then with the defaults. */
  const listRoutes = async (host: string | null, port: number | null = null): Promise<readonly Route[]> => {
    if (host === null || !parseHost(host).ok) return [];
    const own = await resolveHost(host, seed.destination.port);
    if (own.some(hasOwnSettings) || !hasOwnSettings(seed)) return port === null ? own : resolveHost(host, port);
    const alias = seed.hasKeyAlias ? { hostKeyAlias: formatKnownHostsName(host, port ?? seed.port) } : {};
    const inherited = await resolveRoute(ssh, {
      ...seed.destination,
      ...alias,
      hostName: host,
      port: port ?? seed.port,
    });
    return [...(inherited.ok ? [inherited.value] : []), ...(port === null ? own : [])];
  };

  if (hosts.configured !== null) return listRoutes(hosts.configured.host, hosts.configured.port);
  const named = (await Promise.all(hosts.names.map((name) => listRoutes(name)))).flat();
  const isKnown = (route: Route): boolean =>
    route.knownKeys.some(({ marker }) => marker === null) ||
    (route.destination.hostName === undefined && hasOwnSettings(route));
  const routes = [
    ...named.filter(isKnown),
    ...(await listRoutes(hosts.address)),
    ...named.filter((route) => !isKnown(route)),
  ];
  return routes.filter(
    (route, index) => routes.findIndex((other) => isSameHost(route, other) && route.proxy === other.proxy) === index,
  );
}
