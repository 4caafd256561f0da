/** A safety net for problems that the diagnosis found and no other guard covers. */
import { getFindingTraits, type FindingKind } from '../../finding/finding-kinds.ts';
import type { Reason } from './reasons.ts';
import type { PlannerContext } from './view.ts';

/**
 * A safety net for problems that the diagnosis found and no other guard covers. Any finding whose kind has a refusal
 * code blocks database changes, so the planner honors new diagnosis rules automatically. `except` lists the findings
 * that the strategy is meant to fix.
 */
export function guardFindings(context: PlannerContext, except: readonly FindingKind[] = []): readonly Reason[] {
  return context.input.diagnosis.findings.flatMap((finding): readonly Reason[] => {
    const { kind } = finding;
    const code = getFindingTraits(kind).refusal;
    return code === undefined || except.includes(kind) ? [] : [{ code, says: { of: 'finding', finding, as: 'title' } }];
  });
}
