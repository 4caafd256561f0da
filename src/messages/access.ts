/** Messages and next steps for denied actions, and messages for approvals that are no longer valid. */
import { toDisplayName } from '../domain/common/person.ts';
import { assertNever } from '../domain/common/assert-never.ts';
import { type RichText, lxdCommand, richText } from '../domain/common/rich-text.ts';
import type {
  AccessDenialParams,
  ApprovalCountParams,
  InvalidApprovalParams,
} from '../domain/timeline/access-params.ts';
import type { ChangeWindow } from '../domain/observation/cluster-config.ts';
import type { RefusalReason } from '../domain/remediation/refusal.ts';
import type { AccessReason } from '../domain/policy/policy.ts';
import { joinSentences } from '../text/grammar.ts';
import { formatSharedAccountApproval, formatUnlinkedApproval } from './people.ts';

export function toAccessRefusalReason({ code, says, named }: AccessReason): RefusalReason {
  return { code, text: formatAccessDenied(says), ...(named === undefined ? {} : { named }) };
}

export function formatAccessDenied(params: AccessDenialParams): string {
  switch (params.of) {
    case 'no-role':
      return joinSentences(
        params.role === 'viewer'
          ? `You do not have permission to view cluster ${params.cluster}.`
          : `You are not an ${params.role.replaceAll('-', ' ')} of cluster ${params.cluster}.`,
        params.nobody ? 'The configuration does not assign this role to anyone.' : null,
      );
    case 'not-for-glass':
      return `You are not a break-glass approver of cluster ${params.cluster}.`;
    case 'own':
      return joinSentences(
        `You requested this run, so another approver must ${params.what === 'word' ? 'confirm this manual override' : 'approve it'}.`,
        params.nobody ? 'No other approver is configured.' : null,
      );
    case 'unlinked':
      return formatUnlinkedApproval(params);
    case 'shared-account':
      return formatSharedAccountApproval(params.account);
    case 'console':
      return `Cluster ${params.cluster} does not accept approvals from the shell or the console.`;
    case 'takes-glass':
      return `Approving ${params.what === 'take-over' ? 'a takeover' : params.what} requires break-glass with a written reason, which is recorded under your name.`;
    case 'window':
      return `Changes to cluster ${params.cluster} are allowed only on ${formatMaintenanceWindow(params.window)}.`;
    default:
      return assertNever(params);
  }
}

function formatMaintenanceWindow({ days, from, to, timezone }: ChangeWindow): string {
  const names = days.map((day) => day.charAt(0).toUpperCase() + day.slice(1));
  return `${names.join(', ')} from ${from} to ${to} (${timezone})`;
}

export function formatInvalidatedApprovals(lapsed: readonly InvalidApprovalParams[]): string {
  return lapsed
    .map(
      (approval) =>
        `${toDisplayName(approval.by)} ${formatInvalidationReason(approval)}, so that approval does not count.`,
    )
    .join(' ');
}

function formatInvalidationReason({ why, cluster }: InvalidApprovalParams): string {
  switch (why) {
    case 'same-person':
      return 'has already approved from another account';
    case 'requester':
      return 'requested this run';
    case 'unlinked':
      return 'cannot be told from the requester or an earlier approver without an entry under people';
    case 'console':
      return 'approved from the console, which this cluster does not allow';
    case 'no-approver':
      return `is no longer an approver of cluster ${cluster}`;
    case 'not-for-glass':
      return `is no longer a break-glass approver of cluster ${cluster}`;
    case 'unconfirmed':
      return 'could not be confirmed as an approver because the chat platform did not respond';
    default:
      return assertNever(why);
  }
}

export function formatValidApprovalCount({ lapsed, counting, required }: ApprovalCountParams): string {
  const summary = `Valid approvals: ${counting} of ${required} required.`;
  return joinSentences(lapsed.length === 0 ? null : formatInvalidatedApprovals(lapsed), summary);
}

export function formatAccessDeniedHint(cluster: string, reasons: readonly RefusalReason[]): RichText {
  const code = reasons[0]?.code;
  if (code === 'own-approval') {
    // The refusal reason already lists the other approvers, if there are any.
    return reasons.every(({ named }) => named === undefined)
      ? `Add another approver for cluster ${cluster} to the configuration.`
      : 'Ask one of these approvers to approve.';
  }
  if (code === 'console-approval-disallowed')
    return 'Approve in chat, or remove approvals.console: false from clusters.yaml.';
  if (code === 'outside-change-window') {
    return 'Wait for the maintenance window, or ask a break-glass approver to approve with --break-glass "reason". The repair of an outage can be exempted with changeWindow.exemptRepairs.';
  }
  return richText`Ask a user who has permission, or check the cluster with ${lxdCommand(`status ${cluster}`)}.`;
}
