/** What each kind of finding must say about itself, in its family's file in `findings`. */
import type { FindingData, FindingKind } from '../../domain/finding/finding-kinds.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { StepDraft, Subject } from './step-drafts.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';

export interface FindingText {
  /** One short line, used as a card's first line and as the notification text. */
  readonly title: string;
  /**
   * What happened and what each member will do on its next restart, in a few sentences. Cards show the first sentence
   * on its own.
   */
  readonly cause: string;
}

interface KindAdvice<K extends FindingKind> {
  readonly describe: (finding: FindingData<K>, pkg: Packaging) => FindingText;
  /** Drafts what to do about the finding. `remediation-list.ts` puts the steps of all findings in order. */
  readonly steps: (finding: Subject<K>, context: PlannerContext) => StepDraft | readonly StepDraft[];
}

/** The table is total, so a new kind does not compile until it has a text and a step. */
export type AdviceTable<K extends FindingKind> = { readonly [P in K]: KindAdvice<P> };
