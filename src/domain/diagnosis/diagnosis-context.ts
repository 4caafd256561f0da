/**
 * Builds the input of the diagnosis rules: the observation, the chosen nodes table and an assessment of each member.
 * Every rule group takes a `DiagnosisContext` and returns findings. This module produces no findings itself.
 */
import type { ClusterName, MemberName } from '../common/ids.ts';
import {
  UNREADABLE_VERSION,
  type ClusterObservation,
  type LogFact,
  type MemberFacts,
  type MemberObservation,
  type NodeRow,
} from '../observation/observation.ts';
import type { ReleaseTable } from '../observation/release.ts';
import { hasDowngradeFix, getInstalledCount, getRunningCount } from './installed-binary.ts';
import { findDaemonStartTime, isRecentLine, findNewestFatal, findUnrecognizedError } from './log-analysis.ts';
import { relabelLostLeaderErrors } from './lost-leader.ts';
import { getDaemonPhase } from './daemon-phase.ts';
import { chooseNodesTable } from './nodes-table.ts';
import type { ChosenNodesTable, MemberAssessment } from './types.ts';
import { assignHistories, listDeadMembers, type PlacedMember } from '../cluster/history.ts';
import { findClusterPackaging, type Packaging } from '../observation/packaging.ts';

/** A configured member's assessment together with its raw observation. */
export interface MemberContext extends MemberAssessment, PlacedMember {
  readonly observation: MemberObservation;
}

/** A member whose probe returned facts. */
export interface ReachableMember extends MemberContext {
  readonly facts: MemberFacts;
}

export interface DiagnosisContext {
  readonly cluster: ClusterName;
  readonly observation: ClusterObservation;
  readonly pkg: Packaging;
  /** Empty unless the members have the snap, whose builds it describes. */
  readonly releases: ReleaseTable;
  readonly rows: ChosenNodesTable | null;
  /** All configured members, in configuration order. */
  readonly members: readonly MemberContext[];
  /** The members whose probe returned facts. */
  readonly reached: readonly ReachableMember[];
  /** The members that a run has declared dead. Only `dead-members.ts` reports on them. */
  readonly declaredDead: readonly MemberName[];
}

export function buildDiagnosisContext(rawObservation: ClusterObservation, releases: ReleaseTable): DiagnosisContext {
  const observation = relabelLostLeaderErrors({
    ...rawObservation,
    members: rawObservation.members.map(dropFactsIfUnreachable),
  });
  const rows = chooseNodesTable(observation);
  const histories = assignHistories(observation);
  const assessed = observation.members.map((member) => ({
    ...assessMember(member, observation.members, rows, releases),
    observation: member,
    host: member.host,
    facts: member.facts,
    history: histories.get(member.member) ?? 'current',
  }));
  const members = assessed.map((node) => ({ ...node, hasFix: node.hasFix ?? getFixFromSameBuild(node, assessed) }));
  const reached = members.flatMap((member) => {
    const facts = member.observation.facts;
    return facts === null ? [] : [{ ...member, facts }];
  });
  const declaredDead = listDeadMembers(observation);
  const pkg = findClusterPackaging(observation);
  const ownReleases = pkg.hasSnapd ? releases : { releases: [], extensionNames: () => [] };
  return {
    cluster: observation.cluster,
    observation,
    pkg,
    releases: ownReleases,
    rows,
    members,
    reached,
    declaredDead,
  };
}

/**
 * Returns whether the build has LXD's downgrade fix (canonical/lxd#15314), as known from another member with the same
 * revision and architecture, whose log may have revealed it.
 */
function getFixFromSameBuild(own: MemberAssessment, all: readonly MemberAssessment[]): boolean | null {
  const same = all.filter(
    (one) =>
      one.hasFix !== null &&
      one.revision !== null &&
      one.revision === own.revision &&
      one.architecture === own.architecture,
  );
  return same[0]?.hasFix ?? null;
}

/** Returns the time of the probe response on the member's clock, which is also the clock of its log lines. */
export function getMemberTime(observation: MemberObservation): number {
  return observation.at + (observation.facts?.clockOffsetMs ?? 0);
}

/** Discards a member's facts unless its probe succeeded. */
function dropFactsIfUnreachable(member: MemberObservation): MemberObservation {
  return member.reach.kind === 'answered' ? member : { ...member, facts: null };
}

function assessMember(
  own: MemberObservation,
  all: readonly MemberObservation[],
  rows: ChosenNodesTable | null,
  releases: ReleaseTable,
): MemberAssessment {
  const facts = own.facts;
  const row = rows?.rows.find((one) => one.name === own.member) ?? null;
  if (facts === null) return assessUnreachable(own, row);
  const installed = getInstalledCount(own, all, releases);
  return {
    member: own.member,
    reachable: true,
    phase: getDaemonPhase(facts, getMemberTime(own)),
    installed,
    running: getRunningCount(facts),
    row,
    version:
      facts.package?.version ??
      (facts.snap === null || facts.snap.version === UNREADABLE_VERSION ? null : facts.snap.version),
    revision: facts.snap?.revision ?? null,
    architecture: facts.architecture,
    hasFix: hasDowngradeFix(facts, installed, releases),
    instances: facts.instances?.running.length ?? null,
  };
}

function assessUnreachable(own: MemberObservation, row: NodeRow | null): MemberAssessment {
  return {
    member: own.member,
    reachable: false,
    phase: 'unknown',
    installed: null,
    running: null,
    row,
    version: null,
    revision: null,
    architecture: null,
    hasFix: null,
    instances: null,
  };
}

/**
 * Returns the log line that explains why the member is currently offline. Null if the member is online or was stopped
 * cleanly, since any earlier failure is then irrelevant. For a failed unit the cause is returned regardless of its age.
 */
export function findCurrentFatal(node: ReachableMember): LogFact | null {
  const { facts, phase } = node;
  // A daemon exits after a fatal error, so the errors in the log of a frozen one are those of its predecessors.
  if (phase === 'serving' || facts.process?.state === 'suspended') return null;
  const hasFailed = facts.unit?.activeState === 'failed' || facts.stateFile === 'crashed';
  const line = findNewestFatal(facts) ?? (phase === 'crash-looping' || hasFailed ? findUnrecognizedError(facts) : null);
  if (line === null) return null;
  if (phase === 'stopped') return hasFailed ? line : null;
  return isRecentLine(line, getMemberTime(node.observation)) ? line : null;
}

/** Returns how long ago the member's daemon started, or null if neither its process nor its log shows that. */
export function getDaemonAgeMs({ facts, observation }: ReachableMember): number | null {
  const startedAt = findDaemonStartTime(facts);
  return facts.process?.ageMs ?? (startedAt === null ? null : getMemberTime(observation) - startedAt);
}

/** A daemon that has just started may not listen yet, and the leader's next heartbeat is still to come. */
export function hasJustStarted(node: ReachableMember): boolean {
  return (getDaemonAgeMs(node) ?? Number.POSITIVE_INFINITY) < 60_000;
}

export function isStandalone(node: ReachableMember): boolean {
  return node.facts.clustered === false || (node.facts.clustered === null && node.facts.api?.clustered === false);
}

/** A join that fails early leaves the cluster address set, but no raft configuration. */
export function hasNotJoined({ rows }: DiagnosisContext, node: ReachableMember): boolean {
  return node.row === null && (isStandalone(node) || (rows?.source === 'live' && node.facts.raft?.length === 0));
}
