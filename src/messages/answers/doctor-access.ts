/** Text of the `doctor` checks of how Lockstep reaches a cluster: SSH, root, the access mode and the member list. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { DEFAULT_GROUPS, type StepGroup } from '../../domain/plan/step-groups.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import type { ClusterConfig, Member } from '../../domain/observation/cluster-config.ts';
import type { FailedReach } from '../../domain/observation/observation.ts';
import { formatMismatches, formatMissingMembersYaml } from '../../advice/shared/inventory-mismatches.ts';
import { listAll } from '../../text/grammar.ts';
import { formatSetupCommand, POLICY_PATH } from '../member-access.ts';
import { formatAddGroups, PROGRAM_PATH, UPDATE_PROGRAM_COMMAND } from '../../text/member-program.ts';
import { formatSshCommand } from '../../text/ssh-command.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import { toSingleLine } from '../../domain/common/truncate.ts';

/** What a check found, and what to do about it. `next` introduces the command or the YAML, if there is one. */
export interface CheckText {
  readonly detail: string;
  readonly next: string;
  readonly command?: string;
  readonly yaml?: string;
}

export interface CheckedMember {
  readonly cluster: ClusterConfig;
  readonly member: Member;
}

type Advice = Omit<CheckText, 'detail'>;

const SUGGEST_UPDATE: Advice = {
  next: 'To update lockstep-member on all members, run:',
  command: UPDATE_PROGRAM_COMMAND,
};

/** Returns the error exactly as the transport or the member reported it, with advice that depends only on its kind. */
export function describeConnectionFailure(checked: CheckedMember, reach: FailedReach): CheckText {
  return { detail: toSingleLine(reach.text) || reach.kind, ...getConnectionAdvice(checked, reach) };
}

function getConnectionAdvice(checked: CheckedMember, reach: FailedReach): Advice {
  const { cluster, member } = checked;
  const command = formatSshCommand({ member, ssh: cluster.ssh });
  switch (reach.kind) {
    // The error may concern a jump host or a local file, and only its text says which. It already includes the fix.
    case 'unreachable':
    case 'host-key-refused':
    case 'auth-failed':
      return { next: 'To test the connection with the same settings, run:', command };
    case 'timed-out':
    case 'lost':
      return {
        next: `Check ${member.name} for high load, a hung disk or a network problem. To test the connection, run:`,
        command,
      };
    case 'slow':
      return { next: `Check ${member.name} for high load or a hung disk, or raise ssh.timeout in clusters.yaml.` };
    case 'garbled':
      return {
        next: `${member.name} returned this instead of the probe result. Check the user's shell startup files and any forced command. To test the login, run:`,
        command,
      };
    case 'sudo-refused':
      return cluster.ssh.access === 'shell'
        ? {
            next: `Allow passwordless sudo for the SSH user on ${member.name} (see deploy/sudoers). To test it, run:`,
            command: `${command} sudo -n /bin/sh -c id`,
          }
        : suggestSetup(checked, 'To install the sudoers rule');
    case 'program-missing':
      return suggestSetup(checked, `To install ${PROGRAM_PATH}`);
    case 'program-refused':
      return cluster.ssh.access === 'shell'
        ? {
            next: `Lockstep's key can only run lockstep-member on ${member.name}, but ${cluster.name} has ssh.access: shell. Set ssh.access to read-only or restricted in clusters.yaml.`,
          }
        : SUGGEST_UPDATE;
    case 'busy':
      return { next: `Lockstep is running a step on ${member.name}. Run doctor again when it has finished.` };
    default:
      return assertNever(reach);
  }
}

function suggestSetup({ cluster, member }: CheckedMember, purpose: string): Advice {
  const port = member.port === 22 ? '' : `-p ${member.port} `;
  return {
    next: `${purpose}, run this with your own login in place of ADMIN:`,
    command: formatSetupCommand(cluster.name, `${port}ADMIN@${member.host}`),
  };
}

export function describeNotRoot(checked: CheckedMember, uid: number): CheckText {
  const { access, sudo } = checked.cluster.ssh;
  const detail = `The probe ran as user ID ${uid}, not as root, so it cannot diagnose an outage.`;
  if (access !== 'shell') return { detail, ...suggestSetup(checked, 'To run lockstep-member through sudo') };
  return {
    detail,
    next: sudo
      ? `Change the sudoers rule on ${checked.member.name} so that it runs commands as root (see deploy/sudoers).`
      : `Set sudo: true in the ssh section of ${checked.cluster.name} in clusters.yaml, and allow passwordless sudo (see deploy/sudoers).`,
  };
}

export function describeUnknownUser(): CheckText {
  return { detail: 'The probe did not report which user it ran as.', next: 'Run doctor again.' };
}

export function describeOutdatedProgram(): CheckText {
  return { detail: 'lockstep-member is outdated. It answers the probe, but refuses every step.', ...SUGGEST_UPDATE };
}

export function describeUnreportedProgram(): CheckText {
  return {
    detail: 'lockstep-member did not report its version and its allowed step groups, so no run can start.',
    ...SUGGEST_UPDATE,
  };
}

export function describeUnforcedKey(checked: CheckedMember): CheckText {
  return {
    detail: `ssh.access is ${checked.cluster.ssh.access}, but Lockstep's key has no forced command on ${checked.member.name}, so it can run other programs too.`,
    ...suggestSetup(checked, 'Remove any other entry for the key from authorized_keys. To restrict the key'),
  };
}

/** Summarizes a member's access, such as `restricted, allows service and database`. */
export function formatAccess({ ssh }: ClusterConfig, groups: readonly StepGroup[]): string {
  if (ssh.access === 'shell') return 'shell, allows any command';
  return groups.length === 0 ? ssh.access : `${ssh.access}, allows ${listAll(groups)}`;
}

export function describeUnexpectedGroups({ cluster, member }: CheckedMember, groups: readonly StepGroup[]): CheckText {
  return {
    detail: `${cluster.name} is configured as read-only, but ${member.name} allows ${listAll(groups)}, so Lockstep's key can make changes there.`,
    next: 'Set ssh.access: restricted, or make the key read-only:',
    command: `lockstep init --name ${cluster.name} --allow watch`,
  };
}

export function describeNoGroups({ cluster, member }: CheckedMember): CheckText {
  return {
    detail: `${cluster.name} is configured as restricted, but ${member.name} allows no step group, so no run can start.`,
    next: `Allow step groups on ${member.name}, or set ssh.access: read-only. ${POLICY_PATH} is ignored if a user other than root can change it.`,
    command: formatAddGroups(DEFAULT_GROUPS, cluster.name),
  };
}

export function describeMemberMismatch(finding: FindingData<'inventory-mismatch'>, pkg: Packaging): CheckText {
  const detail = formatMismatches(finding.says);
  const yaml = formatMissingMembersYaml(finding);
  const correct = `Correct the members in clusters.yaml, using the names that ${pkg.client} cluster list shows.`;
  if (yaml === null) return { detail, next: correct };
  const add = 'Add these lines under members: in clusters.yaml, and change host if SSH uses another address:';
  return { detail, next: finding.members.length === 0 ? add : `${correct} ${add}`, yaml };
}

export function describeStandaloneMembers(members: readonly string[], pkg: Packaging): CheckText {
  return {
    detail: `${pkg.product} on ${listAll(members)} is not part of a cluster.`,
    next: 'Check that clusters.yaml points to the right hosts.',
  };
}

export function describeUnreadMemberList(): CheckText {
  return {
    detail: "The cluster's member list could not be read, so it was not compared with clusters.yaml.",
    next: 'Fix any other failed check, then run doctor again.',
  };
}
