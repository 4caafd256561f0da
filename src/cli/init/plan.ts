/** What `lockstep init` is about to do, and the files on this host that follow from it. */
import { basename, dirname, join } from 'node:path';
import type { EditedYaml, YamlEdit } from '../../config/yaml-edit.ts';
import type { Result } from '../../domain/common/result.ts';
import { findLoginUser, type SshClient } from '../../domain/observation/cluster-config.ts';
import type { Hint } from '../../text/hint.ts';
import type { InstalledAccess } from '../member-setup/settings.ts';
import {
  addCluster,
  addMembers,
  addSchedule,
  addTeam,
  changeAccess,
  changeUser,
  type RoutedMember,
  type ScheduleAnswer,
} from './config-edits.ts';
import { type ConfigFile, editConfig } from './config-file.ts';
import type { DiscoveredMember } from './discovery.ts';
import type { MemberPolicy } from './member-policies.ts';
import { renderSshConfig } from './ssh-config.ts';
import type { Target } from './target.ts';
import type { Team } from './team.ts';

export interface Plan {
  readonly file: ConfigFile;
  readonly target: Target;
  readonly members: readonly DiscoveredMember[];
  readonly policies: readonly MemberPolicy[];
  readonly access: InstalledAccess;
  readonly team: Team;
  readonly schedule: ScheduleAnswer | null;
  readonly knownHostsLines: readonly string[];
  readonly client: SshClient;
  /** The OpenSSH configuration that the administrator named. */
  readonly adminSshConfig: string | null;
  /** The value of `ssh.jump` for a cluster that is added to the service. */
  readonly jump: string | null;
}

interface NewFile {
  readonly path: string;
  readonly text: string;
}

/** Returns the OpenSSH configuration that a new cluster's routes need, or null. */
export function planSshConfig(plan: Plan): NewFile | null {
  const { file, target, adminSshConfig } = plan;
  if (target.configured !== null) return null;
  const routes = listRouted(plan).map(({ route }) => route);
  const text = renderSshConfig(routes, adminSshConfig);
  return text === null ? null : { path: join(dirname(file.path), `${target.name}.ssh_config`), text };
}

/** Returns clusters.yaml as it is once the members in `setUp` have been set up. */
export function planConfig(plan: Plan, setUp: readonly string[]): Result<EditedYaml, Hint> {
  return editConfig(plan.file, [
    ...listClusterEdits(plan, setUp),
    ...addTeam(plan.target, plan.team),
    ...addSchedule(plan.target.name, plan.schedule),
  ]);
}

/** A new cluster's paths are relative, so that its files can be copied together. */
function listClusterEdits(plan: Plan, setUp: readonly string[]): readonly YamlEdit[] {
  const { file, target, members, access, client, jump } = plan;
  const { name, configured, user } = target;
  if (configured === null) {
    const own = planSshConfig(plan);
    const inherited = client === 'openssh' && file.serviceOwner === null ? plan.adminSshConfig : null;
    const paths = {
      key: basename(target.keyPath),
      knownHosts: basename(target.knownHostsPath),
      sshConfig: own === null ? inherited : basename(own.path),
    };
    return [addCluster({ name, members: listRouted(plan), client, jump, access, user, ...paths })];
  }
  const hasOtherUser = configured.members.some((member) => findLoginUser({ member, ssh: configured.ssh }) !== user);
  // The old user works on all members, and the new one would not.
  if (hasOtherUser && setUp.length < members.length) return [];
  const routed = listRouted(plan).filter((member) => setUp.includes(member.name));
  const listed = members.map((member) => member.name);
  return [
    ...changeAccess(configured, access),
    ...(hasOtherUser ? changeUser(configured, user) : []),
    ...addMembers(configured, routed, listed),
  ];
}

/** A service without an OpenSSH configuration of its own knows no aliases, and passes only the hosts in `ssh.jump`. */
function listRouted({ file, target, members }: Plan): readonly RoutedMember[] {
  const keepsProxies = file.serviceOwner === null || target.configured?.ssh.configPath !== undefined;
  return members.flatMap(({ name, route }) =>
    route === null ? [] : [{ name, route: keepsProxies ? route : { ...route, proxy: null } }],
  );
}
