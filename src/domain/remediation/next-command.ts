/** Builds and formats a suggested Lockstep command. The renderer decides how it is displayed on each platform. */
import type { ClusterName } from '../common/ids.ts';
import type { CommandName, NextCommand } from '../plan/actions.ts';

export function buildNextCommand(
  name: CommandName,
  cluster: ClusterName | null = null,
  options: NextCommand['options'] = {},
): NextCommand {
  return { name, cluster, options };
}

/** Formats the command as typed after `/lxd`, for example `recover prod --dry-run`. */
export function formatNextCommand({ name, cluster, members = [], options }: NextCommand): string {
  const flags = Object.entries(options).flatMap(([key, value]) =>
    value === true ? [`--${key}`] : [`--${key}`, value],
  );
  return [name, ...(cluster === null ? [] : [cluster]), ...members, ...flags].join(' ');
}
