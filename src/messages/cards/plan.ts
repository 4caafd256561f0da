/** A plan on its card and in full. */
import type { PatchParams } from '../../domain/codes/step-kinds.ts';
import { requiresBreakGlass, type Plan } from '../../domain/plan/plan.ts';
import { shortVersion } from './values.ts';

/** Break-glass is loud from the first line on. */
export function formatApprovalHeadline(
  plan: Pick<Plan, 'strategy' | 'takesOver' | 'upgrade'>,
  isPartlyApproved: boolean,
): string {
  const subject = plan.upgrade === undefined ? 'a recovery' : `an upgrade to LXD ${shortVersion(plan.upgrade.version)}`;
  return `${requiresBreakGlass(plan) ? 'BREAK-GLASS: ' : ''}${subject} waits for ${isPartlyApproved ? 'one more approval' : 'approval'}`;
}

/** What follows the new count: where and when alone it is written. */
export function formatPatchConditions({ strategy }: Plan, patch: PatchParams): string {
  const rows = patch.rowIds.length === 1 && strategy === 'sql-live' ? 'row' : 'rows';
  const rest =
    patch.healingS === undefined
      ? 'Nothing else is written.'
      : `Beside it only cluster.healing_threshold, from ${patch.healingS} to 0.`;
  return ` in ${rows} ${patch.rowIds.join(', ')}, only where it is ${patch.oldCounts.join(' or ')} and the schema is ${patch.schema}, and only within ${patch.lifetimeS} s. ${rest}`;
}

/** The approvers follow. */
export function formatApprovalsNeeded(plan: Plan, approvals: number): string {
  if (requiresBreakGlass(plan)) return 'Needs a break-glass approval, with a reason, by ';
  return `Needs ${approvals === 1 ? 'one approval' : `${approvals} approvals`} by `;
}

export function formatNoApprovers(plan: Plan): string {
  return `nobody: ${requiresBreakGlass(plan) ? 'approvals.breakGlass is empty' : 'no approver is configured'}`;
}

export function formatRequester(requestedBy: string, reason: string | null): string {
  return reason === null ? `${requestedBy} asked for it.` : `${requestedBy} asked: “${reason}”`;
}

export const PLAN_CARD = {
  dryRunDetailsTitle: (cluster: string) => `The plan for ${cluster} in full`,
  detailsTitle: (run: string) => `${run}: the plan in full`,
  irreversible: () => 'Can’t be undone',
  rollback: () => 'If it goes wrong',
  locksAndBackups: (subject: string) => `On the members: ${subject}`,
  digest: (digest: string) => `Digest ${digest}: an approval covers these very texts.`,
  notAskedFor: () => 'a plan, not asked for yet',
  takesOver: (installation: string) => `This takes the cluster over from ${installation}. `,
  givesUp: (member: string) => `This gives ${member} up.`,
  neverRecommended: () => ' It is never recommended.',
  change: () => 'The change itself: the recorded number of API extensions becomes ',
  notPossible: (strategies: string) => `Not possible now: ${strategies}. Why: `,
} as const;
