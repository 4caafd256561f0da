/**
 * The second net: what diagnosis found and no guard of the planner has said. A finding whose kind has a refusal blocks every change of
 * the database, so a rule that diagnosis learns later is heeded without the planner knowing its details.
 */
import { traitsOf, type FindingKind } from '../../finding/finding-kinds.ts';
import type { Reason } from './reasons.ts';
import type { PlannerView } from './view.ts';

/** `except`: what the strategy is there to mend. */
export function guardFindings(view: PlannerView, except: readonly FindingKind[] = []): readonly Reason[] {
  return view.input.diagnosis.findings.flatMap((finding): readonly Reason[] => {
    const { kind } = finding;
    const code = traitsOf(kind).refusal;
    return code === undefined || except.includes(kind) ? [] : [{ code, says: { of: 'finding', finding, as: 'title' } }];
  });
}
