/** Summarizes a plan as the labeled lines of its approval card: action, downtime, instances and rollback. */
import { type Plan, readProcedure } from '../../domain/plan/plan.ts';
import type { RichText } from '../../domain/common/rich-text.ts';
import { getMessages } from '../../procedures/index.ts';
import type { Impact, UpgradeCardContext } from '../../procedures/procedure.ts';
import { formatSiteChecks } from '../../procedures/shared/messages.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { joinSentences } from '../../text/grammar.ts';
import { formatShutdownWait } from '../plans/shutdown.ts';
import { formatUntested } from '../../text/packaging.ts';

export type SummaryLine = readonly [label: string, text: RichText];

function describePlan(plan: Plan, context?: UpgradeCardContext): Impact {
  const procedure = readProcedure(plan);
  return getMessages(procedure).describe(plan, procedure, context);
}

/** Returns what is lost and what the approver must check, which come before everything else on a card. */
export function summarizeLosses(plan: Plan): readonly SummaryLine[] {
  const { consequences } = describePlan(plan);
  return consequences === undefined
    ? []
    : [
        ['Lost', consequences.lost],
        ['Check', consequences.check],
      ];
}

export function summarizePlan(
  plan: Plan,
  context?: UpgradeCardContext,
  warnings: readonly string[] = [],
): readonly SummaryLine[] {
  const pkg = getPackaging(plan);
  const impact = describePlan(plan, context);
  const lines: readonly SummaryLine[] = [
    ['Action', impact.action],
    ['Channel', impact.channel ?? ''],
    ['Irreversible', impact.irreversible ?? ''],
    ['Warning', [...(pkg.isTested ? [] : [formatUntested(pkg)]), ...warnings, ...(impact.warnings ?? [])].join(' ')],
    ['Downtime', joinSentences(impact.downtime, formatShutdownWait(plan))],
    ['Instances', impact.instances],
    ['Site checks', formatSiteChecks(plan)],
    ['Sessions to close', impact.sessions ?? ''],
    ['Rollback', impact.consequences === undefined ? impact.rollback : ''],
  ];
  return lines.filter(([, text]) => text !== '');
}
