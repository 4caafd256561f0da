/** What somebody does next who may not, or not now. */
import type { RefusalReason } from '../../domain/plan/refusal.ts';
import { type RichText, lxdCommand, richText } from '../../domain/common/rich-text.ts';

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
