/** The text that every operation provides for its cards. */
import type { RichText } from '../../domain/common/rich-text.ts';
import type { Operation } from '../../domain/enums/operation-names.ts';
import type { PlannedOperation } from '../../domain/message-params/operations.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import type { StepRecord } from '../../domain/run/run.ts';

/** The lines of the approval card, each as full sentences. */
export interface OperationImpact {
  readonly action: string;
  readonly downtime: string;
  readonly instances: string;
  readonly rollback: RichText;
  readonly warnings?: readonly string[];
  /** Paragraphs that only the Details view shows. */
  readonly details?: readonly string[];
}

export interface FollowUp {
  readonly text: RichText;
  readonly commands: readonly string[];
}

export interface OperationMessages<N extends Operation> {
  /** What the operation does, such as `hold automatic snap refreshes on all members`. */
  readonly summary: string;
  /** Such as `Cannot hold refreshes on prod`. */
  readonly refusalTitle: (cluster: string) => string;
  /** The subject of a headline such as `refresh hold needs approval`. */
  readonly noun: (operation: PlannedOperation<N>) => string;
  /** The headline while the run is in progress, such as `holding refreshes`. */
  readonly progress: (operation: PlannedOperation<N>) => string;
  /** The headline of a successful run, such as `refreshes held`. */
  readonly success: (operation: PlannedOperation<N>) => string;
  readonly describe: (plan: Plan, operation: PlannedOperation<N>) => OperationImpact;
  /** Returns a text file for the Details view, with a list that may be too long for a message. */
  readonly attachment?: (
    plan: Plan,
    operation: PlannedOperation<N>,
  ) => { readonly name: string; readonly text: string } | null;
  /** States for the timeline what the verification has confirmed. */
  readonly verified: (operation: PlannedOperation<N>) => string;
  /** What the user needs to know or do after a verified run, which may depend on what the steps reported. */
  readonly result?: (operation: PlannedOperation<N>, steps: readonly StepRecord[]) => string;
  /** The Lockstep commands that must follow a verified run. */
  readonly followUp?: (cluster: string, operation: PlannedOperation<N>) => FollowUp;
  /** Returns the title of a stage, or null for the title of its step type. */
  readonly stageTitle?: (operation: PlannedOperation<N>, stage: PlanStage) => string | null;
}
