/** Why somebody may not, or not now; and what approvals are worth that were given. */
import { assertNever } from '../domain/common/assert-never.ts';
import { type RichText, lxdCommand, richText } from '../domain/common/rich-text.ts';
import type {
  AccessDenialParams,
  ApprovalCountParams,
  InvalidApprovalParams,
} from '../domain/message-params/access.ts';
import type { ChangeWindow } from '../domain/observation/cluster-config.ts';
import type { RefusalReason } from '../domain/plan/refusal.ts';
import type { AccessReason } from '../domain/policy/policy.ts';
import { joinSentences } from './grammar.ts';

export function toAccessRefusalReason({ code, says, named }: AccessReason): RefusalReason {
  return { code, text: formatAccessDenied(says), ...(named === undefined ? {} : { named }) };
}

export function formatAccessDenied(params: AccessDenialParams): string {
  switch (params.of) {
    case 'no-role':
      return joinSentences(
        params.role === 'viewer'
          ? `You may not view cluster ${params.cluster}.`
          : `You are not an ${params.role} of cluster ${params.cluster}.`,
        params.nobody ? 'Nobody is named for that in the configuration.' : null,
      );
    case 'not-for-glass':
      return `You are not named for break-glass approvals of cluster ${params.cluster}.`;
    case 'own':
      return joinSentences(
        `You asked for this run, so ${params.what === 'word' ? 'another approver has to say so' : 'somebody else has to approve it'}.`,
        params.nobody ? 'Nobody else is named for that in the configuration.' : null,
      );
    case 'console':
      return `Cluster ${params.cluster} takes no approvals from the console, where a name is only asserted. Approve in chat.`;
    case 'takes-glass':
      return `Approving ${params.what === 'take-over' ? 'a take-over' : params.what} takes break-glass, with a reason in words; it is recorded under your name.`;
    case 'window':
      return `Cluster ${params.cluster} may only be changed ${formatMaintenanceWindow(params.window)}.`;
    default:
      return assertNever(params);
  }
}

function formatMaintenanceWindow({ days, from, to, timezone }: ChangeWindow): string {
  return `${days.join(', ')} from ${from} to ${to} (${timezone})`;
}

export function formatInvalidatedApprovals(lapsed: readonly InvalidApprovalParams[]): string {
  return lapsed
    .map((approval) => `${approval.by} ${formatInvalidationReason(approval)}, so that approval does not count.`)
    .join(' ');
}

function formatInvalidationReason({ why, cluster }: InvalidApprovalParams): string {
  switch (why) {
    case 'same-person':
      return 'approved already, as another account';
    case 'requester':
      return 'is who asked for this run';
    case 'console':
      return 'approved on the console, which this cluster does not take';
    case 'no-approver':
      return `is no approver of cluster ${cluster} any more`;
    case 'not-for-glass':
      return `is not named for break-glass approvals of cluster ${cluster} any more`;
    case 'unconfirmed':
      return 'could not be confirmed as an approver, because the chat platform did not answer';
    default:
      return assertNever(why);
  }
}

export function formatValidApprovalCount({ lapsed, counting, required }: ApprovalCountParams): string {
  const summary = `Only ${counting} of ${required} approvals count now.`;
  return joinSentences(lapsed.length === 0 ? null : formatInvalidatedApprovals(lapsed), summary);
}

export function formatAccessDeniedHint(cluster: string, reasons: readonly RefusalReason[]): RichText {
  const code = reasons[0]?.code;
  if (code === 'own-approval') {
    // Who that is stands with the reason.
    return reasons.every(({ named }) => named === undefined)
      ? `Name another approver of cluster ${cluster} in the configuration.`
      : 'Ask one of them to approve.';
  }
  if (code === 'console-approval-disallowed') return 'Approve in chat, where the person is known.';
  if (code === 'outside-change-window') {
    return 'Wait for the window, or let a person named for break-glass approve with --break-glass "reason".';
  }
  return richText`Ask a person who may, or type ${lxdCommand(`status ${cluster}`)}.`;
}
