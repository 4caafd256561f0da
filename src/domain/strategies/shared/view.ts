/**
 * What the planner looks at: per configured member its facts and its assessment side by side, and what follows from all of them
 * together (the one binary, the rows above it, who is in which phase). Owns the joining; judges nothing.
 */
import type { ClusterConfig } from '../../observation/cluster.ts';
import type { ChosenRows, DaemonPhase, Diagnosis, InstalledCount, MemberAssessment } from '../../diagnosis/types.ts';
import type { RunId } from '../../common/ids.ts';
import type { ClusterObservation, MemberFacts, NodeRow } from '../../observation/observation.ts';
import type { Undo } from '../../plan/effects.ts';
import type { StepKind, PlanStage } from '../../plan/step.ts';
import type { ReleaseTable } from '../../observation/release.ts';
import { explainLostLeader } from '../../diagnosis/lost-leader.ts';

export interface StrategyInput {
  readonly observation: ClusterObservation;
  readonly diagnosis: Diagnosis;
  readonly cluster: Pick<ClusterConfig, 'name' | 'backups'>;
  readonly releases: ReleaseTable;
  /** The version or revision to go to, for the strategies that take one. */
  readonly to?: string | null;
  /** With `upgrade`: the channel that the members are to follow from then on; null for the one that they follow. */
  readonly channel?: string | null;
  /** With `upgrade`: the head of that channel is not the target, so refreshes must be held. Where unknown, only a downgrade is held. */
  readonly hold?: boolean;
  /** With `rollback`: the run to undo. */
  readonly undo?: Undo | null;
  readonly instances: 'keep' | 'stop';
  /** The number of instances that a person said will stop; null when not said; `at-approval` when the approver will be asked for it. */
  readonly confirmStop: number | 'at-approval' | null;
  /** Null for a plan that is only shown. */
  readonly run: RunId | null;
  /** Planned anew at its start: where any of several members would do, the one that was approved stays. */
  readonly approved?: { readonly stages: readonly PlanStage[] };
}

interface PlannedMember extends MemberAssessment {
  /** Null when it did not answer. */
  readonly facts: MemberFacts | null;
}

/** A member that answered. */
export interface ReachedMember extends PlannedMember {
  readonly facts: MemberFacts;
}

/** What every member's installed binary has; null where they differ or one is unknown. */
interface CommonBinary {
  readonly extensions: number;
  readonly schema: number;
  readonly version: string;
}

export interface PlannerView {
  readonly input: StrategyInput;
  readonly members: readonly PlannedMember[];
  readonly reached: readonly ReachedMember[];
  readonly rows: ChosenRows | null;
  readonly binary: CommonBinary | null;
  /** Rows above the common binary, in states that LXD compares or will compare. */
  readonly stale: readonly NodeRow[];
}

export function viewOf(input: StrategyInput): PlannerView {
  const observation = explainLostLeader(input.observation);
  const members = input.diagnosis.members.map((assessment) => join(observation, assessment));
  const reached = members.flatMap((member) => (member.facts === null ? [] : [{ ...member, facts: member.facts }]));
  const rows = input.diagnosis.rows;
  const binary = commonBinary(members);
  return { input, members, reached, rows, binary, stale: staleRows(rows, binary) };
}

export function inPhase(view: PlannerView, ...phases: readonly DaemonPhase[]): readonly ReachedMember[] {
  return view.reached.filter((member) => phases.includes(member.phase));
}

/** Of several that would do, the one on which the approved plan does it; else the first. */
export function approvedOrFirst(
  { input }: PlannerView,
  kind: StepKind,
  able: readonly ReachedMember[],
): ReachedMember | null {
  const steps = input.approved?.stages.flatMap((stage) => stage.steps) ?? [];
  const approved = steps.find(({ call }) => call.kind === kind)?.member;
  return able.find(({ member }) => member === approved) ?? able[0] ?? null;
}

/** The members of each approved stage of that kind, in order; empty before the approval. */
export function approvedMembers(
  { input, reached }: PlannerView,
  kind: StepKind,
): readonly (readonly ReachedMember[])[] {
  return (input.approved?.stages ?? [])
    .filter(({ steps }) => steps[0]?.call.kind === kind)
    .map(({ steps }) => reached.filter(({ member }) => steps.some((step) => step.member === member)));
}

/** Count, schema, release word and, where they could be read, the names themselves. */
export function isSameBinary(a: MemberAssessment, b: MemberAssessment): boolean {
  if (a.installed === null || b.installed === null) return false;
  return (
    a.installed.extensions === b.installed.extensions &&
    a.installed.schema === b.installed.schema &&
    a.version === b.version &&
    haveSameNames(a.installed, b.installed)
  );
}

function haveSameNames(a: InstalledCount, b: InstalledCount): boolean {
  if (a.names === null || b.names === null) return true;
  return a.names.length === b.names.length && a.names.every((name, index) => name === b.names?.[index]);
}

export function commonBinary(members: readonly PlannedMember[]): CommonBinary | null {
  const first = members[0];
  if (first === undefined || first.installed === null || first.version === null) return null;
  const { extensions, schema } = first.installed;
  if (schema === null || !members.every((member) => isSameBinary(first, member))) return null;
  return { extensions, schema, version: first.version };
}

/** Pending rows are never written: they are a refusal of their own. Evacuated ones count, since LXD's out-of-date check reads them. */
function staleRows(rows: ChosenRows | null, binary: CommonBinary | null): readonly NodeRow[] {
  if (rows === null || binary === null) return [];
  return rows.rows.filter(
    (row) => (row.state === 'created' || row.state === 'evacuated') && row.apiExtensions > binary.extensions,
  );
}

function join(observation: ClusterObservation, assessment: MemberAssessment): PlannedMember {
  const seen = observation.members.find((one) => one.member === assessment.member);
  return { ...assessment, facts: assessment.reachable ? (seen?.facts ?? null) : null };
}
