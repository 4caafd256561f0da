/**
 * Predicts whether the members would accept a change, so that it is refused before approval and not halfway through a
 * run. The members enforce their own policy regardless. Whatever a member has not reported counts as not allowed.
 */
import { memberNames, type MemberName } from '../common/ids.ts';
import { STEP_TABLE } from '../plan/step-table.ts';
import { STEP_GROUPS, type StepGroup } from '../plan/step-groups.ts';
import { listCalledMembers, type PlanStep } from '../plan/step.ts';
import type { AccessProblem } from '../plan/member-access.ts';
import type { ClusterConfig } from '../observation/cluster-config.ts';
import type { ClusterObservation, MemberFacts, MemberObservation, ProgramFacts } from '../observation/observation.ts';
import { groupBy } from '../common/group-by.ts';
import { findClusterPackaging, getPackaging, type HasPackaging, storePackaging } from '../observation/packaging.ts';

export type ClusterAccess = Pick<ClusterConfig, 'name' | 'ssh'>;

export type MemberStep = Pick<PlanStep, 'member' | 'call'>;

function isCalled(member: MemberName, steps: readonly MemberStep[]): boolean {
  return steps.some((step) => listCalledMembers(step).includes(member));
}

export function isReadOnly({ ssh }: Pick<ClusterConfig, 'ssh'>): boolean {
  return ssh.access === 'read-only';
}

/** Returns the step groups that a member allows, without any that this version of Lockstep does not know. */
export function listAllowedGroups({ groups }: ProgramFacts): readonly StepGroup[] {
  return STEP_GROUPS.filter((group) => groups?.includes(group) === true);
}

/** Whether a member with `lockstep-member` is known to accept the steps of this group. */
export function acceptsGroup({ facts }: MemberObservation, group: StepGroup): boolean {
  const needed = toMemberGroup(group, facts ?? {});
  return facts?.program?.isCurrent === true && listAllowedGroups(facts.program).some((one) => one === needed);
}

/** Whether a member is known not to allow the group. With shell access, it has no policy and refuses none. */
export function refusesGroup({ program }: Pick<MemberFacts, 'program'>, group: StepGroup): boolean {
  return program?.groups?.includes(group) === false;
}

/** Whether the disk is known to have no room for a lock file. */
export function isUnwritable({ facts }: Pick<MemberObservation, 'facts'>): boolean {
  return facts?.isDiskReadOnly === true || facts?.disk?.freeBytes === 0 || facts?.disk?.freeInodes === 0;
}

/**
 * Whether a run may go without a lock on members that cannot write one. It must lock every member that it has a step on,
 * and at least half of all, so that another installation that reaches a majority finds its lock.
 */
export function mayLeaveUnlocked(
  unwritable: readonly MemberName[],
  memberCount: number,
  steps: readonly MemberStep[],
): boolean {
  return 2 * unwritable.length <= memberCount && !unwritable.some((member) => isCalled(member, steps));
}

function toMemberGroup(group: StepGroup | 'any', owner: HasPackaging): StepGroup | 'any' {
  return group === 'snap' && !getPackaging(owner).hasSnapd ? 'packages' : group;
}

export function buildReadOnlyProblem(
  { name }: ClusterAccess,
  steps: readonly MemberStep[],
  owner: HasPackaging,
): AccessProblem<'read-only'> {
  return { of: 'read-only', cluster: name, groups: listNeededGroups(steps, owner) };
}

/**
 * Returns what keeps a run with these steps from being executed. If `steps` is null, they are not known, and only the
 * problems that block every run are returned. Members that did not respond are left to the caller.
 */
export function findAccessProblems(
  cluster: ClusterAccess,
  observation: ClusterObservation,
  steps: readonly MemberStep[] | null,
): readonly AccessProblem[] {
  const disks = steps === null ? [] : findDiskProblems(cluster, observation, steps);
  if (cluster.ssh.access === 'shell') return disks;
  const owner = storePackaging(findClusterPackaging(observation));
  if (isReadOnly(cluster)) return [buildReadOnlyProblem(cluster, steps ?? [], owner)];
  const reached = observation.members.flatMap(({ member, facts }) =>
    facts === null ? [] : [{ member, program: facts.program }],
  );
  const reported = reached.flatMap(({ member, program }) =>
    program === undefined || program.groups === null ? [] : [{ member, program }],
  );
  const unreported = memberNames(reached).filter((member) => !memberNames(reported).includes(member));
  return [
    ...(unreported.length === 0
      ? []
      : [{ of: 'program-unreported', cluster: cluster.name, members: unreported } as const]),
    ...findProgramProblems(cluster, reported, steps),
    ...(steps === null ? [] : findGroupProblems(cluster, reported, steps, owner)),
    ...disks,
  ];
}

/** Any program can lock its member, so only those with a step count. */
function findProgramProblems(
  { name: cluster }: ClusterAccess,
  members: readonly { readonly member: MemberName; readonly program: ProgramFacts }[],
  steps: readonly MemberStep[] | null,
): readonly AccessProblem[] {
  const outdated = memberNames(members.filter(({ program }) => !program.isCurrent));
  const needed =
    steps === null && outdated.length === members.length
      ? outdated
      : outdated.filter((name) => isCalled(name, steps ?? []));
  return needed.length === 0 ? [] : [{ of: 'program-outdated', cluster, members: needed }];
}

function findDiskProblems(
  { name: cluster }: ClusterAccess,
  { members }: ClusterObservation,
  steps: readonly MemberStep[],
): readonly AccessProblem[] {
  const unwritable = members.filter(isUnwritable);
  const involved = unwritable.filter(({ member }) => isCalled(member, steps));
  if (mayLeaveUnlocked(memberNames(unwritable), members.length, steps)) return [];
  const isReadOnlyDisk = ({ facts }: MemberObservation): boolean => facts?.isDiskReadOnly === true;
  return groupBy(involved.length > 0 ? involved : unwritable, (member) => String(isReadOnlyDisk(member))).map(
    (same) => ({
      of: 'disk-unwritable',
      cluster,
      members: memberNames(same),
      isReadOnly: same.some(isReadOnlyDisk),
    }),
  );
}

function findGroupProblems(
  { name: cluster }: ClusterAccess,
  members: readonly { readonly member: MemberName; readonly program: ProgramFacts }[],
  steps: readonly MemberStep[],
  owner: HasPackaging,
): readonly AccessProblem[] {
  const policies = members.map(({ member, program }) => {
    const allowed = listAllowedGroups(program);
    const own = steps.filter((step) => listCalledMembers(step).includes(member));
    const needed = listNeededGroups(own, owner);
    return { member, allowed, missing: needed.filter((group) => !allowed.includes(group)) };
  });
  const lacking = groupBy(
    policies.filter(({ missing }) => missing.length > 0),
    ({ missing }) => missing.join(),
  );
  const unlockable = memberNames(policies.filter(({ allowed, missing }) => allowed.length + missing.length === 0));
  // Suggest a group that the run needs elsewhere, so that all members can get the same policy.
  const [group = STEP_GROUPS[0]] = listNeededGroups(steps, owner);
  return [
    ...lacking.map(
      (same): AccessProblem => ({
        of: 'groups-missing',
        cluster,
        members: memberNames(same),
        groups: same[0]?.missing ?? [],
      }),
    ),
    ...(unlockable.length === 0 ? [] : [{ of: 'no-group', cluster, members: unlockable, group } as const]),
  ];
}

function listNeededGroups(steps: readonly MemberStep[], owner: HasPackaging): readonly StepGroup[] {
  const needed = steps.map(({ call }) => toMemberGroup(STEP_TABLE[call.kind].group, owner));
  return STEP_GROUPS.filter((group) => needed.includes(group));
}
