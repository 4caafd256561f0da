/**
 * A plan: abstract steps in stages, with all that a person must know before approving. Steps of one stage run side by side,
 * stages one after the other. `lxd/compile` turns each step into the text that the member's shell runs; the digest covers that text.
 */
import type { ClusterName, RunId } from '../common/ids.ts';
import type { StoredFacts } from './plan-facts.ts';
import type { TakenOver } from './take-over.ts';
import type { PlanStage } from './step.ts';
import type { Baseline } from './baseline.ts';
import type { PlanEffects, GivenUp, MemberStarts, UpgradeFacts, Undo } from './effects.ts';
import type { Refusal } from './refusal.ts';
import { type Strategy, isBreakGlass } from '../strategies/index.ts';

export interface Plan extends PlanEffects {
  readonly run: RunId | null;
  readonly cluster: ClusterName;
  readonly strategy: Strategy;
  /** The version or revision that was asked for, where one was. */
  readonly to?: string;
  /** `cluster.healing_threshold` in s, as it was read: 0 while the run lasts, and this again afterwards if `restoresHealing`. Absent where it is off. */
  readonly healingS?: number;
  /** Only of a rollback. */
  readonly undoes?: Undo;
  /** Only of `unblock-dead-row`, and of the rollback of one. */
  readonly givenUp?: GivenUp;
  /** Only of `upgrade`. */
  readonly upgrade?: UpgradeFacts;
  /** Other installations' runs whose markers give way to this one. */
  readonly takesOver?: readonly TakenOver[];
  /** The run begins at this moment, ms UTC, and not with its approval. */
  readonly startsAt?: number;
  readonly instancesPolicy: 'keep' | 'stop';
  readonly stages: readonly PlanStage[];
  readonly baseline: Baseline;
  /** What LXD starts by itself when it becomes ready; null when it could not be read. */
  readonly starts: readonly MemberStarts[] | null;
  /** What it rests on, compared at the start of the run. Words or nothing in plans from before. */
  readonly facts?: StoredFacts;
}

export interface Alternative {
  readonly strategy: Strategy;
  readonly possible: boolean;
  /** Why it is not possible, or why it is not the first choice. */
  readonly why: string;
}

export type Planned =
  | {
      readonly kind: 'plan';
      readonly plan: Plan;
      readonly recommended: boolean;
      readonly alternatives: readonly Alternative[];
    }
  | {
      readonly kind: 'refusal';
      readonly refusal: Refusal;
      readonly alternatives: readonly Alternative[];
    };

/** Whether its approval is break-glass: by its strategy, or because it takes over from another installation. */
export function takesGlass({ strategy, takesOver }: Pick<Plan, 'strategy' | 'takesOver'>): boolean {
  return isBreakGlass(strategy) || takesOver !== undefined;
}

/** False where healing is off, and for an upgrade to an LXD that no longer has it. */
export function restoresHealing({ stages }: Pick<Plan, 'stages'>): boolean {
  return stages.some(({ steps }) => steps.some(({ call }) => call.kind === 'healing-back'));
}
