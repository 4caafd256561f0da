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
  /** The groups of a member that keeps its policy, or null if it gets `groups`. */
  readonly kept: readonly StepGroup[] | null;
}

/** Returns the policy of each member that was reached. */
export async function chooseMemberPolicies(
  members: readonly Pick<DiscoveredMember, 'name' | 'shell'>[],
  options: AccessOptions,
  access: InstalledAccess,
): Promise<readonly MemberPolicy[]> {
  const requested = choosePolicy(options, access);
  const reached = members.flatMap(({ name, shell }) => (shell.ok ? [{ member: name, shell: shell.value }] : []));
  if (options.groups !== null || options.access === 'read-only') {
    return reached.map(({ member }) => ({ member, kept: null, ...requested }));
  }
  const current = await Promise.all(
    reached.map(async ({ member, shell }) => {
      const allowed = await readAllowedGroups(shell);
      const leavesReadOnly = options.access === 'restricted' && allowed?.length === 0;
      return { member, kept: leavesReadOnly ? null : allowed };
    }),
  );
  const existing = current.map(({ kept }) => kept).filter((kept) => kept !== null);
  const common = STEP_GROUPS.filter((group) => existing.every((kept) => kept.includes(group)));
  const forNewMember = existing.length === 0 ? requested : { ...requested, groups: common };
  return current.map(({ member, kept }) =>
    kept === null ? { member, kept, ...forNewMember } : { member, kept, groups: requested.groups, policy: 'keep' },
  );
}

/** Asks the installed program, which ignores a file that others can change. Returns null if the member is not set up. */
async function readAllowedGroups(shell: RootShell): Promise<readonly StepGroup[] | null> {
  const facts = await probeThroughShell(
    shell,
    (call) => `test -e ${POLICY_PATH} && ${PROGRAM_PATH} ${formatCallWords(call)}`,
  );
  return facts.ok && facts.value.program !== undefined ? listAllowedGroups(facts.value.program) : null;
}
