/** What each kind of finding must say about itself, in its family's file in `findings`. */
import type { FindingData, FindingKind } from '../../domain/finding/finding-kinds.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { StepDraft, Subject } from './step-drafts.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';

export interface FindingText {
  /** A short name for headings and lists, such as `m2 is cut off from m1 and m3`. It never quotes a member's output. */
  readonly name: string;
  /** The figures or the error that the name leaves out. They continue it after a colon. */
  readonly details?: string | undefined;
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
