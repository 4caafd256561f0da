/** The `doctor` checks of Lockstep's access to a member: SSH, root, `lockstep-member` and the member's policy. */
import type {
  FailedReach,
  MemberFacts,
  MemberObservation,
  ProgramFacts,
} from '../../domain/observation/observation.ts';
import { listAllowedGroups } from '../../domain/policy/member-access.ts';
import {
  type CheckedMember,
  describeConnectionFailure,
  describeNoGroups,
  describeNotRoot,
  describeOutdatedProgram,
  describeUnexpectedGroups,
  describeUnforcedKey,
  describeUnknownUser,
  describeUnreportedProgram,
  formatAccess,
} from '../../messages/answers/doctor-access.ts';
import type { DoctorCheck } from '../context/deps.ts';

/** A check's result, without the member that it applies to. */
type Result = Omit<DoctorCheck, 'target'>;

const LOGIN_CHECKS = ['reachable', 'host-key', 'login'];

/**
 * The check that each failure belongs to, and whether it proves that the SSH login succeeded. A host key or login error
 * proves nothing about the member, because it may come from a jump host or a local file.
 */
const FAILURES: Readonly<Record<FailedReach['kind'], { readonly id: string; readonly isLoggedIn: boolean }>> = {
  unreachable: { id: 'reachable', isLoggedIn: false },
  'host-key-refused': { id: 'host-key', isLoggedIn: false },
  'auth-failed': { id: 'login', isLoggedIn: false },
  busy: { id: 'answer', isLoggedIn: false },
  'sudo-refused': { id: 'sudo', isLoggedIn: true },
  'program-missing': { id: 'program', isLoggedIn: true },
  'program-refused': { id: 'access', isLoggedIn: true },
  'timed-out': { id: 'answer', isLoggedIn: true },
  slow: { id: 'answer', isLoggedIn: true },
  lost: { id: 'answer', isLoggedIn: true },
  garbled: { id: 'answer', isLoggedIn: true },
};

export function checkAccess(checked: CheckedMember, { reach, facts }: MemberObservation): readonly Result[] {
  const login = LOGIN_CHECKS.map(pass);
  if (reach.kind === 'answered') return [...login, checkRoot(checked, facts), ...checkMode(checked, facts)];
  const { id, isLoggedIn } = FAILURES[reach.kind];
  return [...(isLoggedIn ? login : []), { id, state: 'fail', ...describeConnectionFailure(checked, reach) }];
}

function pass(id: string): Result {
  return { id, state: 'ok', next: null };
}

function checkRoot(checked: CheckedMember, facts: MemberFacts | null): Result {
  // Only root can read the database directory, in which the probe looks for leftovers.
  const uid = facts?.program?.uid ?? ((facts?.leftovers ?? null) === null ? null : 0);
  if (uid === null) return { id: 'sudo', state: 'warn', ...describeUnknownUser() };
  return uid === 0 ? pass('sudo') : { id: 'sudo', state: 'fail', ...describeNotRoot(checked, uid) };
}

function checkMode(checked: CheckedMember, facts: MemberFacts | null): readonly Result[] {
  const program = facts?.program;
  if (checked.cluster.ssh.access === 'shell') return [{ ...pass('access'), detail: formatAccess(checked.cluster, []) }];
  if (program === undefined || program.groups === null) {
    return [{ id: 'program', state: 'fail', ...describeUnreportedProgram() }];
  }
  return [
    program.isCurrent ? pass('program') : { id: 'program', state: 'warn', ...describeOutdatedProgram() },
    program.isForced
      ? pass('forced-command')
      : { id: 'forced-command', state: 'fail', ...describeUnforcedKey(checked) },
    checkPolicy(checked, program),
  ];
}

/** Warns if the member's policy and the cluster's access mode disagree about whether changes are allowed. */
function checkPolicy(checked: CheckedMember, program: ProgramFacts): Result {
  const { access } = checked.cluster.ssh;
  const groups = listAllowedGroups(program);
  if (access === 'read-only' && groups.length > 0) {
    return { id: 'access', state: 'warn', ...describeUnexpectedGroups(checked, groups) };
  }
  if (access === 'restricted' && groups.length === 0)
    return { id: 'access', state: 'warn', ...describeNoGroups(checked) };
  return { ...pass('access'), detail: formatAccess(checked.cluster, groups) };
}
