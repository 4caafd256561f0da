/** Text of the replies to `whoami` and `version`. */
import { listTruncated } from '../../text/grammar.ts';

export const ABOUT_CARD = {
  identity: (name: string, principal: string) => `You are ${name} (${principal})`,
  columns: () => ['cluster', 'your roles'],
  noRoles: (principal: string) =>
    `You have no role on any cluster. Ask an administrator to add ${principal} to roles in clusters.yaml.`,
  groups: (groups: readonly string[]) => `Your groups: ${listTruncated(groups)}`,
  version: (version: string) => `Lockstep ${version}`,
  lxdVersions: () => "The LXD version is shown in each cluster's status.",
} as const;
