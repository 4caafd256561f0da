/** Decides which step groups each member gets, so that a new member allows no more than the existing ones. */
import { STEP_GROUPS, type StepGroup } from '../../domain/plan/step-groups.ts';
import { listAllowedGroups } from '../../domain/policy/member-access.ts';
import { formatCallWords } from '../../lxd/call.ts';
import { PROGRAM_PATH } from '../../lxd/program.ts';
import { POLICY_PATH } from '../../messages/member-access.ts';
import type { InstallSettings } from '../member-setup/script.ts';
import { type AccessOptions, choosePolicy, type InstalledAccess } from '../member-setup/settings.ts';
import { type DiscoveredMember, probeThroughShell } from './discovery.ts';
import type { RootShell } from './root-shell.ts';

export interface MemberPolicy extends Pick<InstallSettings, 'groups' | 'policy'> {
  readonly member: string;
  /** The groups that the member allows now, or null if it is not set up. */
  readonly before: readonly StepGroup[] | null;
  readonly after: readonly StepGroup[];
}

export interface RequestedAccess {
  readonly options: AccessOptions;
  readonly access: InstalledAccess;
  readonly addedGroups: readonly StepGroup[];
}

/** Returns the policy of each member that was reached. */
export async function chooseMemberPolicies(
  members: readonly Pick<DiscoveredMember, 'name' | 'shell'>[],
  { options, access, addedGroups }: RequestedAccess,
): Promise<readonly MemberPolicy[]> {
  const reached = members.flatMap(({ name, shell }) => (shell.ok ? [{ member: name, shell: shell.value }] : []));
  const current = await Promise.all(
    reached.map(async ({ member, shell }) => ({ member, before: await readAllowedGroups(shell) })),
  );
  const requested = choosePolicy(options, access);
  const isKept = (groups: readonly StepGroup[] | null): groups is readonly StepGroup[] =>
    groups !== null &&
    options.groups === null &&
    options.access !== 'read-only' &&
    !(options.access === 'restricted' && groups.length === 0);
  const kept = current.map(({ before }) => before).filter(isKept);
  const common = STEP_GROUPS.filter((group) => kept.every((groups) => groups.includes(group)));
  const defaults = addedGroups.length > 0 ? [] : requested.groups;
  const forOthers = kept.length > 0 ? common : defaults;
  return current.map(({ member, before }) => {
    const base = isKept(before) ? before : forOthers;
    const after = STEP_GROUPS.filter((group) => base.includes(group) || addedGroups.includes(group));
    if (isKept(before) && after.length === before.length)
      return { member, before, after, groups: requested.groups, policy: 'keep' };
    return { member, before, after, groups: after, policy: requested.policy };
  });
}

/** Asks the installed program, which ignores a file that others can change. Returns null if the member is not set up. */
async function readAllowedGroups(shell: RootShell): Promise<readonly StepGroup[] | null> {
  const facts = await probeThroughShell(
    shell,
    (call) => `test -e ${POLICY_PATH} && ${PROGRAM_PATH} ${formatCallWords(call)}`,
  );
  return facts.ok && facts.value.program !== undefined ? listAllowedGroups(facts.value.program) : null;
}
