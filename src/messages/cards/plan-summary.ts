/** Summarizes a plan as the labeled lines of its approval card: action, downtime, instances and rollback. */
import { type Plan, readProcedure } from '../../domain/plan/plan.ts';
import type { RichText } from '../../domain/common/rich-text.ts';
import { getMessages } from '../../procedures/index.ts';
import type { UpgradeCardContext } from '../../procedures/procedure.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { formatUntested } from '../../text/packaging.ts';

export type SummaryLine = readonly [label: string, text: RichText];

export function summarizePlan(plan: Plan, context?: UpgradeCardContext): readonly SummaryLine[] {
  const procedure = readProcedure(plan);
  const pkg = getPackaging(plan);
  const impact = getMessages(procedure).describe(plan, procedure, context);
  const lines: readonly SummaryLine[] = [
    ['Action', impact.action],
    ['Channel', impact.channel ?? ''],
    ['Irreversible', impact.irreversible ?? ''],
    ['Warning', [...(pkg.isTested ? [] : [formatUntested(pkg)]), ...(impact.warnings ?? [])].join(' ')],
    ['Downtime', impact.downtime],
    ['Instances', impact.instances],
    ['Sessions to close', impact.sessions ?? ''],
    ['Rollback', impact.rollback],
  ];
  return lines.filter(([, text]) => text !== '');
}

/** The lines that every card with an approval button has: what the run does, and what it stops or loses. */
export function summarizeConsequences(plan: Plan, context?: UpgradeCardContext): readonly SummaryLine[] {
  return summarizePlan(plan, context).filter(([label]) => label !== 'Rollback');
}
