/**
 * Cluster observations and planner shortcuts for the `align-revision` and `planned-downgrade` strategies, which bring
 * all members to one build.
 */
import type { BinaryFacts, ClusterObservation, SnapFacts } from '../../../src/domain/observation/observation.ts';
import type { PlanResult } from '../../../src/domain/remediation/plan-result.ts';
import type { PlanInput } from '../../../src/planner/index.ts';
import { BUILDS, type BuildName } from '../observation/builds.ts';
import { buildObservation, threeMemberSpecs } from '../observation/observation.ts';
import { buildBinaryFacts, type MemberSpec, type ObservationSpec } from '../observation/observation-spec.ts';
import { planAndFormat } from './planning.ts';
import { aSnap } from '../observation/member-facts.ts';

export type MemberOverrides = Readonly<Record<string, Omit<MemberSpec, 'name'>>>;

export function buildSnapFacts(build: BuildName, overrides: Partial<SnapFacts> = {}): SnapFacts {
  const { version, revision, tracking } = BUILDS[build];
  return aSnap({ version, revision, tracking, ...overrides });
}

export function binaryFactsWith(build: BuildName, overrides: Partial<BinaryFacts> = {}): BinaryFacts {
  return { ...buildBinaryFacts(build), ...overrides };
}

export function buildThreeMemberCluster(
  all: Omit<MemberSpec, 'name'>,
  perMember: MemberOverrides = {},
  spec: Partial<ObservationSpec> = {},
): ClusterObservation {
  return buildObservation({ members: threeMemberSpecs(all, perMember), ...spec });
}

/** A healthy cluster on 5.21.3 in which every member still has 5.21.2 on disk. */
export function upgradedCluster(
  perMember: MemberOverrides = {},
  spec: Partial<ObservationSpec> = {},
): ClusterObservation {
  return buildThreeMemberCluster({ build: '5.21.3', kept: ['5.21.2'] }, perMember, spec);
}

/** Overrides the database schema version in every member's copy of the nodes table. */
export function withDatabaseSchema(observation: ClusterObservation, databaseSchema: number | null): ClusterObservation {
  const members = observation.members.map((member) =>
    member.facts?.nodes
      ? { ...member, facts: { ...member.facts, nodes: { ...member.facts.nodes, databaseSchema } } }
      : member,
  );
  return { ...observation, members };
}

export function alignRevisionCase(
  observe: () => ClusterObservation,
  options: Partial<PlanInput> = {},
): () => PlanResult {
  return () => planAndFormat(observe(), { strategy: 'align-revision', ...options });
}

export function plannedDowngradeCase(observe: () => ClusterObservation, to: string | null): () => PlanResult {
  return () => planAndFormat(observe(), { strategy: 'planned-downgrade', to });
}
