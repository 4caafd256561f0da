/** The planner's context: the diagnosis's context, the request, and the members' common LXD binary. */
import type { StepKind } from '../../domain/plan/step-kinds.ts';
import type { RunId } from '../../domain/common/ids.ts';
import type { Diagnosis, InstalledCount, MemberAssessment } from '../../domain/diagnosis/types.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type {
  DaemonPhase,
  ClusterObservation,
  MemberObservation,
  NodeRow,
} from '../../domain/observation/observation.ts';
import type { RaftLogObservation } from '../../domain/observation/raft-log.ts';
import type { ReleaseTable } from '../../domain/observation/release.ts';
import type { RollbackTarget } from '../../domain/plan/effects.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import type { MaintenanceObservation } from '../../domain/observation/maintenance-facts.ts';
import type { StagedUpdates } from '../../domain/plan/operations/host-updates.ts';
import type { PlannedOperation } from '../../domain/plan/operations/requests.ts';
import { withoutStaleEntries } from './stale-entries.ts';
import { getLastKnown } from '../../domain/cluster/freshness.ts';
import {
  type ReachableMember,
  type MemberContext,
  type DiagnosisContext,
  getDiagnosisContext,
} from '../../domain/diagnosis/diagnosis-context.ts';

export interface OwnHost {
  readonly hostname: string;
  readonly bootId: string | null;
}

export interface StrategyInput {
  readonly observation: ClusterObservation;
  readonly diagnosis: Diagnosis;
  readonly cluster: Pick<ClusterConfig, 'name' | 'backups' | 'reboot'>;
  /** The host on which Lockstep runs, which a plan must not stop. */
  readonly ownHost?: OwnHost;
  readonly releases: ReleaseTable;
  /** The facts for the stop gate. They are read only for an operation that needs them. */
  readonly maintenance?: MaintenanceObservation;
  /** The members' raft logs. They are read only for an operation that needs them. */
  readonly raftLogs?: RaftLogObservation;
  /** For `update-hosts`: what its hosts have staged. */
  readonly updates?: StagedUpdates;
  /** The request has a start time. It is not set when an approved plan is checked again. */
  readonly isScheduled?: boolean;
  /** The target version or revision, for strategies that accept one. */
  readonly to?: string | null;
  /** For `upgrade`: the snap channel to track afterward, or null to keep the current one. */
  readonly channel?: string | null;
  /**
   * For `upgrade`: refreshes must be held because the channel's latest revision is not the target. If unset, refreshes
   * are held only for a downgrade.
   */
  readonly hold?: boolean;
  /** For `rollback`: the run to undo. */
  readonly undo?: RollbackTarget | null;
  readonly instances: 'keep' | 'stop';
  /**
   * The number of instances that the user confirmed will stop. Null if unconfirmed, or `at-approval` if the approver
   * will be asked to confirm it.
   */
  readonly confirmStop: number | 'at-approval' | null;
  /** How long the gate that is being evaluated has been closed. Absent at planning and at the start of a run. */
  readonly gateWaitedMs?: number;
  /** Null for a dry run. */
  readonly run: RunId | null;
  /**
   * The approved plan, when replanning at the start of a run. Where any of several members would work, the member that
   * the approved plan uses is kept.
   */
  readonly approved?: { readonly stages: readonly PlanStage[]; readonly operation?: PlannedOperation };
}

export type ReachedMember = ReachableMember;

/** The properties of the LXD binary that is installed on every member. */
interface CommonBinary {
  readonly extensions: number;
  readonly schema: number;
  readonly version: string;
}

export interface PlannerContext extends DiagnosisContext {
  /** Its observation and diagnosis leave out the stale entries. */
  readonly input: StrategyInput;
  /** The configured members that are no longer in the cluster. */
  readonly staleEntries: readonly MemberObservation[];
  readonly binary: CommonBinary | null;
  /**
   * Rows of the nodes table that record more API extensions than the members' common binary has, in states that LXD's
   * version check considers.
   */
  readonly stale: readonly NodeRow[];
}

export function buildPlannerContext(probed: StrategyInput): PlannerContext {
  const input = { ...probed, ...withoutStaleEntries(probed) };
  const shared = getDiagnosisContext(probed.observation, probed.releases);
  const isKept = ({ member }: Pick<MemberContext, 'member'>): boolean =>
    input.diagnosis.members.some((one) => one.member === member);
  const members = shared.members.filter(isKept);
  const binary = findCommonBinary(members);
  return {
    ...shared,
    input,
    observation: { ...shared.observation, members: shared.observation.members.filter(isKept) },
    staleEntries: probed.observation.members.filter((one) => !input.observation.members.includes(one)),
    members,
    // The view of the links is cached by this array.
    reached: members.length === shared.members.length ? shared.reached : shared.reached.filter(isKept),
    binary,
    stale: binary === null ? [] : listRowsAhead(shared, binary.extensions),
  };
}

export function inPhase(context: PlannerContext, ...phases: readonly DaemonPhase[]): readonly ReachedMember[] {
  return context.reached.filter((member) => phases.includes(member.phase));
}

/** Selects the candidate on which the approved plan runs this kind of step, or else the first candidate. */
export function selectApprovedOrFirst(
  { input }: PlannerContext,
  kind: StepKind,
  candidates: readonly ReachedMember[],
): ReachedMember | null {
  const steps = input.approved?.stages.flatMap((stage) => stage.steps) ?? [];
  const approved = steps.find(({ call }) => call.kind === kind)?.member;
  return candidates.find(({ member }) => member === approved) ?? candidates[0] ?? null;
}

/** Lists the members of each approved stage with this kind of step, in order. Empty before approval. */
export function listApprovedMembers(
  { input, reached }: PlannerContext,
  kind: StepKind,
): readonly (readonly ReachedMember[])[] {
  return (input.approved?.stages ?? [])
    .filter(({ steps }) => steps[0]?.call.kind === kind)
    .map(({ steps }) => reached.filter(({ member }) => steps.some((step) => step.member === member)));
}

export function isSameBinary(a: MemberAssessment, b: MemberAssessment): boolean {
  return a.version === b.version && haveSameMeasurements(a, b);
}

/** Compares the API extension count and schema, and also the extension names if they could be read. */
export function haveSameMeasurements(a: MemberAssessment, b: MemberAssessment): boolean {
  if (a.installed === null || b.installed === null) return false;
  return (
    a.installed.extensions === b.installed.extensions &&
    a.installed.schema === b.installed.schema &&
    haveSameNames(a.installed, b.installed)
  );
}

function haveSameNames(a: InstalledCount, b: InstalledCount): boolean {
  if (a.names === null || b.names === null) return true;
  return a.names.length === b.names.length && a.names.every((name, index) => name === b.names?.[index]);
}

export function findCommonBinary(members: readonly MemberContext[]): CommonBinary | null {
  const first = members[0];
  if (first === undefined || first.installed === null || first.version === null) return null;
  const { extensions, schema } = first.installed;
  if (schema === null || !members.every((member) => isSameBinary(first, member))) return null;
  return { extensions, schema, version: first.version };
}

/**
 * Pending rows of the nodes table are never updated and cause their own refusal. Evacuated rows are included, because
 * LXD's out-of-date check reads them.
 */
export function listRowsAhead({ rows }: DiagnosisContext, extensions: number): readonly NodeRow[] {
  return (rows?.rows.map(getLastKnown) ?? []).filter(
    (row) => (row.state === 'created' || row.state === 'evacuated') && row.apiExtensions > extensions,
  );
}
