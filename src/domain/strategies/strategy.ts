/** The interface that every strategy implements. Code that several strategies use is in `shared`. */
import type { ManualCommandParams } from '../message-params/actions.ts';
import type { ExcludedMember, PlanEffects, UpgradeFacts } from '../plan/effects.ts';
import type { StageDraft } from './shared/stage-drafts.ts';
import type { Reason } from './shared/reasons.ts';
import type { PlannedTargets } from './shared/targets.ts';
import type { PlannerContext } from './shared/planner-context.ts';

export interface StrategyRules {
  /**
   * Returns the reasons why the strategy cannot run now, or an empty list if it can. The functions that build the plan
   * require an empty list.
   */
  readonly findBlockers: (context: PlannerContext) => readonly Reason[];
  /**
   * Whether the planner may select the strategy when the user names none. If absent, the strategy must always be
   * requested.
   */
  readonly canAutoSelect?: (context: PlannerContext) => boolean;
  readonly stages: (context: PlannerContext) => readonly StageDraft[];
  /** Returns the expected state against which the run is verified. */
  readonly targets: (context: PlannerContext) => PlannedTargets;
  /** Returns the impact that approvers review. */
  readonly effects: (context: PlannerContext) => PlanEffects;
  /** Returns the dead member that the plan excludes, if any. */
  readonly excludedMember?: (context: PlannerContext) => ExcludedMember | null;
  /**
   * Returns the equivalent manual commands, or null if the strategy cannot be reduced to commands. Requires that the
   * strategy has no blockers.
   */
  readonly manualCommands?: (context: PlannerContext) => ManualCommandParams | null;
  /** The strategy accepts `--to`. */
  readonly acceptsTarget?: true;
  /** The strategy honors `--instances stop`. */
  readonly canStopInstances?: true;
  /** Returns the details of the upgrade target. Set only for `upgrade`. */
  readonly upgrade?: (context: PlannerContext) => UpgradeFacts;
  /** The strategy is not a recovery and is not listed among the recovery alternatives. */
  readonly isNotRecovery?: true;
  /** Online members stay online, so they do not become ready again and do not autostart instances. */
  readonly keepsMembersOnline?: true;
}
