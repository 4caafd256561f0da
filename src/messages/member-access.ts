/** Text about access modes, `lockstep-member` and its policy file, shared by findings, refusals and `doctor`. */
import { assertNever } from '../domain/common/assert-never.ts';
import type { AccessProblem } from '../domain/plan/member-access.ts';
import { DEFAULT_GROUPS, ROOT_GROUPS, STEP_GROUPS, type StepGroup } from '../domain/plan/step-groups.ts';
import { inflect, joinSentences, listAll, listTruncated, quoteOutput } from '../text/grammar.ts';
import { formatAddGroups, UPDATE_PROGRAM_COMMAND } from '../text/member-program.ts';

export const POLICY_PATH = '/etc/lockstep/member.conf';

/** Returns the command that installs `lockstep-member` and Lockstep's key. `destination` holds the arguments of `ssh`. */
export function formatSetupCommand(cluster: string, destination: string = 'ADMIN@HOST'): string {
  return `lockstep member-setup ${cluster} | ssh ${destination} sudo sh`;
}

export function formatAccessProblem(problem: AccessProblem): string {
  switch (problem.of) {
    case 'read-only':
      return `${problem.cluster} has ssh.access: read-only.`;
    case 'program-outdated':
      return `lockstep-member on ${listAll(problem.members)} is outdated and refuses every step.`;
    case 'disk-unwritable':
      return `The run needs a lock file on ${listAll(problem.members)}, but the file system there is ${problem.isReadOnly ? 'read-only' : 'full'}.`;
    case 'program-unreported':
      return `${listAll(problem.members)} did not report the version and the allowed step groups of lockstep-member.`;
    case 'groups-missing': {
      const { members, groups } = problem;
      return `${listAll(members)} ${inflect(members.length, 'does', 'do')} not allow the step ${inflect(groups.length, 'group', 'groups')} ${listAll(groups.map((group) => `"${group}"`))}.`;
    }
    case 'no-group':
      return `${listAll(problem.members)} ${inflect(problem.members.length, 'allows', 'allow')} no step group, but a run needs at least one to lock a member.`;
    default:
      return assertNever(problem);
  }
}

export function formatUnlocked(members: readonly { readonly member: string; readonly error?: string }[]): string {
  const error = members[0]?.error === undefined ? '' : ` (${quoteOutput(members[0].error)})`;
  return `The run goes on without a lock on ${listTruncated(members.map(({ member }) => member))}, where it has no step and cannot write one${error}.`;
}

/** Says how to resolve the problems, in complete sentences. */
export function formatAccessFixes(problems: readonly AccessProblem[]): string {
  return mergeProblems(problems).map(formatAccessFix).join(' ');
}

/** Combines the problems that have the same fix. */
function mergeProblems(problems: readonly AccessProblem[]): readonly AccessProblem[] {
  const byFix = new Map<string, AccessProblem>();
  for (const problem of problems) {
    const key =
      problem.of === 'read-only' || problem.of === 'disk-unwritable' ? problem.of : listMissingGroups(problem).join();
    const earlier = byFix.get(key);
    byFix.set(key, earlier === undefined ? problem : mergePair(earlier, problem));
  }
  return [...byFix.values()];
}

function mergePair(first: AccessProblem, second: AccessProblem): AccessProblem {
  if (first.of === 'read-only' || second.of === 'read-only') return second;
  const members = [...new Set([...first.members, ...second.members])].toSorted();
  return { ...first, members };
}

function listMissingGroups(problem: AccessProblem): readonly StepGroup[] {
  if (problem.of === 'no-group') return [problem.group];
  return 'groups' in problem ? problem.groups : [];
}

function formatAccessFix(problem: AccessProblem): string {
  const groups = listMissingGroups(problem);
  switch (problem.of) {
    case 'read-only':
      return formatAllowFix('changes', groups.length === 0 ? DEFAULT_GROUPS : groups, problem.cluster);
    case 'program-outdated':
    case 'program-unreported':
      return `Update lockstep-member on ${listAll(problem.members)} with "${UPDATE_PROGRAM_COMMAND}" on Lockstep's host.`;
    case 'disk-unwritable':
      return `Free up disk space on ${listAll(problem.members)}, or repair the file system.`;
    case 'groups-missing':
    case 'no-group':
      return formatAllowFix(inflect(groups.length, 'the group', 'the groups'), groups, problem.cluster);
    default:
      return assertNever(problem);
  }
}

function formatAllowFix(what: string, groups: readonly StepGroup[], cluster: string): string {
  const root = groups.filter((group) => ROOT_GROUPS.includes(group));
  return joinSentences(
    `Allow ${what} with "${formatAddGroups(groups, cluster)}" on Lockstep's host.`,
    root.length === 0 ? null : `With ${listAll(root)}, Lockstep's key equals root access on the members.`,
  );
}

/** Returns the command that allows a group that a member has named. Its output is untrusted, so only a known name is used. */
export function formatAddReportedGroup(group: string | null): string {
  return formatAddGroups([STEP_GROUPS.find((known) => known === group) ?? 'GROUPS'], null);
}
