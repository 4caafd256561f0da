/**
 * Checks each recovery that a finding suggests against the planner, so that no finding suggests a command that is
 * already known to be refused.
 */
import { type Strategy, STRATEGIES } from '../enums/strategy-names.ts';
import type { Finding, FindingRemediation } from '../finding/finding.ts';
import { STRATEGY_RULES } from '../strategies/index.ts';
import { buildPlannerContext, type PlannerContext, type StrategyInput } from '../strategies/shared/planner-context.ts';
import type { Reason } from '../strategies/shared/reasons.ts';
import { selectRefusalRemediation } from './refusal-remediation.ts';
import { findRecommendedStrategy } from './select-strategy.ts';

type RemediationInput = Pick<StrategyInput, 'observation' | 'diagnosis' | 'releases'>;

/** Placeholder retention policy. Only blockers are computed here, and none of them depends on backup retention. */
const NO_PRUNING = { keep: 0, olderThanMs: 0 };

/** Returns the findings, with each blocked remediation replaced by one that can be followed now. */
export function resolveRemediations(snapshot: RemediationInput): readonly Finding[] {
  const cluster = { name: snapshot.observation.cluster, backups: NO_PRUNING };
  return snapshot.diagnosis.findings.map((finding) => {
    const { command } = finding.way;
    if (command?.name !== 'recover') return finding;
    const strategy = STRATEGIES.find((one) => one === command.options['strategy']) ?? null;
    const to = typeof command.options['to'] === 'string' ? command.options['to'] : null;
    const context = buildPlannerContext({
      ...snapshot,
      cluster,
      to,
      instances: 'keep',
      confirmStop: 'at-approval',
      run: null,
    });
    return { ...finding, way: applyReplacement(finding.way, findBlockerRemediation(context, strategy)) };
  });
}

/**
 * Applies the replacement remediation, if any. If it is just a different recovery, the original action and its
 * `--dry-run` option are kept.
 */
function applyReplacement(original: FindingRemediation, replacement: FindingRemediation | null): FindingRemediation {
  if (replacement === null) return original;
  if (replacement.command?.name !== 'recover') return replacement;
  const isDryRun = original.command?.options['dry-run'] === true;
  const options = { ...replacement.command.options, ...(isDryRun ? ({ 'dry-run': true } as const) : {}) };
  return { act: original.act, command: { ...replacement.command, options } };
}

/** Returns the remediation for whatever blocks the strategy, or null if the strategy can be planned. */
function findBlockerRemediation(context: PlannerContext, requested: Strategy | null): FindingRemediation | null {
  const recommended = findRecommendedStrategy(context);
  const defaultBlockers = STRATEGY_RULES['patch-in-place'].findBlockers(context);
  const reasons =
    requested === null && recommended !== null
      ? []
      : STRATEGY_RULES[requested ?? 'patch-in-place'].findBlockers(context);
  if (reasons.length === 0) return null;
  return (
    findRemediationByKind(context, reasons) ??
    selectRefusalRemediation(context, { reasons, possible: recommended, defaultBlockers })
  );
}

/** Prefers the remediation of a finding whose kind matches the first blocker, because it is the most specific. */
function findRemediationByKind({ input }: PlannerContext, [first]: readonly Reason[]): FindingRemediation | null {
  const code: string | undefined = first?.code;
  const found = input.diagnosis.findings.find(({ kind, way }) => kind === code && way.command?.name !== 'recover');
  return found?.way ?? null;
}
