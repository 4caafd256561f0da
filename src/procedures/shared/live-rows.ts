/**
 * Determines which rows of the nodes table to correct in the live database, and through which member. An online
 * member's row gets the API extension count of its running daemon. The row of a crash-looping or stopped member gets
 * the count of its installed binary. A waiting member is skipped, because it rewrites its own row within a minute.
 */
import type { PatchParams } from '../../domain/plan/step-kinds.ts';
import { groupBy } from './builds.ts';
import { uniqueAscending } from './patch.ts';
import { selectApprovedOrFirst, inPhase, type PlannerContext, type ReachedMember } from './planner-context.ts';
import { servesDatabase } from '../../domain/cluster/liveness.ts';
import { getLastKnown } from '../../domain/cluster/freshness.ts';
import type { MemberRow } from '../../domain/observation/observation.ts';

export interface IncorrectRow {
  readonly member: ReachedMember;
  readonly row: MemberRow;
  /** The API extension count that the row should record. */
  readonly count: number;
}

/** Returns an online member that can read the live database, or null if there is none. */
export function findLiveWriter(context: PlannerContext): ReachedMember | null {
  return selectApprovedOrFirst(context, 'run-sql', context.reached.filter(servesDatabase));
}

export function requireLiveWriter(context: PlannerContext): ReachedMember {
  const writer = findLiveWriter(context);
  if (writer === null) throw new Error('sql-live was planned without an online member');
  return writer;
}

/**
 * Lists the nodes table rows of online members whose API extension count differs from that of the running daemon. The
 * cluster looks healthy but will get stuck at the next restart.
 */
export function listLatentSkewRows(context: PlannerContext): readonly IncorrectRow[] {
  return listIncorrectRows(context).filter(({ member }) => member.phase === 'serving');
}

/**
 * Lists the rows of the nodes table to correct. With mixed binaries, only the rows of online members are included: no
 * value would bring the other members up, and the binaries must be aligned next.
 */
export function listIncorrectRows(context: PlannerContext): readonly IncorrectRow[] {
  const affected =
    context.binary === null ? inPhase(context, 'serving') : inPhase(context, 'serving', 'crash-looping', 'stopped');
  return affected.flatMap((member) => {
    const { phase, row, running, installed } = member;
    const count = (phase === 'serving' ? running : installed)?.extensions ?? null;
    if (row === null || count === null || row.apiExtensions === count) return [];
    return ['created', 'evacuated'].includes(getLastKnown(row).state) ? [{ member, row, count }] : [];
  });
}

/** Builds one SQL statement for each combination of API extension count and schema version. */
export function buildLiveStatements(context: PlannerContext, lifetimeS: number): readonly PatchParams[] {
  return buildStatements(listIncorrectRows(context), lifetimeS);
}

function buildStatements(rows: readonly IncorrectRow[], lifetimeS: number): readonly PatchParams[] {
  const groups = groupBy(rows, ({ count, row }) => `${count}/${row.schema}`);
  return groups.map(([, wrong]) => ({
    target: wrong[0].count,
    schema: wrong[0].row.schema,
    rowIds: uniqueAscending(wrong.map(({ row }) => row.id)),
    oldCounts: uniqueAscending(wrong.map(({ row }) => row.apiExtensions)),
    lifetimeS,
  }));
}

/**
 * Lists the members that must be online after the nodes table is corrected: all that are not stopped if the binaries
 * match, and otherwise only those whose rows change.
 */
export function listOnlineAfterSql(context: PlannerContext): readonly ReachedMember[] {
  if (context.binary !== null) return context.reached.filter(({ phase }) => phase !== 'stopped');
  return listIncorrectRows(context).map(({ member }) => member);
}
