/**
 * The interface that every procedure implements: the strategies of `recover`, `upgrade`, and the operations. All are
 * approved, executed and recorded in the same way.
 */
import type { ManualStep } from '../domain/remediation/shell-command.ts';
import type { MemberName } from '../domain/common/ids.ts';
import type { StageGate, PlanStage, PlanStep } from '../domain/plan/step.ts';
import type { Run } from '../domain/run/run.ts';
import type { OutageDeclaration } from './shared/plan-stops.ts';
import type { PlannerContext, ReachedMember } from './shared/planner-context.ts';
import type { Reason } from './shared/reasons.ts';
import type { StageDraft } from './shared/stage-drafts.ts';
import type { PlannedTargets } from './shared/targets.ts';
import type { UnmetCondition, VerificationInput } from '../domain/verification/index.ts';
import type { ClientSession } from '../domain/observation/snap-updates.ts';
import type { Plan } from '../domain/plan/plan.ts';
import type { RichText } from '../domain/common/rich-text.ts';
import type { PlanEffects } from '../domain/plan/effects.ts';
import type { PlannedProcedure, ProcedureRequest } from '../domain/plan/operations/requests.ts';
import type { RunType } from '../domain/common/operation-names.ts';
import type { NextCommand } from '../domain/plan/actions.ts';
import type { Packaging, PackagingTrait } from '../domain/observation/packaging.ts';
import type { RunAction } from '../text/verbs.ts';

type PlanPart<N extends RunType, Part> = (context: PlannerContext, request: ProcedureRequest<N>) => Part;

/** The command to run after a refusal, and what comes before it. The planner has a sentence for each hint. */
export interface Suggestion {
  readonly hint:
    | 'none'
    | 'nothing'
    | 'no-member'
    | 'missing'
    | 'wait'
    | 'fence'
    | 'fix'
    | 'by-name'
    | 'stop-in-place'
    | 'left-out'
    | 'keep-held'
    | 'package-names'
    | 'except'
    | 'hold';
  readonly command: NextCommand;
}

export interface ProcedureRules<N extends RunType> {
  /** Lists what the cluster's packaging must have. Without it, the request is refused before any other rule runs. */
  readonly requires?: (request: ProcedureRequest<N>) => readonly PackagingTrait[];
  /** Whether `context.input.maintenance` must be read with a probe for the plan, or with one for this gate. */
  readonly needsMaintenanceFacts?: (request: ProcedureRequest<N>, gate?: StageGate) => boolean;
  /** The same for `context.input.raftLogs`, which a status probe does not have. */
  readonly needsRaftLogs?: true;
  /**
   * Returns the reasons why the operation cannot run now, or an empty list if it can. The functions that build the plan
   * require an empty list.
   */
  readonly findBlockers: PlanPart<N, readonly Reason[]>;
  /** Returns the next step after a refusal, or null for the step that `status` gives. */
  readonly suggest?: (
    context: PlannerContext,
    request: ProcedureRequest<N>,
    reasons: readonly Reason[],
  ) => Suggestion | null;
  /**
   * The run starts only if planning again gives the same steps. Anything that depends on a volatile fact, such as the
   * leader, must therefore be taken from `context.input.approved` if that is set.
   */
  readonly stages: PlanPart<N, readonly StageDraft[]>;
  /** A plan whose stages end database writes is refused, unless this accepts the outage. The card must then state it. */
  readonly declaresOutage?: OutageDeclaration;
  readonly details: PlanPart<N, PlannedProcedure<N>['details']>;
  /** Returns the members that must be ready at the end, with their versions. By default there are none. */
  readonly targets?: PlanPart<N, PlannedTargets>;
  /** Returns the members whose daemon becomes ready during the run, and then starts its autostart instances. */
  readonly startedMembers?: PlanPart<N, readonly ReachedMember[]>;
  /** Returns the unreachable members that the run does without. */
  readonly skippedMembers?: PlanPart<N, readonly MemberName[]>;
  /**
   * Returns the impact that the plan stores. The approver must type `instancesStopped`, and when the run starts,
   * `context.input.confirmStop` is the approved number.
   */
  readonly effects?: PlanPart<N, Partial<PlanEffects>>;
  /** Returns further fields for the plan. A new procedure keeps such values in its `details`. */
  readonly fields?: PlanPart<N, Partial<Pick<Plan, 'givenUp' | 'upgrade' | 'instancesPolicy'>>>;
  /**
   * Returns why the gate of a stage is closed, or an empty list. `stepMember` is the member whose step is about to be
   * sent. Required if a stage has a gate. A stage that stops a daemon must pass `guardNextStop` as well.
   */
  readonly checkGate?: (
    context: PlannerContext,
    gate: StageGate,
    operation: PlannedProcedure<N>,
    stepMember: MemberName,
  ) => readonly Reason[];
  /**
   * Returns why the remaining steps of a partly executed run are no longer valid, or null. The run then needs a new
   * plan, so a condition that may pass belongs in a gate.
   */
  readonly findMismatch?: (context: PlannerContext, run: Run, operation: PlannedProcedure<N>) => Reason | null;
  /** Returns the conditions of the final state that are not met. */
  readonly verify: (input: VerificationInput, operation: PlannedProcedure<N>) => readonly UnmetCondition[];
  /** Whether `recover` may select this strategy when the user names none. */
  readonly canAutoSelect?: (context: PlannerContext) => boolean;
  /** The request may have `--to`. */
  readonly acceptsTarget?: true;
  /** Returns the same repair for a person to do, from a status probe. Requires that there are no blockers. */
  readonly byHand?: PlanPart<N, readonly ManualStep[]>;
  /** Returns steps that the members must allow even while the request has blockers. */
  readonly preliminaryStages?: (context: PlannerContext) => readonly StageDraft[];
}

/** Context for an upgrade card. It is not part of the approved plan and may change before the run starts. */
export interface UpgradeCardContext {
  /** The `lxc` client sessions that were open when the plan was created. */
  readonly sessions: readonly ClientSession[];
  /** The downtime of the last comparable upgrade of this cluster, in ms; null where there was none. */
  readonly lastGapMs: number | null;
  /** How long upgraded members waited for the others in such an upgrade, in ms. */
  readonly lastWaitMs?: number | null;
}

/** What a card says about other clusters. It is not part of the approved plan. */
export interface RolloutCardContext {
  /** The cluster that this scheduled run follows. */
  readonly after?: string;
  /** Sentences about the same change on other clusters. */
  readonly warnings: readonly string[];
}

/** The lines of the approval card, each as full sentences. */
export interface Impact {
  /** For a procedure that destroys something. The card leads with these, and leaves the rollback to Details. */
  readonly consequences?: { readonly lost: string; readonly check: string };
  readonly action: string;
  readonly channel?: string;
  readonly irreversible?: string;
  readonly downtime: string;
  readonly instances: string;
  readonly sessions?: string;
  readonly rollback: RichText;
  readonly warnings?: readonly string[];
  /** Paragraphs that only the Details view shows. */
  readonly details?: readonly string[];
}

/** The effects of a plan in full, for the Details view. */
export interface EffectsText {
  readonly outage: string;
  readonly instances: string;
  readonly irreversible: readonly string[];
  readonly rollback: RichText;
  readonly warnings: readonly string[];
}

export interface FollowUp {
  readonly text: RichText;
  readonly commands: readonly string[];
}

export interface ProcedureMessages<N extends RunType> {
  /** What the procedure does, such as `hold automatic snap refreshes on all members`. */
  readonly summary: string;
  /** A few words for a name that does not explain itself. */
  readonly label?: string;
  /** Such as `Cannot hold refreshes on prod`. */
  readonly refusalTitle: (cluster: string) => string;
  /** A label for the run, such as `refresh hold`. */
  readonly noun: (operation: PlannedProcedure<N>, pkg: Packaging, plan: Plan) => string;
  /** What the run does, for sentences such as `Ada started LXD on m1`. */
  readonly action: (operation: PlannedProcedure<N>, pkg: Packaging, plan: Plan) => RunAction;
  /** The headline of a successful run, such as `refreshes held`. */
  readonly success: (operation: PlannedProcedure<N>, plan: Plan) => string;
  readonly describe: (plan: Plan, operation: PlannedProcedure<N>, context?: UpgradeCardContext) => Impact;
  /** By default, the Details view has the text of `describe`. */
  readonly formatEffects?: (plan: Plan) => EffectsText;
  /** The command that plans anew, if that is not the original request. */
  readonly replanCommand?: (cluster: string) => string;
  /** Returns a text file for the Details view, with a list that may be too long for a message. */
  readonly attachment?: (
    plan: Plan,
    operation: PlannedProcedure<N>,
  ) => { readonly name: string; readonly text: string } | null;
  /** States for the timeline what the verification has confirmed. By default, that is how many members are ready. */
  readonly verified?: (operation: PlannedProcedure<N>, pkg: Packaging) => string;
  /** What the user needs to know or do after a verified run, which may depend on what the steps reported. Each line is a paragraph. */
  readonly result?: (operation: PlannedProcedure<N>, run: Run, pkg: Packaging) => string;
  /** One sentence on the instances that a successful run has deleted or moved for good, or null if there are none. */
  readonly instanceFate?: (operation: PlannedProcedure<N>) => string | null;
  /** The Lockstep commands that must follow a verified run. */
  readonly followUp?: (cluster: string, operation: PlannedProcedure<N>, pkg: Packaging) => FollowUp;
  /** Explains the arguments of a step's command that an approver could misread, or returns null. */
  readonly argumentNote?: (operation: PlannedProcedure<N>, step: PlanStep) => string | null;
  /** Returns the title of a stage, or null for the title of its step type. */
  readonly stageTitle?: (operation: PlannedProcedure<N>, stage: PlanStage, pkg: Packaging) => string | null;
}
