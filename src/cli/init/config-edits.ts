/** Lists what `lockstep init` writes to clusters.yaml: a new cluster's entry, or the changes to an existing one. Pure. */
import type { YamlEdit } from '../../config/yaml-edit.ts';
import { isRecord } from '../../domain/common/json.ts';
import type { ClusterConfig, Member, SshClient } from '../../domain/observation/cluster-config.ts';
import { formatHop, requireRoute } from '../../domain/observation/ssh-route.ts';
import type { InstalledAccess } from '../member-setup/settings.ts';
import { getConfiguredHost, type MemberRoute } from './ssh-config.ts';
import { onlyAddsAccounts, type Team, type TeamTarget } from './team.ts';

export interface RoutedMember {
  readonly name: string;
  readonly route: MemberRoute;
}

export interface NewCluster {
  readonly name: string;
  readonly members: readonly RoutedMember[];
  readonly client: SshClient;
  readonly jump: string | null;
  readonly access: InstalledAccess;
  readonly user: string;
  /** The paths as they are written into the file. */
  readonly key: string;
  readonly knownHosts: string;
  readonly sshConfig: string | null;
}

export function addCluster(cluster: NewCluster): YamlEdit {
  const { name, members, client, jump, access, user, key, knownHosts, sshConfig } = cluster;
  return set(['clusters', name], {
    members: members.map((member) => toMemberEntry(member, client)),
    ssh: {
      access,
      ...(client === 'openssh' && { client }),
      ...(sshConfig !== null && { config: sshConfig }),
      ...(jump !== null && { jump }),
      user,
      key,
      knownHosts,
    },
  });
}

/** `listed` are all members of the cluster. An entry whose name it no longer has, and whose host a new name has, is renamed. */
export function addMembers(
  { name: cluster, members: configured, ssh }: ClusterConfig,
  setUp: readonly RoutedMember[],
  listed: readonly string[],
): readonly YamlEdit[] {
  const path = ['clusters', cluster, 'members'];
  return setUp
    .filter(({ name }) => !configured.some((member) => member.name === name))
    .map(({ name, route }) => {
      const isRenamed = (member: Member): boolean =>
        !listed.includes(member.name) && member.host === getConfiguredHost(route) && member.port === route.port;
      const index = configured.findIndex(isRenamed);
      // Without a port of its own, the member would get the cluster's.
      const hasOtherPorts = configured.some(({ port }) => port !== route.port);
      const entry = {
        ...toMemberEntry({ name, route }, ssh.client),
        ...(hasOtherPorts && { port: BigInt(route.port) }),
      };
      if (index === -1) return addItems(path, [entry]);
      return { path: [...path, index], update: (old) => (isRecord(old) ? { ...old, name } : entry) };
    });
}

export function changeAccess({ name, ssh }: ClusterConfig, access: InstalledAccess): readonly YamlEdit[] {
  return ssh.access === access ? [] : [set(['clusters', name, 'ssh', 'access'], access)];
}

/** A jump host keeps the user that it has had by default. */
export function changeUser({ name, members, ssh }: ClusterConfig, user: string): readonly YamlEdit[] {
  const path = ['clusters', name, 'ssh'];
  const [first] = members;
  const jumps = first === undefined ? [] : requireRoute({ member: first, ssh }).jumps;
  return [
    set([...path, 'user'], user),
    ...(ssh.sudo ? [set([...path, 'sudo'], false)] : []),
    ...(jumps.length > 0 ? [set([...path, 'jump'], jumps.map(formatHop).join(','))] : []),
    ...members.flatMap((member, index) =>
      member.user === undefined ? [] : [set(['clusters', name, 'members', index, 'user'], user)],
    ),
  ];
}

export function addTeam(target: TeamTarget, { channels, members }: Team): readonly YamlEdit[] {
  const cluster = target.name;
  const names = members.filter((member) => !onlyAddsAccounts(member, target)).map(({ name }) => name);
  const roles = names.length === 0 ? [] : ['operators', 'approvers'];
  return [
    ...channels.map(({ platform, id }) => set(['clusters', cluster, 'channels', platform], id)),
    ...roles.map((role) => addItems(['clusters', cluster, 'roles', role], names)),
    ...members
      .filter(({ accounts }) => accounts.length > 0)
      .map(({ name, accounts }) => addItems(['people', name], accounts)),
  ];
}

export interface ScheduleAnswer {
  readonly when: string;
  readonly timezone: string;
}

export function addSchedule(cluster: string, schedule: ScheduleAnswer | null): readonly YamlEdit[] {
  return schedule === null ? [] : [set(['clusters', cluster, 'updateSchedule'], { ...schedule, security: true })];
}

function toMemberEntry({ name, route }: RoutedMember, client: SshClient): object {
  // With OpenSSH, a missing port is taken from its configuration.
  const needsPort = route.port !== 22 || client === 'openssh';
  return { name, host: getConfiguredHost(route), ...(needsPort && { port: BigInt(route.port) }) };
}

function set(path: YamlEdit['path'], value: unknown): YamlEdit {
  return { path, update: () => value };
}

function addItems(path: YamlEdit['path'], items: readonly unknown[]): YamlEdit {
  return {
    path,
    update(current) {
      const existing: readonly unknown[] = Array.isArray(current) ? current : [];
      return [...existing, ...new Set(items.filter((item) => !existing.includes(item)))];
    },
  };
}
