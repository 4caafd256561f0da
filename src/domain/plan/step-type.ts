/** What a row of `step-table.ts` says about a kind of step. */
import type { StepParams, StepKind } from './step-kinds.ts';
import type { DaemonPhase, MemberFacts } from '../observation/observation.ts';
import type { MemberState } from '../cluster/member-state.ts';
import type { Repair, RunEffect } from '../finding/problem-traits.ts';
import type { StepGroup } from './step-groups.ts';
import type { StepEffect } from './step.ts';

export type StepParamsOf<K extends StepKind> = Extract<StepParams, { readonly kind: K }>;

export interface StepMemberInfo {
  readonly phase: DaemonPhase;
  readonly facts: Pick<MemberFacts, 'disk'>;
}

/** What a run that ends early can leave behind. */
export type StepChangeKind =
  | 'stopped'
  | 'instances-stopped'
  | 'started'
  | 'snapd-restarted'
  | 'rebooted'
  | 'hold'
  | 'change-ended'
  | 'installed'
  | 'updated'
  | 'updates-unfinished'
  | 'site-check'
  | 'counts'
  | 'database-discarded'
  | 'dump'
  | 'rescued'
  | 'removed'
  | 'certificate'
  | 'copies'
  | 'healing-patch';

export interface StepTraits<Params extends StepParams = StepParams> {
  /**
   * `any` marks what every run needs, such as locks and backups. It is allowed as soon as one group is. A member with
   * Debian packages requires `packages` in place of `snap`.
   */
  readonly group: StepGroup | 'any';
  readonly effect: StepEffect;
  /** `own-report`: `unreverted-changes.ts` or the cleanup reports it, with the way back. Null: at most it makes a backup. */
  readonly leaves: StepChangeKind | 'own-report' | null;
  readonly disrupts?: RunEffect;
  readonly repair?: Repair;
  /** The daemon ends during the step. The stop check of a plan and the gate of the step follow from this trait. */
  readonly stopsDaemon?: true;
  /** The member itself refuses the step if its daemon is online. */
  readonly sparesOnline?: true;
  /** A new daemon starts during the step, or by itself afterward. */
  readonly startsDaemon?: true;
  /** Returns the timeout for the whole step, in ms. */
  timeoutMs(params: Params, member: StepMemberInfo): number;
  /** The step leaves the member unchanged, even though its effect is not `read`. */
  readonly changesNothing?: true;
  /** The verification demands a new PID of the daemon, which a rebooted host need not have. */
  readonly replacesProcess?: true;
  /** The member state that a completed step proves, as reliably as a probe would. */
  readonly proves?: MemberState;
  /** The step only waits for a condition that the final verification checks again. */
  readonly isReverified?: true;
  /**
   * A successful postcondition check can be trusted before the step's timeout expires, because the rest of the step
   * changes nothing. Never set this on stop steps: a late stop could kill a daemon that a later stage has started.
   */
  readonly trustsEarlyCheck?: true;
  /**
   * Sending the step again joins the work of the first attempt, so a `not-done` check result can be acted on without
   * waiting for the timeout.
   */
  readonly joinsPreviousAttempt?: true;
  /**
   * Set if the step's work outlasts its call, which then reports `waiting`. The engine repeats the postcondition check
   * for up to this many seconds, even while the member is unreachable. The check may also report that the step failed.
   */
  pollLimitS?(params: Params): number;
  /** The host is down during the step, so its lock cannot be renewed until the step has ended. */
  readonly interruptsHost?: true;
  /** The files that the step leaves on a member contain the run ID, so they prove that this run executed the step. */
  readonly leavesRunArtifacts?: true;
  /** The step tests the login, so an open connection must not carry it. */
  readonly needsNewConnection?: true;
  /** The step is sent even if another installation has locked the member in the meantime. */
  readonly bypassesLock?: true;
  /**
   * The cause of a failure may be temporary. The run pauses for an operator instead of failing, and its approval stays
   * valid.
   */
  readonly mayFailTransiently?: true;
  /**
   * The `reason` that this waiting step reports when it gives up early on evidence that may be misleading. The engine
   * may then repeat the wait.
   */
  readonly earlyExitReason?: string;
}
