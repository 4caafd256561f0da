/**
 * Queries about API extension counts, schema versions and member state that several rules share. LXD's startup check
 * compares only rows of the nodes table with `state=0`, while its out-of-date check also reads evacuated rows.
 */
import { getLastKnown, hasLiveRead, isLive, isPending } from '../../cluster/freshness.ts';
import { hasDatabase } from '../../cluster/liveness.ts';
import type { Severity } from '../../finding/finding.ts';
import type { MemberRow } from '../../observation/observation.ts';
import { findTrack } from '../../observation/release.ts';
import { type DiagnosisContext, findCurrentFatal, hasNotJoined, type ReachableMember } from '../diagnosis-context.ts';
import { getWaitReason, isSkewFailure } from '../facts/log-analysis.ts';
import type { InstalledCount } from '../types.ts';

export interface MeasuredMember extends ReachableMember {
  readonly installed: InstalledCount;
}

/** Returns the reachable members whose installed API extension count is known. A host that has not joined is no member. */
export function listMeasuredMembers(context: DiagnosisContext): readonly MeasuredMember[] {
  return context.reached.flatMap((node) =>
    node.installed === null || hasNotJoined(context, node) ? [] : [{ ...node, installed: node.installed }],
  );
}

/** Returns whether every configured member is reachable and has a known API extension count. */
export function areAllMeasured(context: DiagnosisContext): boolean {
  const joined = context.members.length - context.reached.filter((node) => hasNotJoined(context, node)).length;
  return joined > 0 && listMeasuredMembers(context).length === joined;
}

export interface CommonCount {
  readonly extensions: number;
  /** Null if no member's schema version is known. */
  readonly schema: number | null;
}

/**
 * Returns the API extension count and schema version that all given members share. Null if they differ or the list is
 * empty.
 */
export function findCommonCount(nodes: readonly MeasuredMember[]): CommonCount | null {
  const first = nodes[0];
  if (first === undefined) return null;
  if (nodes.some((node) => node.installed.extensions !== first.installed.extensions)) return null;
  const schemas = new Set(nodes.map((node) => node.installed.schema).filter((schema) => schema !== null));
  if (schemas.size > 1) return null;
  return { extensions: first.installed.extensions, schema: [...schemas][0] ?? null };
}

/**
 * Returns the API extension count that a member currently presents to the cluster: that of the running daemon if it is
 * online, otherwise that of the installed binary. Includes LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS, because LXD applies it
 * to the nodes table and version checks.
 */
export function getEffectiveCount(node: MeasuredMember): number {
  const bump = node.facts.extensionBump ?? 0;
  const count =
    node.phase === 'serving' ? (node.running?.extensions ?? node.installed.extensions) : node.installed.extensions;
  return count + bump;
}

/** Returns the rows of the nodes table that a starting daemon compares its own version with. */
export function listComparedRows(context: DiagnosisContext): readonly MemberRow[] {
  return (context.rows?.rows ?? []).filter((row) => ['created', 'unknown'].includes(getLastKnown(row).state));
}

/**
 * Returns the rows of the nodes table with the same schema version as `common` but a higher API extension count.
 * Includes evacuated rows and excludes pending rows.
 */
export function listRowsAbove(context: DiagnosisContext, common: CommonCount): readonly MemberRow[] {
  return (context.rows?.rows ?? []).filter(
    (row) =>
      !isPending(row) &&
      row.apiExtensions > common.extensions &&
      (common.schema === null || row.schema === common.schema),
  );
}

/** Returns whether the database or any row of the nodes table has a newer schema version than `schema`. */
export function hasNewerSchema(context: DiagnosisContext, schema: number | null): boolean {
  if (schema === null || context.rows === null) return false;
  return getHighestSchema(context) > schema;
}

export function getHighestSchema(context: DiagnosisContext): number {
  const rows = context.rows;
  if (rows === null) return 0;
  return Math.max(rows.databaseSchema ?? 0, ...rows.rows.map((row) => row.schema));
}

/** Returns whether the cluster works at least partially: a member is online and the nodes table was read live. */
export function isClusterOperational(context: DiagnosisContext): boolean {
  return hasDatabase(context) && isLive(context.rows);
}

/** A problem on some members is a warning while the cluster still works, and critical otherwise. */
export function getOutageSeverity(context: DiagnosisContext): Severity {
  return isClusterOperational(context) ? 'warning' : 'critical';
}

/**
 * Every query of the global database goes through the leader. A daemon that waits for the other members' versions has
 * read them there.
 */
export function hasReachedLeader(node: ReachableMember): boolean {
  return hasLiveRead(node) || (node.phase === 'waiting' && getWaitReason(node.facts) === 'versions');
}

/** Returns whether the member's start is waiting or has failed because of the other members' rows in the nodes table. */
export function isBlockedBySkew(node: ReachableMember): boolean {
  return node.phase === 'waiting' || isSkewFailure(findCurrentFatal(node));
}

/**
 * Returns the API extensions that a build with `higherCount` extensions has and the binary of `older` lacks, or an
 * empty list if either list is unknown. Names read from members take precedence over the release table. Extension lists
 * are append-only only within an LTS series, so this is a set difference rather than a slice.
 */
export function listMissingExtensions(
  context: DiagnosisContext,
  older: ReachableMember | undefined,
  higherCount: number,
): readonly string[] {
  const installedNames = older?.installed?.names ?? [];
  if (older === undefined || installedNames.length === 0) return [];
  const wantedNames = findExtensionsByCount(context, older, higherCount);
  const installedSet = new Set(installedNames);
  return wantedNames.filter((name) => !installedSet.has(name));
}

function findExtensionsByCount(context: DiagnosisContext, older: ReachableMember, count: number): readonly string[] {
  const schema = older.installed?.schema ?? null;
  for (const node of context.reached) {
    if (node.installed?.extensions === count && node.installed.names !== null) return node.installed.names;
    const api = node.facts.api?.extensions;
    if (api?.length === count) return api;
    const retained = node.facts.binaries.find((one) => one.extensions === count && one.names?.length === count);
    if (retained?.names) return retained.names;
  }
  const series = older.version === null ? null : (findTrack(context.releases, older.version)?.series ?? null);
  const release = context.releases.releases.find(
    (one) => one.extensions === count && one.series === series && (schema === null || one.schema === schema),
  );
  return release === undefined ? [] : context.releases.extensionNames(release.version);
}
