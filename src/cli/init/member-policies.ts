/** Decides which step groups the key gets on each member, so that a new member allows no more than the existing ones. */
import { STEP_GROUPS, type StepGroup } from '../../domain/plan/step-groups.ts';
import { listAllowedGroups } from '../../domain/policy/member-access.ts';
import { formatCallWords } from '../../lxd/call.ts';
import { PROGRAM_PATH } from '../../lxd/program.ts';
import { derivePublicKeys } from '../member-setup/public-keys.ts';
import type { InstallSettings } from '../member-setup/script.ts';
import { type AccessOptions, choosePolicy, type InstalledAccess } from '../member-setup/settings.ts';
import { type DiscoveredMember, probeThroughShell } from './discovery.ts';
import type { RootShell } from './root-shell.ts';
import type { Target } from './target.ts';

export interface MemberPolicy extends Pick<InstallSettings, 'groups' | 'policy'> {
  readonly member: string;
  /** The groups that the key has now, or null if the member does not authorize it. */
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
  target: Pick<Target, 'user' | 'keyPath'>,
  { options, access, addedGroups }: RequestedAccess,
): Promise<readonly MemberPolicy[]> {
  const reached = members.flatMap(({ name, shell }) => (shell.ok ? [{ member: name, shell: shell.value }] : []));
  const current = await Promise.all(
    reached.map(async ({ member, shell }) => ({ member, before: await readAllowedGroups(shell, target) })),
  );
  const requested = choosePolicy(options, access);
  const isKept = (groups: readonly StepGroup[] | null): groups is readonly StepGroup[] =>
    groups !== null &&
    options.groups === null &&
    access !== 'read-only' &&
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
    return { member, before, after, groups: after, policy: 'replace' };
  });
}

/** Asks the installed program, with the limit in the key's forced command. Returns null if the key is not authorized. */
async function readAllowedGroups(
  shell: RootShell,
  { user, keyPath }: Pick<Target, 'user' | 'keyPath'>,
): Promise<readonly StepGroup[] | null> {
  const keys = derivePublicKeys(keyPath);
  if (!keys.ok) return null;
  const findLine = `line=$(grep -F -m 1 ' ${keys.value[0]} ' ~${user}/.ssh/authorized_keys)`;
  const limit = `$(echo "$line" | grep -o -e '--allow=[a-z,]*')`;
  const facts = await probeThroughShell(
    shell,
    (call) => `${findLine} && ${PROGRAM_PATH} ${limit} ${formatCallWords(call)}`,
  );
  return facts.ok && facts.value.program !== undefined ? listAllowedGroups(facts.value.program) : null;
}
