/** A plan on its card and in full. */
import { takesGlass, type Plan } from '../../domain/plan/plan.ts';
import type { PatchParams } from '../../domain/plan/step.ts';
import { shortVersion } from './values.ts';

/** Break-glass is loud from the first line on. */
export function waitsWords(plan: Pick<Plan, 'strategy' | 'takesOver' | 'upgrade'>, isHalf: boolean): string {
  const what = plan.upgrade === undefined ? 'a recovery' : `an upgrade to LXD ${shortVersion(plan.upgrade.version)}`;
  return `${takesGlass(plan) ? 'BREAK-GLASS: ' : ''}${what} waits for ${isHalf ? 'one more approval' : 'approval'}`;
}

/** What follows the new count: where and when alone it is written. */
export function guardWords({ strategy }: Plan, patch: PatchParams): string {
  const rows = patch.rowIds.length === 1 && strategy === 'sql-live' ? 'row' : 'rows';
  const rest =
    patch.healingS === undefined
      ? 'Nothing else is written.'
      : `Beside it only cluster.healing_threshold, from ${patch.healingS} to 0.`;
  return ` in ${rows} ${patch.rowIds.join(', ')}, only where it is ${patch.oldCounts.join(' or ')} and the schema is ${patch.schema}, and only within ${patch.lifetimeS} s. ${rest}`;
}

/** The approvers follow. */
export function needsWords(plan: Plan, approvals: number): string {
  if (takesGlass(plan)) return 'Needs a break-glass approval, with a reason, by ';
  return `Needs ${approvals === 1 ? 'one approval' : `${approvals} approvals`} by `;
}

export function nobodyMayWords(plan: Plan): string {
  return `nobody: ${takesGlass(plan) ? 'approvals.breakGlass is empty' : 'no approver is configured'}`;
}

export function askedWords(requestedBy: string, reason: string | null): string {
  return reason === null ? `${requestedBy} asked for it.` : `${requestedBy} asked: “${reason}”`;
}

export const PLAN_CARD = {
  dryRunInFull: (cluster: string) => `The plan for ${cluster} in full`,
  inFull: (run: string) => `${run}: the plan in full`,
  irreversible: () => 'Can’t be undone',
  rollback: () => 'If it goes wrong',
  around: (what: string) => `On the members: ${what}`,
  digest: (digest: string) => `Digest ${digest}: an approval covers these very texts.`,
  notAskedFor: () => 'a plan, not asked for yet',
  takesOver: (installation: string) => `This takes the cluster over from ${installation}. `,
  givesUp: (member: string) => `This gives ${member} up.`,
  neverRecommended: () => ' It is never recommended.',
  change: () => 'The change itself: the recorded number of API extensions becomes ',
  notPossible: (strategies: string) => `Not possible now: ${strategies}. Why: `,
} as const;
