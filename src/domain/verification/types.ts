/** Types for verifying the final state of a run: the input, the observation history and the unmet conditions. */
import type { Diagnosis } from '../diagnosis/types.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import type { Plan } from '../plan/plan.ts';
import type { UnmetCheckParams } from '../message-params/run-details.ts';
import type { StepTraitsByKind } from '../plan/step-type.ts';

/** Values captured when the run starts, because they cannot be read later. They are stored with the run. */
export interface StartRecord {
  /** The last heartbeat of each member, in ms on the cluster's clock. */
  readonly heartbeats: Readonly<Record<string, number | null>>;
  /** The PID of each member's daemon, or null if it was not running. */
  readonly pids: Readonly<Record<string, number | null>>;
}

/** Data accumulated from all probes since the run's last step. */
export interface VerifyHistory {
  readonly start: StartRecord;
  /** Start time of the first probe that found every member ready, or null until then. */
  readonly allReadyAt: number | null;
  /** Distinct heartbeats per member in ascending order, beginning with the one from the start of the run. */
  readonly heartbeats: Readonly<Record<string, readonly number[]>>;
  /**
   * Heartbeats from the first probe that found every member ready. Any later heartbeat proves activity after that
   * point.
   */
  readonly heartbeatsAtReady: Readonly<Record<string, number | null>>;
  /** systemd's `NRestarts` for each member at the time all members were ready. */
  readonly restarts: Readonly<Record<string, number | null>>;
}

/** An unmet condition. `lasting` means that waiting cannot fix it. */
export type UnmetCondition = UnmetCheckParams & { readonly lasting: boolean };

export interface VerificationInput {
  readonly stepTypes: StepTraitsByKind;
  readonly plan: Plan;
  readonly observation: ClusterObservation;
  readonly diagnosis: Diagnosis;
  /** The history, already updated with `observation`. */
  readonly history: VerifyHistory;
  /** The settings that the run changed temporarily have been restored, so they are verified too. */
  readonly areSettingsRestored?: boolean;
}
