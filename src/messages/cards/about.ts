/** Text of the replies to `whoami` and `version`. */
import { listTruncated } from '../../text/grammar.ts';

const ROLE_DESCRIPTIONS: Readonly<Record<string, string>> = {
  operator: 'An operator can request, resume and abort runs, manage incidents and change monitoring.',
  approver: 'An approver can approve, reject and abort runs, and acknowledge incidents.',
  'break-glass': 'A break-glass approver can approve alone, with a written reason.',
};

export const ABOUT_CARD = {
  identity: (name: string, principal: string) => `You are ${name} (${principal})`,
  columns: () => ['cluster', 'your roles'],
  describeRoles: (roles: readonly string[]) => [...new Set(roles)].flatMap((role) => ROLE_DESCRIPTIONS[role] ?? []),
  noRoles: (principal: string) =>
    `You have no role on any cluster. Ask an administrator to add ${principal} to roles in clusters.yaml.`,
  groups: (groups: readonly string[]) => `Your groups: ${listTruncated(groups)}`,
  version: (version: string) => `Lockstep ${version}`,
  lxdVersions: () => "The LXD version is shown in each cluster's status.",
} as const;
