/** All that is known of one strategy. Each has a folder of its own; what several share is in `shared`. */
import type { GivenUp, PlanEffects, UpgradeFacts } from '../plan/effects.ts';
import type { ByHand } from '../message-params/by-hand.ts';
import type { StageDraft } from './shared/drafts.ts';
import type { PlannedTargets } from './shared/targets.ts';
import type { Reason } from './shared/reasons.ts';
import type { PlannerView } from './shared/view.ts';

export interface StrategyRules {
  /** Why it may not run now; empty when it may. The others are asked only then. */
  readonly against: (view: PlannerView) => readonly Reason[];
  /** Whether it may be planned without being named; absent where it never is. */
  readonly mayBeChosen?: (view: PlannerView) => boolean;
  readonly stages: (view: PlannerView) => readonly StageDraft[];
  /** What the end of its run is held against. */
  readonly targets: (view: PlannerView) => PlannedTargets;
  /** What a person has to know before approving. */
  readonly effects: (view: PlannerView) => PlanEffects;
  /** The member that it gives up. */
  readonly givenUp?: (view: PlannerView) => GivenUp | null;
  /** The same as a person would type it, where it may run; null where it is more than a command. */
  readonly byHand?: (view: PlannerView) => ByHand | null;
  /** Only those who are named for break-glass may approve it, alone and with a reason. */
  readonly isBreakGlass?: true;
  /** `--to` goes with it. */
  readonly takesTarget?: true;
  /** `--instances stop` goes with it. */
  readonly heedsInstances?: true;
  /** Where it leads, of an upgrade. */
  readonly upgrade?: (view: PlannerView) => UpgradeFacts;
  /** No way out of trouble: it is not named beside those that are. */
  readonly isNoRecovery?: true;
  /** An LXD that serves goes on: it does not become ready anew, and starts no instance. */
  readonly leavesServing?: true;
}
