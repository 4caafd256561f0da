/** Port: what is counted for whoever watches Lockstep from outside. Both return at once and never throw. No run ids and no people. */
import type { FindingKind } from '../domain/finding/finding-kinds.ts';
import type { Severity } from '../domain/finding/finding.ts';
import type { ClusterName, MemberName } from '../domain/common/ids.ts';
import type { StepState } from '../domain/run/run.ts';
import type { MemberState } from '../domain/timeline/timeline.ts';

/** What one look at a cluster saw. */
export interface LookFigures {
  readonly cluster: ClusterName;
  /** ms UTC. */
  readonly startedAt: number;
  readonly endedAt: number;
  /** Every member answered. */
  readonly isComplete: boolean;
  /** Every member serves and nothing is out of step; false also where nobody can say. */
  readonly isInStep: boolean;
  readonly members: readonly { readonly member: MemberName; readonly state: MemberState }[];
  readonly findings: readonly { readonly kind: FindingKind; readonly severity: Severity }[];
}

/** A step of a run on one member, once it is known what became of it. */
export interface StepFigures {
  /** As in `back-up`, `refresh`. */
  readonly kind: string;
  readonly state: StepState;
  readonly tookMs: number;
}

export interface Metrics {
  looked(look: LookFigures): void;
  stepped(step: StepFigures): void;
}
