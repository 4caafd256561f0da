/** Decides which files the service needs to reach the members, and what clusters.yaml calls them in its directory. */
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import type { YamlEdit } from '../../config/yaml-edit.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { formatHop, requireRoute } from '../../domain/observation/ssh-route.ts';
import { type OwnSshSetting, SERVICE_SETUP_ERRORS } from '../../messages/cli/service-setup.ts';
import type { Hint } from '../../text/hint.ts';
import { openAdminSsh, SYSTEM_CONFIG } from '../init/admin-ssh.ts';
import { resolveRoute } from '../init/routes.ts';

interface SshFile {
  readonly source: string;
  /** The name in the service's directory. */
  readonly name: string;
  readonly isPrivate: boolean;
}

export interface SshFiles {
  readonly files: readonly SshFile[];
  readonly edits: readonly YamlEdit[];
}

/** The files that OpenSSH and Lockstep look for next to a key. */
const KEY_SUFFIXES = ['.pub', '-cert.pub'];

/** Each cluster gets copies with the names that `init` gives them, so that no two sources can have the same name. */
export function listSshFiles(clusters: readonly ClusterConfig[]): SshFiles {
  const settings = clusters.flatMap(({ name: cluster, ssh }) =>
    [
      { key: 'key', source: ssh.keyPath, name: `${cluster}.key` },
      { key: 'knownHosts', source: ssh.knownHostsPath, name: `${cluster}.known_hosts` },
      { key: 'config', source: ssh.configPath ?? null, name: `${cluster}.ssh_config` },
    ].flatMap(({ key, source, name }) => (source === null ? [] : [{ cluster, key, source, name }])),
  );
  return {
    files: settings.flatMap(({ key, source, name }) => [
      { source, name, isPrivate: key === 'key' },
      ...(key === 'key' ? listKeyCompanions(source, name) : []),
    ]),
    edits: settings.map(({ cluster, key, name }) => ({ path: ['clusters', cluster, 'ssh', key], update: () => name })),
  };
}

function listKeyCompanions(source: string, name: string): readonly SshFile[] {
  return KEY_SUFFIXES.filter((suffix) => existsSync(source + suffix)).map((suffix) => ({
    source: source + suffix,
    name: name + suffix,
    isPrivate: false,
  }));
}

/** Returns why the service could not reach a cluster that the administrator can, or null. */
export async function findSshProblem(clusters: readonly ClusterConfig[]): Promise<Hint | null> {
  for (const cluster of clusters) {
    if (!existsSync(cluster.ssh.knownHostsPath)) return SERVICE_SETUP_ERRORS.noHostKeys(cluster.name);
    const setting = await findOwnSetting(cluster);
    if (setting !== null) return SERVICE_SETUP_ERRORS.ownSsh(cluster.name, setting);
  }
  return null;
}

async function findOwnSetting(cluster: ClusterConfig): Promise<OwnSshSetting | null> {
  const { agent, keyPath, client, configPath } = cluster.ssh;
  if (agent || keyPath === null) return 'key';
  if (client !== 'openssh') return null;
  if (configPath === undefined) return (await usesOwnRoutes(cluster)) ? 'routes' : null;
  const lines = readFileSync(configPath, 'utf8').split('\n');
  const namesHome = (line: string): boolean => ['~/', '%d/', `${homedir()}/`].some((home) => line.includes(home));
  return lines.some((line) => !/^\s*#/.test(line) && namesHome(line)) ? 'routes' : null;
}

/** Whether `~/.ssh/config` changes how a member is reached. */
async function usesOwnRoutes(cluster: ClusterConfig): Promise<boolean> {
  const describeRoutes = async (sshConfig: string | null): Promise<string> => {
    const ssh = openAdminSsh({ sshConfig, isInteractive: false });
    const descriptions = [];
    for (const member of cluster.members) {
      const { destination, jumps } = requireRoute({ member, ssh: cluster.ssh });
      const route = await resolveRoute(ssh, { ...destination, jumps: jumps.map(formatHop) });
      const hops = route.ok ? [...route.value.jumps, route.value] : [];
      descriptions.push(hops.map(({ hostName, port, proxy, keyName }) => [hostName, port, proxy, keyName]));
    }
    ssh.close();
    return JSON.stringify(descriptions);
  };
  return (await describeRoutes(null)) !== (await describeRoutes(SYSTEM_CONFIG));
}
