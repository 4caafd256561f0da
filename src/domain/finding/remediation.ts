/**
 * A remediation is the suggested next step: an action, and the command that performs it or follows it. The renderer
 * decides how the command is displayed on each platform.
 */
import type { ClusterName, MemberName } from '../common/ids.ts';
import type { CommandName, NextCommand, RemediationStepParams } from '../message-params/actions.ts';
import type { AccessProblem } from '../message-params/member-access.ts';

export interface Remediation<Action = string> {
  /** The action to take. As text it has no final period, and may include shell commands to run on a member. */
  readonly act: Action;
  readonly command: NextCommand | null;
  /** The steps that must be done before `act`, because they establish what it needs. */
  readonly first?: readonly RemediationStepParams[];
  /** Set if `command` would be refused because the cluster is read-only. `byHand` has the same effect. */
  readonly readOnly?: { readonly problem: AccessProblem<'read-only'>; readonly byHand: RemediationStepParams | null };
  readonly operation?: NamedOperation;
}

/**
 * An operation of disaster recovery that the planner would accept for `members`.
 *
 * - `repair`: it replaces the manual procedure in `act`.
 * - `last-resort`: it gives the members up, and applies only if `act` does not bring them back.
 * - `next`: it follows `act`, because a run has already declared the members dead.
 */
export interface NamedOperation {
  readonly kind: 'repair' | 'last-resort' | 'next';
  readonly command: NextCommand;
  readonly members: readonly MemberName[];
}

/** Returns the command with which the remediation's text ends. */
export function findLastCommand({ operation, command }: Remediation<unknown>): NextCommand | null {
  return operation?.command ?? command;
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
