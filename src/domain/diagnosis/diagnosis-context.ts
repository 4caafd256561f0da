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
import { hasDowngradeFix, getInstalledCount, getRunningCount } from './facts/installed-binary.ts';
import {
  RAFT_ERROR_PATTERNS,
  findDaemonStartTime,
  isRecentLine,
  findNewestFatal,
  findUnrecognizedError,
} from './facts/log-analysis.ts';
import { relabelLostLeaderErrors } from './facts/lost-leader.ts';
import { getDaemonPhase } from './facts/daemon-phase.ts';
import { chooseNodesTable } from './facts/nodes-table.ts';
import type { ChosenNodesTable, MemberAssessment } from './types.ts';
import { assignHistories, listDeadMembers, type PlacedMember } from '../cluster/history.ts';
import { findRaftEntry } from '../cluster/raft.ts';
import { findClusterPackaging, type Packaging } from '../observation/packaging.ts';
import {
  getMemberTime,
  getOfflineThresholdMs,
  type Heartbeat,
  readHeartbeats,
  findLiveRow,
  isLive,
  isPending,
  findHealing,
  MAX_CLOCK_SKEW_MS,
} from '../cluster/freshness.ts';

/** A configured member's assessment together with its raw observation. */
export interface MemberContext extends MemberAssessment, PlacedMember {
  readonly observation: MemberObservation;
  /** Null unless the nodes table was read live. */
  readonly liveRow: NodeRow | null;
  /** Null if its age is unknown. */
  readonly heartbeat: Heartbeat | null;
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
  /** By row name, also for the rows of members that are not configured. */
  readonly heartbeats: ReadonlyMap<string, Heartbeat>;
  readonly offlineThresholdMs: number;
  /** All configured members, in configuration order. */
  readonly members: readonly MemberContext[];
  /** The members whose probe returned facts. */
  readonly reached: readonly ReachableMember[];
  /** The members that a run has declared dead. Only `dead-members.ts` reports on them. */
  readonly declaredDead: readonly MemberName[];
}

const CONTEXTS = new WeakMap<ClusterObservation, readonly [ReleaseTable, DiagnosisContext]>();

/** Builds the context once per observation. The rules, the planner and the stop gate share it. */
export function getDiagnosisContext(observation: ClusterObservation, releases: ReleaseTable): DiagnosisContext {
  const [builtWith, built] = CONTEXTS.get(observation) ?? [];
  const context = built !== undefined && builtWith === releases ? built : buildDiagnosisContext(observation, releases);
  CONTEXTS.set(observation, [releases, context]);
  return context;
}

export function buildDiagnosisContext(rawObservation: ClusterObservation, releases: ReleaseTable): DiagnosisContext {
  const probed = { ...rawObservation, members: rawObservation.members.map(dropFactsIfUnreachable) };
  const rows = chooseNodesTable(probed);
  const observation = relabelLostLeaderErrors(probed, rows, releases);
  const histories = assignHistories(observation);
  const declaredDead = listDeadMembers(observation);
  const living = observation.members.filter(({ member }) => !declaredDead.includes(member));
  const heartbeats = readHeartbeats(living, rows);
  const assessed = observation.members.map((member) => ({
    ...assessMember(member, observation.members, rows, releases),
    observation: member,
    host: member.host,
    facts: member.facts,
    liveRow: findLiveRow(rows, member.member),
    heartbeat: heartbeats.get(member.member) ?? null,
    history: histories.get(member.member) ?? 'current',
  }));
  const members = assessed.map((node) => ({ ...node, hasFix: node.hasFix ?? getFixFromSameBuild(node, assessed) }));
  const pkg = findClusterPackaging(observation);
  return {
    cluster: observation.cluster,
    observation,
    pkg,
    releases: pkg.hasSnapd ? releases : { releases: [], extensionNames: () => [] },
    rows,
    heartbeats,
    offlineThresholdMs: getOfflineThresholdMs(living),
    members,
    reached: members.filter((member): member is ReachableMember => member.facts !== null),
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
  const { member, facts } = own;
  const installed = facts === null ? null : getInstalledCount(own, all, releases);
  const snapVersion = facts?.snap?.version === UNREADABLE_VERSION ? null : facts?.snap?.version;
  return {
    member,
    reachable: facts !== null,
    phase: facts === null ? 'unknown' : getDaemonPhase(facts, getMemberTime(own)),
    installed,
    running: facts === null ? null : getRunningCount(facts),
    row: rows?.rows.find(({ name }) => name === member) ?? null,
    version: facts?.package?.version ?? snapVersion ?? null,
    revision: facts?.snap?.revision ?? null,
    architecture: facts?.architecture ?? null,
    hasFix: facts === null ? null : hasDowngradeFix(facts, installed, releases),
    instances: facts?.instances?.running.length ?? null,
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
  if (RAFT_ERROR_PATTERNS.has(line.pattern) && hasOpenedDatabase(node, line)) return null;
  if (phase === 'stopped') return hasFailed ? line : null;
  return isRecentLine(line, getMemberTime(node.observation)) ? line : null;
}

/** Damaged raft files end a daemon within its first seconds. */
const RAFT_FAILURE_MS = 20_000;

/** Whether a daemon that started after `failure` has outlived the reading of its raft files, as after a resync. */
function hasOpenedDatabase({ facts, phase, observation }: ReachableMember, failure: LogFact): boolean {
  const ageMs = facts.process?.ageMs ?? 0;
  return (
    phase === 'waiting' && ageMs > RAFT_FAILURE_MS && (failure.at ?? Infinity) < getMemberTime(observation) - ageMs
  );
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

/** Whether the host is known to have no copy of a cluster's database. */
export function isErased(node: ReachableMember): boolean {
  return isStandalone(node) || node.facts.install === 'absent';
}

/**
 * Returns the cluster address under which the cluster still lists a host that now has a standalone server. Without a
 * quorum there may be no nodes table, but every other member has the raft configuration.
 */
export function findFormerAddress({ rows, reached }: DiagnosisContext, node: ReachableMember): string | null {
  if (!isStandalone(node)) return null;
  if (rows !== null) return node.row === null || isPending(node.row) ? null : node.row.address;
  const entries = reached.flatMap(({ facts }) => facts.raft ?? []);
  return findRaftEntry(node, entries)?.address ?? null;
}

/** A join that fails early leaves the cluster address set, but no raft configuration. */
export function hasNotJoined({ rows }: DiagnosisContext, node: ReachableMember): boolean {
  return node.row === null && (isStandalone(node) || (isLive(rows) && node.facts.raft?.length === 0));
}

/**
 * Whether the member's heartbeat proves that it was running after `time`. The last heartbeat of a host that has just lost
 * its power is recent too. With automatic healing, a heartbeat may have been written to defer that.
 */
export function hasHeartbeatSince(
  { rows, reached }: DiagnosisContext,
  { heartbeat }: MemberContext,
  time: number,
): boolean {
  if (rows === null || heartbeat === null || heartbeat.isLate || findHealing(reached) !== null) return false;
  return heartbeat.ageMs >= -MAX_CLOCK_SKEW_MS && rows.at - heartbeat.ageMs > time;
}
