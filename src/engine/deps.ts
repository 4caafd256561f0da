/** What the engine is given by the composition root. Types alone. */
import type { ClusterConfig } from '../domain/observation/cluster.ts';
import type { ClusterName, MemberName, RunId } from '../domain/common/ids.ts';
import type { ClusterObservation } from '../domain/observation/observation.ts';
import type { PlanStep } from '../domain/plan/step.ts';
import type { ReleaseTable } from '../domain/observation/release.ts';
import type { Run } from '../domain/run/run.ts';
import type { ApprovalScope, ApprovalStatus } from '../domain/run/admission.ts';
import type { StepSays } from '../domain/message-params/step.ts';
import type { Store } from '../ports/store.ts';
import type { Clock, Log, Timers } from '../ports/system.ts';
import type { Transport } from '../ports/transport.ts';
import type { Failpoints } from './failpoints.ts';
import type { Markers } from './lease/client.ts';

/** What a member's answer to a step means. */
export interface StepVerdict {
  readonly kind: 'done' | 'failed' | 'unknown';
  readonly note: StepSays;
}

/** What a look at a member says of a step whose outcome was lost. */
export interface LookVerdict {
  readonly kind: 'done' | 'not-done' | 'unknown';
  readonly note: StepSays;
}

/** The step catalogue as the engine needs it. The texts of steps themselves are in the run: what was approved is what is sent. */
export interface Catalogue {
  readStep(step: PlanStep, stdout: Uint8Array, exitCode: number): StepVerdict;
  /** Read-only text that tells whether the step's effect is there. */
  lookText(step: PlanStep): string;
  readLook(step: PlanStep, stdout: Uint8Array, exitCode: number): LookVerdict;
}

export interface RunnerDeps {
  readonly store: Store;
  readonly transport: Transport;
  readonly prober: {
    probe(cluster: ClusterConfig, options?: { readonly timeoutMs?: number }): Promise<ClusterObservation>;
  };
  readonly catalogue: Catalogue;
  readonly markers: Markers;
  readonly releases: ReleaseTable;
  readonly findCluster: (name: ClusterName) => ClusterConfig | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  readonly codeVersion: string;
  readonly failpoints: Failpoints;
  /** Judges the run's approvals by the roles of this moment. */
  readonly checkApprovals: (run: Run, scope: ApprovalScope) => Promise<ApprovalStatus>;
  /** Called after each commit that changed what cards show. */
  readonly onChange: () => void;
  /** Says something in the threads of the run's cards at once, where nothing can be written down. Never throws. */
  readonly tell: (run: RunId, words: string) => void;
  /** Nobody works on that run any longer, and not even that could be written: only another process can take it up. */
  readonly onStranded: (run: RunId) => void;
}

export interface ResumeRequest {
  readonly run: RunId;
  readonly verdict: 'retry' | 'done';
  /** Null means every step that failed or is unknown. */
  readonly step: string | null;
  readonly member: MemberName | null;
  /** As described. */
  readonly by: string;
  /** Set for a person whose word counts only for what the verification asks for again: another one may be open by now. */
  readonly onlyLight?: true;
}
