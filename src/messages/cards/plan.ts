/** Text of the approval card and its Details view. */
import { formatRolloutCondition } from '../rollout.ts';
import { lxdCommand, richText } from '../../domain/common/rich-text.ts';
import type { PatchParams } from '../../domain/plan/step-kinds.ts';
import { listDeadMembers, requiresBreakGlass, type Plan, removesFailedJoin } from '../../domain/plan/plan.ts';
import { coversLaterInstances } from '../../domain/plan/planned-instances.ts';
import type { DurationForecast } from '../../domain/run/duration-forecast.ts';
import { formatMinutes } from '../../text/time.ts';
import { inflect, listAll, plural } from '../../text/grammar.ts';
import { isOperation } from '../../domain/common/operation-names.ts';
import { formatPlanLabel, formatRunAction } from './values.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

/**
 * Returns the headline of a plan that needs approval. A break-glass plan is flagged here, so that the notification
 * shows it.
 */
export function formatApprovalHeadline(plan: Plan, isPartlyApproved: boolean): string {
  const approval = isPartlyApproved ? 'one more approval' : 'approval';
  return `${requiresBreakGlass(plan) ? 'BREAK-GLASS: ' : ''}${approval} needed to ${formatRunAction({ plan }, 'base')}`;
}

/**
 * Formats the conditions under which the API extension count is written. The text continues the sentence that
 * `PLAN_CARD.change` starts.
 */
export function formatPatchConditions({ strategy }: Plan, patch: PatchParams): string {
  const rows = patch.rowIds.length === 1 && strategy === 'sql-live' ? 'row' : 'rows';
  const rest =
    patch.healingS === undefined
      ? 'Nothing else is changed.'
      : `The only other change sets cluster.healing_threshold from ${patch.healingS} to 0.`;
  const how = strategy === 'sql-live' ? 'in the live database' : 'with patch.global.sql';
  return ` in ${rows} ${patch.rowIds.join(', ')} of the nodes table (column api_extensions), ${how}. The change applies only where the count is ${patch.oldCounts.join(' or ')} and the schema version is ${patch.schema}, and it expires after ${patch.lifetimeS} s. ${rest}`;
}

/** Returns the start of the sentence that asks for approval. The caller appends the approvers. */
export function formatApprovalsNeeded(plan: Plan, approvals: number, isPartlyApproved: boolean): string {
  if (requiresBreakGlass(plan)) return 'Needs a break-glass approval, with a reason, from ';
  return `Needs ${approvals} ${isPartlyApproved ? 'more ' : ''}${approvals === 1 ? 'approval' : 'approvals'} from `;
}

/**
 * Formats the `approve` command with every option that the plan requires. The names of dead members are left as a
 * placeholder, so that they cannot be confirmed by pasting the line.
 */
export function formatApproveCommand(
  run: string,
  plan: Plan,
  { needsBreakGlass = false }: { readonly needsBreakGlass?: boolean } = {},
): string {
  return [
    `approve ${run}`,
    ...listStopConfirmations(plan),
    ...(listDeadMembers(plan).length === 0 ? [] : ['--confirm-dead NAMES']),
    ...(needsBreakGlass || requiresBreakGlass(plan) ? ['--break-glass "reason"'] : []),
  ].join(' ');
}

/** Lists the options with which an approver confirms the instances that the plan stops. */
export function listStopConfirmations(plan: Plan): readonly string[] {
  return plan.instancesStopped === 0 ? [] : [`--confirm-stop ${plan.instancesStopped}`];
}

export function formatStoppedInstances(plan: Plan): string {
  return `${plural(plan.instancesStopped, 'running instance')}${coversLaterInstances(plan) ? ', and any that start later' : ''}`;
}

export function formatNoApprovers(plan: Plan): string {
  return `an approver, but ${requiresBreakGlass(plan) ? 'approvals.breakGlass' : 'roles.approvers'} lists no one who can give it`;
}

export function formatRequester(requestedBy: string, reason: string | null): string {
  return reason === null ? `Requested by ${requestedBy}.` : `Requested by ${requestedBy}: “${reason}”`;
}

export const PLAN_CARD = {
  dryRunDetailsTitle: (cluster: string) => `${cluster}: plan details (dry run)`,
  detailsTitle: (run: string) => `Run ${run}: plan details`,
  strategy: (description: string, isRecommended: boolean) => `: ${description}.${isRecommended ? ' Recommended.' : ''}`,
  strategyLabel: (strategy: string) => (isOperation(strategy) ? 'Run type ' : 'Strategy '),
  footnote: (run: string, plan: Plan) => `Run ${run} · ${formatPlanLabel(plan)}`,
  fullScripts: () => 'Long scripts are not shown in full here. To read them, run ',
  startTime: (at: string, { follows, strategy }: Plan, after: string | undefined) => {
    const conditions = [
      ...(follows === undefined ? [] : [`once upgrade ${follows} has succeeded`]),
      ...(after === undefined ? [] : [`if ${formatRolloutCondition(after, strategy)}`]),
    ];
    return conditions.length === 0 ? at : `${at}, ${conditions.join(', and ')}`;
  },
  windowClosed: (opensAt: string, hasApprovers: boolean) =>
    hasApprovers
      ? `The maintenance window is closed until ${opensAt}, so this needs a break-glass approval from `
      : `No one can approve this: the maintenance window is closed until ${opensAt}, and approvals.breakGlass lists no one. Plan it with --at window. Only a repair that status advises can be exempt (changeWindow.exemptRepairs)`,
  repairWindowClosed: (opensAt: string) =>
    `No one can approve this yet: the maintenance window is closed until ${opensAt}`,
  exemptRepair: (approve: string) =>
    richText`To repair now, set changeWindow.exemptRepairs: true in clusters.yaml, run "lockstep config reload" on Lockstep's host, and have an approver enter ${lxdCommand(approve)}.`,
  repairByHand: (cluster: string) =>
    richText`To repair by hand, reject this plan and follow ${lxdCommand(`explain ${cluster}`)}.`,
  starts: () => 'Starts',
  duration: () => 'Duration',
  expectedDuration: ({ durationMs, basis }: DurationForecast) =>
    `About ${formatMinutes(durationMs)}${basis === null ? ' (estimated)' : `, based on run ${basis}`}.`,
  windowEnd: (at: string, isTooEarly: boolean) =>
    `The window closes at ${at}${isTooEarly ? ', so some hosts may be left for the next one' : ''}.`,
  downtime: () => 'Downtime',
  asPlanned: () => 'The plan, as of the request:',
  instances: () => 'Instances',
  irreversible: () => 'Irreversible',
  rollback: () => 'Rollback',
  locksAndBackups: (notes: string) => `Locks and backups: ${notes}`,
  digest: (digest: string) => `Plan digest ${digest}. An approval covers exactly these commands.`,
  dryRun: () => 'dry run, no approval requested',
  takesOver: (installation: string) => `This plan takes over the cluster from ${installation}. `,
  excludes: (member: string | undefined) => `This plan excludes ${member ?? 'a member'} as dead.`,
  dead: (members: readonly string[], pkg: Packaging) =>
    `This run declares ${listAll(members)} dead, and ${inflect(members.length, 'that host', 'those hosts')} must not run ${pkg.product} again.`,
  typeNames: (plan: Plan) =>
    `To approve, type the ${removesFailedJoin(plan) ? "member's name" : "dead members' names"}: `,
  typeCommand: () => 'To approve by command: ',
  neverRecommended: () => ' Lockstep never recommends this strategy.',
  change: () => 'Database change: the recorded API extension count is set to ',
  ifRebootDue: () => ' (if a reboot is due)',
  stepColumns: () => ['', 'step', 'members', 'time limit'],
  script: (step: string, members: string) => `Script of step ${step} on ${members}:`,
  commands: () => 'Commands:',
  command: (step: string, members: string) => `Step ${step} on ${members}:`,
  sql: (step: string) => `SQL of step ${step}:`,
  codeHash: () => 'Each command runs only if the member scripts have this SHA-256 hash: ',
  alternativeColumns: () => ['alternative', 'status', 'reason'],
  availability: (isPossible: boolean) => (isPossible ? 'available' : 'unavailable'),
  alternative: () => 'Alternative: ',
  notPossible: (strategies: string) => `Unavailable strategies: ${strategies}. To see why, run `,
  approvedBy: (approvers: string) => `Approved by ${approvers}. `,
  notRequester: () => ' (not the requester)',
  expires: (left: string, at: string) => `. Expires in ${left} (${at}).`,
} as const;
