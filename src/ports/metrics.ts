/**
 * Port for recording metrics for external monitoring. Its methods return immediately and never throw. Metrics contain
 * no run ids or user identities.
 */
import type { FindingKind } from '../domain/finding/finding-kinds.ts';
import type { Severity } from '../domain/finding/finding.ts';
import type { ClusterName, MemberName } from '../domain/common/ids.ts';
import type { StepState } from '../domain/run/run.ts';
import type { MemberState } from '../domain/cluster/member-state.ts';
import type { HostUpdates } from '../domain/diagnosis/host-updates.ts';

/** The result of one cluster probe. */
export interface ProbeMetrics {
  readonly cluster: ClusterName;
  /** Epoch ms. */
  readonly startedAt: number;
  readonly endedAt: number;
  /** Whether every member responded. */
  readonly isComplete: boolean;
  /**
   * Whether every member is online and no open problem marks the cluster as unhealthy. Also false if the state is unknown.
   */
  readonly isHealthy: boolean;
  readonly members: readonly { readonly member: MemberName; readonly state: MemberState }[];
  readonly findings: readonly { readonly kind: FindingKind; readonly severity: Severity }[];
  readonly hosts: readonly HostUpdates[];
}

/** A step on one member, recorded once its outcome is known. */
export interface StepMetrics {
  /** The step type, such as `back-up` or `refresh`. */
  readonly kind: string;
  readonly state: StepState;
  readonly tookMs: number;
}

/** What monitoring made of one probe. */
export interface AlertMetrics {
  readonly cluster: ClusterName;
  /** The findings that warrant an incident, unless they are muted, announced by a run, or part of a snap refresh. */
  readonly alerts: ProbeMetrics['findings'];
  /** The cluster is muted, or a run is executing and nothing is wrong that it has not announced. */
  readonly isSilenced: boolean;
}

export interface Metrics {
  recordAlerts(sample: AlertMetrics): void;
  recordProbe(probe: ProbeMetrics): void;
  /** `failingSince` is in epoch ms, and null after a delivery. */
  recordWebhook(failingSince: number | null): void;
  recordStep(step: StepMetrics): void;
}
