/**
 * Plans a version change: which members are refreshed to which revision, and how the nodes table must be corrected
 * afterward. A refreshed daemon writes its own row at startup. Without the downgrade fix (canonical/lxd#15314, in LXD
 * 5.21.4 and 6.4), it can do so only if no other row records a newer version.
 */
import { findInstalledBinary, isBinaryReplaced } from '../../domain/diagnosis/facts/installed-binary.ts';
import type { PatchParams } from '../../domain/plan/step-kinds.ts';
import type { TargetRefusalParams } from '../../domain/plan/refusal-params.ts';
import type { NodeRow } from '../../domain/observation/observation.ts';
import { getPlatform } from '../../domain/observation/package-version.ts';
import { uniqueAscending } from './patch.ts';
import {
  listRowsAhead,
  selectApprovedOrFirst,
  inPhase,
  type PlannerContext,
  type ReachedMember,
} from './planner-context.ts';
import { resolveNewestTarget, resolveRequestedTarget, type TargetBuild } from './target-build.ts';
import { withCurrentSchema, type PlannedTargets } from './targets.ts';
import { servesDatabase } from '../../domain/cluster/liveness.ts';

export interface MemberVersionChange {
  readonly member: ReachedMember;
  readonly revision: string;
}

/**
 * How the nodes table is corrected after the version change:
 * - `none`: the daemons correct it when they start.
 * - `sql`: with live SQL, through a member that already has the target build and stays online.
 * - `patch`: with a patch file, because all members restart and none can pass the version check.
 * - `stuck`: the rows need correcting, but neither method is available.
 */
type RowFix = 'none' | 'sql' | 'patch' | 'stuck';

export interface VersionChange {
  readonly target: TargetBuild;
  readonly changing: readonly MemberVersionChange[];
  /** Members for whose architecture no target revision is known. */
  readonly withoutRevision: readonly ReachedMember[];
  readonly rowFix: RowFix;
  /** Rows of the nodes table that record more API extensions than the target build has. */
  readonly rowsAhead: readonly NodeRow[];
}

export type VersionChangeResult =
  | { readonly kind: 'move'; readonly change: VersionChange }
  | { readonly kind: 'unknown'; readonly reason: TargetRefusalParams };

/** Plans a change to the requested version, or else to the newest build that any member has. */
export function resolveVersionChange(context: PlannerContext): VersionChangeResult {
  const to = context.input.to ?? null;
  const result = to === null ? resolveNewestTarget(context) : resolveRequestedTarget(context, to);
  return result.kind === 'unknown' ? result : { kind: 'move', change: buildVersionChange(context, result.target) };
}

export function requireVersionChange(context: PlannerContext): VersionChange {
  const result = resolveVersionChange(context);
  if (result.kind === 'unknown') throw new Error(`version change was planned without a target: ${result.reason.of}`);
  return result.change;
}

export function buildVersionChange(context: PlannerContext, target: TargetBuild): VersionChange {
  const notOnTarget = context.reached.filter((member) => !hasTargetBuild(member, target));
  const changing = notOnTarget.flatMap((member) => {
    const revision = findTargetRevision(target, member);
    return revision === undefined ? [] : [{ member, revision }];
  });
  const rowsAhead = context.pkg.comparesExtensionCount ? listRowsAhead(context, target.extensions) : [];
  return {
    target,
    changing,
    withoutRevision: notOnTarget.filter((member) => !changing.some((one) => one.member === member)),
    rowFix: selectRowFix(context, target, changing, rowsAhead),
    rowsAhead,
  };
}

function findTargetRevision({ revisions }: TargetBuild, member: ReachedMember): string | undefined {
  return revisions.get(getStagedPlatform(member));
}

/** Members with the same result must stage the same file. */
export function getStagedPlatform({ architecture, facts }: ReachedMember): string {
  return getPlatform({ architecture, version: facts.staged?.version ?? null });
}

/** A package's daemon is restarted when the package is configured, so one that waits for the others is the new one. */
function hasTargetBuild(member: ReachedMember, target: TargetBuild): boolean {
  const { revision, installed, facts, phase } = member;
  if (facts.package?.isConfigured === false && phase !== 'waiting') return false;
  if (isBinaryReplaced(facts)) return false;
  const own = facts.package?.version ?? revision;
  return findTargetRevision(target, member) === own && installed?.extensions === target.extensions;
}

/** Returns the highest schema version of the installed binaries' local databases, or 0 if none is known. */
export function getLocalSchema({ reached }: PlannerContext): number {
  return Math.max(0, ...reached.map(({ facts }) => findInstalledBinary(facts)?.localSchema ?? 0));
}

/**
 * A single row of the nodes table that is ahead of the target build needs no fix if its own member is refreshed,
 * because a daemon writes its row before it compares versions.
 */
function selectRowFix(
  context: PlannerContext,
  target: TargetBuild,
  changing: readonly MemberVersionChange[],
  rowsAhead: readonly NodeRow[],
): RowFix {
  if (rowsAhead.length === 0 || target.hasFix === true) return 'none';
  if (rowsAhead.length === 1 && changing.some(({ member }) => member.row?.id === rowsAhead[0]?.id)) return 'none';
  if (findUnchangedWriter(context, changing) !== null) return 'sql';
  const staying = inPhase(context, 'serving').filter((member) => !changing.some((one) => one.member === member));
  return staying.length === 0 ? 'patch' : 'stuck';
}

/**
 * Lists the members to refresh that have a stuck snapd change. The change waits for LXD, which waits for the other
 * members, and snapd accepts no other change in the meantime.
 */
export function listStuckMembers(changing: readonly MemberVersionChange[]): readonly ReachedMember[] {
  return changing
    .map(({ member }) => member)
    .filter(
      ({ phase, facts }) =>
        phase === 'waiting' && (facts.changes ?? []).some(({ status }) => STUCK_STATUSES.has(status)),
    );
}

const STUCK_STATUSES: ReadonlySet<string> = new Set(['Doing', 'Abort']);

/** Returns a member that already has the target build, stays online, and can read the live database. */
export function findUnchangedWriter(
  context: PlannerContext,
  changing: readonly MemberVersionChange[],
): ReachedMember | null {
  const candidates = context.reached.filter(
    (member) => servesDatabase(member) && !changing.some((one) => one.member === member),
  );
  return selectApprovedOrFirst(context, 'run-sql', candidates);
}

export function buildRowFixParams({ target, rowsAhead }: VersionChange, lifetimeS: number): PatchParams {
  return {
    target: target.extensions,
    schema: target.schema,
    rowIds: uniqueAscending(rowsAhead.map(({ id }) => id)),
    oldCounts: uniqueAscending(rowsAhead.map(({ apiExtensions }) => apiExtensions)),
    lifetimeS,
  };
}

/**
 * Builds the verification targets. The database is migrated to the target's schema as soon as a member starts with that
 * build.
 */
export function buildVersionChangeTargets(context: PlannerContext, { target }: VersionChange): PlannedTargets {
  const { targets, databaseSchema } = withCurrentSchema(
    context,
    context.reached.flatMap(({ member, row }) =>
      row === null ? [] : [{ member, rowId: row.id, extensions: target.extensions, schema: target.schema }],
    ),
  );
  return { targets, databaseSchema: Math.max(databaseSchema, target.schema) };
}

export function includesDowngrade({ changing, target }: VersionChange): boolean {
  return changing.some(({ member }) => (member.installed?.extensions ?? 0) > target.extensions);
}
