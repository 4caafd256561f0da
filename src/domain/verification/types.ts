/** Types for verifying the final state of a run: the input, the observation history and the unmet conditions. */
import type { MemberName } from '../common/ids.ts';
import type { Diagnosis } from '../diagnosis/types.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import type { Baseline } from '../plan/baseline.ts';
import type { Plan } from '../plan/plan.ts';
import type { RunInstanceRecord } from '../run/instance-record.ts';
import type { UnmetCheckParams } from '../timeline/run-details.ts';

/** Values captured when the run starts, because they cannot be read later. They are stored with the run. */
export interface StartRecord {
  /** The last heartbeat of each member, in ms on the cluster's clock. */
  readonly heartbeats: Readonly<Record<string, number | null>>;
  /** The PID of each member's daemon, or null if it was not running. */
  readonly pids: Readonly<Record<string, number | null>>;
  readonly bootIds: Readonly<Record<string, string | null>>;
  readonly instances: readonly InstanceAtStart[];
  /** The instances that already ran twice or on the wrong member, or lacked their disk. Absent if there were none. */
  readonly misplaced?: readonly string[];
}

export interface InstanceAtStart {
  readonly member: MemberName;
  readonly pid: number;
  /** The process name. */
  readonly name: string;
  /** The cluster was known to have a record of it. Only then does a missing record show that it was deleted. */
  readonly isRecorded: boolean;
}

export interface InstanceEvidence {
  readonly start: StartRecord;
  readonly baseline: Baseline;
  /** Already updated with `observation`. */
  readonly record: RunInstanceRecord;
  readonly observation: ClusterObservation;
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
  /** The instances that could not be judged in any probe so far. Absent until one has read the records. */
  readonly unsettled?: readonly string[] | undefined;
}

/** An unmet condition. `lasting` means that waiting cannot fix it. */
export type UnmetCondition = UnmetCheckParams & { readonly lasting: boolean };

export interface VerificationInput {
  readonly plan: Plan;
  readonly observation: ClusterObservation;
  readonly diagnosis: Diagnosis;
  /** The history, already updated with `observation`. */
  readonly history: VerifyHistory;
  /** The same holds for the record. */
  readonly instanceRecord: RunInstanceRecord;
  /** The settings that the run changed temporarily have been restored, so they are verified too. */
  readonly areSettingsRestored?: boolean;
}
