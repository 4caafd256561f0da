/** Types for the dependencies that the composition root passes to the engine. */
import type { IncidentVerdict } from '../domain/incident/incident-record.ts';
import type { ClusterName, RunId } from '../domain/common/ids.ts';
import type { StepNote } from '../domain/timeline/run-details.ts';
import type { ClusterConfig } from '../domain/observation/cluster-config.ts';
import type { ClusterObservation } from '../domain/observation/observation.ts';
import type { ReleaseTable } from '../domain/observation/release.ts';
import type { PlanStep } from '../domain/plan/step.ts';
import type { ApprovalScope, ApprovalStatus } from '../domain/run/admission.ts';
import type { Run } from '../domain/run/run.ts';
import type { Store } from '../ports/store.ts';
import type { Clock, Log, Timers } from '../ports/system.ts';
import type { Transport } from '../ports/transport.ts';
import type { Failpoints } from './failpoints.ts';
import type { LeaseClient } from './lease/client.ts';
import type { MaintenanceReader } from '../probe/maintenance-reader.ts';
import type { RaftLogReader } from '../probe/raft-log-reader.ts';
import type { ProbeResult } from '../planner/inconclusive.ts';
import type { Triage } from '../domain/remediation/triage.ts';

/** The interpreted result of a step. */
export interface StepVerdict {
  readonly kind: 'done' | 'failed' | 'unknown';
  readonly note: StepNote;
}

/** The result of a postcondition check for a step whose outcome is unknown. */
export interface PostconditionResult {
  readonly kind: 'done' | 'not-done' | 'unknown';
  readonly note: StepNote;
}

/** Interprets what a step or its postcondition check printed. */
export interface StepCatalog {
  readStep(step: PlanStep, stdout: Uint8Array, exitCode: number): StepVerdict;
  readCheck(step: PlanStep, stdout: Uint8Array, exitCode: number): PostconditionResult;
}

export interface RunnerDeps {
  readonly store: Store;
  readonly transport: Transport;
  readonly prober: {
    probe(cluster: ClusterConfig, options?: { readonly timeoutMs?: number }): Promise<ClusterObservation>;
  };
  /** Without it, every stop gate is closed. */
  readonly maintenance?: MaintenanceReader;
  /** Without it, every raft log is unknown. */
  readonly raftLogs?: RaftLogReader;
  readonly catalog: StepCatalog;
  readonly leaseClient: LeaseClient;
  readonly releases: ReleaseTable;
  readonly findCluster: (name: ClusterName) => ClusterConfig | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  readonly codeVersion: string;
  readonly failpoints: Failpoints;
  /** Evaluates the run's approvals against the current roles. */
  readonly checkApprovals: (run: Run, scope: ApprovalScope) => Promise<ApprovalStatus>;
  /** Records the probe that has verified a run. Returns the verdict on the cluster's incident, if Lockstep may change that. */
  readonly recordProbe?: (
    cluster: ClusterConfig,
    result: ProbeResult & { readonly diagnosis: Triage },
  ) => Promise<IncidentVerdict | null>;
  /** Called after each commit that changes the content of a card. */
  readonly onChange: () => void;
  /**
   * Posts a message to the threads of the run's chat cards immediately, without writing to the database. Never throws.
   */
  readonly notify: (run: RunId, message: string) => void;
  /**
   * Called when a run's worker has failed and the failure could not be recorded. Only a new process can recover the
   * run.
   */
  readonly onOrphaned: (run: RunId) => void;
}
