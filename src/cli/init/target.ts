/** Decides which cluster `lockstep init` works on, and where its files are: a new one, or one that is already configured. */
import { dirname, join } from 'node:path';
import { formatKnownHostsName } from '../../adapters/ssh/known-hosts.ts';
import { listPeopleNames } from '../../config/people.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { TARGET_ERRORS } from '../../messages/cli/init.ts';
import { MEMBER_SETUP_ERRORS } from '../../messages/cli/member-setup.ts';
import type { Hint } from '../../text/hint.ts';
import { chooseAccess, chooseUser, type InstalledAccess } from '../member-setup/settings.ts';
import { selectCluster } from '../shared/setup.ts';
import type { AdminSsh } from './admin-ssh.ts';
import type { ConfigFile } from './config-file.ts';
import type { DiscoveredMember } from './discovery.ts';
import type { InitOptions } from './options.ts';
import { findKeyEntries, isSameHost, readKnownKeys, resolveRoute, type Route } from './routes.ts';

export interface Target {
  readonly name: string;
  /** Null for a cluster that the file does not have yet. */
  readonly configured: ClusterConfig | null;
  readonly keyPath: string;
  readonly knownHostsPath: string;
  readonly user: string;
  /** The mode that applies unless the administrator chooses another at the prompt. */
  readonly access: InstalledAccess;
  /** The names under `people`. */
  readonly knownPeople: readonly string[];
}

const DEFAULT_NAME = 'lxd';

/** Chooses the cluster if no member was named. */
export function chooseConfiguredCluster({ existing }: ConfigFile, name: string | null): Result<ClusterConfig, Hint> {
  if (existing === null) return err(TARGET_ERRORS.memberRequired());
  if (name !== null) return selectCluster(existing.clusters, name, (other) => `lockstep init --name ${other}`);
  const [only, second] = existing.clusters;
  if (only !== undefined && second === undefined) return ok(only);
  return err(TARGET_ERRORS.clusterRequired(existing.clusters.map((cluster) => cluster.name)));
}

/** Returns null if the member belongs to a new cluster. A name is not enough to tell: one cluster's key must not be installed on another. */
export async function findClusterOfSeed(
  ssh: AdminSsh,
  { path, existing }: ConfigFile,
  seed: Route,
  name: string | null,
): Promise<Result<ClusterConfig | null, Hint>> {
  if (existing === null) return ok(null);
  const candidates = existing.clusters.filter((cluster) => name === null || cluster.name === name);
  for (const cluster of candidates) {
    for (const { host, port, inheritsPort } of cluster.members) {
      const route = await resolveRoute(ssh, { user: null, host, port: inheritsPort === true ? null : port, jumps: [] });
      if (route.ok && isSameHost(route.value, seed)) return ok(cluster);
    }
  }
  return candidates.length === 0 ? ok(null) : err(TARGET_ERRORS.unknownHost(path, seed.destination.host, name));
}

export function buildTarget(
  file: ConfigFile,
  options: InitOptions,
  configured: ClusterConfig | null,
): Result<Target, Hint> {
  const name = configured?.name ?? options.name ?? DEFAULT_NAME;
  const user = chooseUser(options.access, configured);
  if (!user.ok) return user;
  const access = chooseAccess(options.access, configured);
  if (!access.ok) return access;
  const base = join(dirname(file.path), name);
  const { keyPath, knownHostsPath } = configured?.ssh ?? {
    keyPath: `${base}.key`,
    knownHostsPath: `${base}.known_hosts`,
  };
  if (keyPath === null) return err(MEMBER_SETUP_ERRORS.noKeyConfigured());
  const knownPeople = file.existing === null ? [] : listPeopleNames(file.existing.text);
  return ok({ name, configured, keyPath, knownHostsPath, user: user.value, access: access.value, knownPeople });
}

/** Finds the cluster that has these members already, even at other addresses: one has the same name and host key. */
export function findDuplicate(
  clusters: readonly ClusterConfig[],
  discovered: readonly DiscoveredMember[],
  knownHostsLines: readonly string[],
): ClusterConfig | null {
  const trusted = Buffer.from(knownHostsLines.join('\n'));
  const isConfiguredIn = ({ members, ssh }: ClusterConfig, { name, route }: DiscoveredMember): boolean => {
    const member = members.find((each) => each.name === name);
    if (member === undefined || route === null) return false;
    const pinned = readKnownKeys(ssh.knownHostsPath, formatKnownHostsName(member.host, member.port));
    const keys = findKeyEntries(trusted, route.keyName).filter(({ marker }) => marker === null);
    return keys.some(({ key }) => pinned.some((entry) => entry.key.equals(key)));
  };
  return clusters.find((cluster) => discovered.some((member) => isConfiguredIn(cluster, member))) ?? null;
}
