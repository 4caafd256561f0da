/**
 * Shared by the steps that patch LXD's database. Every SQL statement is guarded by the row IDs and API extension counts
 * that were observed during planning, and by a deadline, so that a forgotten statement has no effect.
 */
import type { PatchParams } from '../../domain/enums/step-kinds.ts';
import { formatBoundedInt } from './build.ts';

export const MAX_PATCH_TTL_S = 900;
/**
 * The last clause of every SQL statement that patches LXD's database. The caller appends a deadline in Unix seconds,
 * after which the statement has no effect.
 */
export const DEADLINE_CLAUSE = `AND CAST(strftime('%s','now') AS INTEGER) <`;

function formatIntList(values: readonly number[], max: number): string {
  if (values.length === 0 || values.length > 1000) throw new Error('an SQL guard requires 1 to 1000 values');
  return values.map((value) => formatBoundedInt(value, 1, max)).join(',');
}

/**
 * Builds the SQL condition that a row of the nodes table must meet to be updated: the schema version, row ID and API
 * extension count observed during planning.
 */
export function buildRowCondition(patch: PatchParams): string {
  return [
    `schema=${formatBoundedInt(patch.schema, 1, 99_999)}`,
    `AND id IN (${formatIntList(patch.rowIds, 999_999_999)})`,
    `AND api_extensions IN (${formatIntList(patch.oldCounts, 99_999)})`,
  ].join(' ');
}
