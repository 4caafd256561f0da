/**
 * A plan consists of abstract steps grouped into stages, plus the impact that approvers review. Stages run in sequence,
 * and the steps within a stage run in parallel. `lxd/compile` turns each step into a shell script, which the plan's
 * digest also covers.
 */
import type { ClusterName, IncidentId, MemberName, RunId } from '../common/ids.ts';
import { declaresDead, type RunType } from '../common/operation-names.ts';
import { isBreakGlass, isRecovery, type Strategy } from '../common/strategy-names.ts';
import type { HasPackaging } from '../observation/packaging.ts';
import { isOlderRelease } from '../observation/release.ts';
import type { Baseline } from './baseline.ts';
import type { ExcludedMember, MemberAutostart, PlanEffects, RollbackTarget, UpgradeFacts } from './effects.ts';
import { buildRequest, type PlannedOperation, type PlannedProcedure } from './operations/requests.ts';
import type { StoredFacts } from './plan-facts.ts';
import type { DowngradeWarning } from './plan-params.ts';
import type { PlanStage } from './step.ts';
import type { PreemptedRun } from './take-over.ts';

export interface Plan extends PlanEffects, HasPackaging {
  readonly run: RunId | null;
  readonly cluster: ClusterName;
  readonly strategy: RunType;
  /** Set if the plan is an operation, whose name is then also in `strategy`. */
  readonly operation?: PlannedOperation;
  /** The requested version or revision, if any. */
  readonly to?: string;
  /**
   * The original `cluster.healing_threshold` in seconds, absent if healing is off. The run sets it to 0 and restores it
   * afterward if `restoresHealing` is true.
   */
  readonly healingS?: number;
  /**
   * How long a daemon that the plan stops may wait for its operations and sessions, in seconds. It is 0 if they are cut
   * off, and absent if the plan stops no online daemon.
   */
  readonly shutdownWaitS?: number;
  /** Set only for a rollback: the run to undo. */
  readonly undoes?: RollbackTarget;
  /** The excluded dead member. Set only for `unblock-dead-row` and for the rollback of such a run. */
  readonly givenUp?: ExcludedMember;
  /** Configured members that are no longer in the cluster. The run treats them as not configured. */
  readonly staleEntries?: readonly MemberName[];
  /** Set only for the `upgrade` strategy. */
  readonly upgrade?: UpgradeFacts;
  /** Runs of other Lockstep installations whose locks this run preempts. */
  readonly takesOver?: readonly PreemptedRun[];
  /** Scheduled start time (ms UTC). If absent, the run starts as soon as it is approved. */
  readonly startsAt?: number;
  /** The scheduled upgrade that must have succeeded before this reboot starts. */
  readonly follows?: RunId;
  /** The resolved incidents of the cluster that this scheduled upgrade follows, of which its card warns. */
  readonly knownIncidents?: readonly { readonly id: IncidentId; readonly reopens: number }[];
  /** The plan was the advised repair of an outage when it was requested. */
  readonly isRepair?: true;
  readonly instancesPolicy: 'keep' | 'stop';
  readonly stages: readonly PlanStage[];
  readonly baseline: Baseline;
  /** Instances that LXD starts automatically when it becomes ready, or null if they could not be read. */
  readonly starts: readonly MemberAutostart[] | null;
  /**
   * The cluster facts that the plan depends on, compared again when the run starts. Older plans store text here or omit
   * the field.
   */
  readonly facts?: StoredFacts;
}

/** Reads both stored shapes of a plan as one: an operation has its request in the plan, and a strategy only its name. */
export function readProcedure({ strategy, operation }: Pick<Plan, 'strategy' | 'operation'>): PlannedProcedure {
  return operation ?? { ...buildRequest(strategy), details: null };
}

/** Whether the plan is an `upgrade` to an older release. */
export function isDowngrade({ upgrade }: Pick<Plan, 'upgrade'>): boolean {
  return upgrade !== undefined && isOlderRelease(upgrade.version, upgrade.from);
}

/** Returns the revision or package version to which an upgrade can be rolled back. */
export function findPreviousRevision({ rollback }: Pick<Plan, 'rollback'>): string | null {
  const before = typeof rollback === 'string' || rollback.code !== 'old-file' ? [] : rollback.before;
  return before.find(({ revision }) => revision !== null)?.revision ?? null;
}

export interface Alternative {
  readonly strategy: Strategy;
  readonly possible: boolean;
  /** Why the strategy is not possible or not recommended. */
  readonly why: string;
}

/**
 * Whether the plan requires a break-glass approval, either because of its strategy or because it takes over from
 * another installation.
 */
export function requiresBreakGlass({ strategy, takesOver }: Pick<Plan, 'strategy' | 'takesOver'>): boolean {
  return isBreakGlass(strategy) || takesOver !== undefined;
}

/** Lists the members that the plan gives up as dead. Every approver must type their names. */
export function listDeadMembers({ operation }: Pick<Plan, 'operation'>): readonly MemberName[] {
  return operation !== undefined && declaresDead(operation.name) ? operation.members : [];
}

/** Whether the plan only removes what a failed join has left, so that its member need not be dead. */
export function removesFailedJoin({ operation }: Pick<Plan, 'operation'>): boolean {
  return operation !== undefined && 'isPending' in operation.details;
}

/**
 * Whether the plan restores `cluster.healing_threshold`. False if healing is off, or if the plan upgrades to an LXD
 * version without that feature.
 */
export function restoresHealing({ stages }: Pick<Plan, 'stages'>): boolean {
  return stages.some(({ steps }) => steps.some(({ call }) => call.kind === 'healing-back'));
}

/** Lists the members that the run neither locks nor expects to respond. */
export function listSkippedMembers({ givenUp, operation }: Plan): readonly MemberName[] {
  return [...(givenUp === undefined ? [] : [givenUp.member]), ...(operation?.skipped ?? [])];
}

export function findDowngradeWarning({ warnings }: Plan): DowngradeWarning | undefined {
  return warnings.filter((one) => typeof one !== 'string').find((one) => one.code === 'downgrade-unheld');
}

/** Whether the plan is meant to end an outage, unlike planned work. */
export function isRepair(plan: Plan): boolean {
  return plan.isRepair === true || isRecovery(plan.strategy) || declaresDead(plan.strategy);
}
