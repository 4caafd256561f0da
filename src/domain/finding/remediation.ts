/**
 * A remediation is the suggested next step: an action, and the command that performs it or follows it. The renderer
 * decides how the command is displayed on each platform.
 */
import type { ClusterName } from '../common/ids.ts';
import type {
  CommandName,
  ManualCommandParams,
  NextCommand,
  RemediationStepParams,
} from '../message-params/actions.ts';
import type { AccessProblem } from '../message-params/member-access.ts';

export interface Remediation<Action = string> {
  /** The action to take. As text it has no final period, and may include shell commands to run on a member. */
  readonly act: Action;
  readonly command: NextCommand | null;
  /** The steps that must be done before `act`, because they establish what it needs. */
  readonly first?: readonly RemediationStepParams[];
  /** Set if `command` would be refused because the cluster is read-only. `byHand` has the same effect. */
  readonly readOnly?: { readonly problem: AccessProblem<'read-only'>; readonly byHand: ManualCommandParams | null };
}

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
