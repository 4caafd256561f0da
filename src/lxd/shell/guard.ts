/** What every statement is guarded by: the rows and counts that were read, and a deadline, so that a forgotten one does nothing. */
import type { PatchParams } from '../../domain/plan/step.ts';
import { wholeNumber } from './build.ts';

export const LONGEST_LIFE_S = 900;
/** Ends every statement; the second, in Unix time, follows. */
export const DEADLINE = `AND CAST(strftime('%s','now') AS INTEGER) <`;

function numberList(values: readonly number[], most: number): string {
  if (values.length === 0 || values.length > 1000) throw new Error('a guard needs values');
  return values.map((value) => wholeNumber(value, 1, most)).join(',');
}

/** What must hold of a row for it to be changed: schema, id, and one of the counts that were read. */
export function guardOf(patch: PatchParams): string {
  return [
    `schema=${wholeNumber(patch.schema, 1, 99_999)}`,
    `AND id IN (${numberList(patch.rowIds, 999_999_999)})`,
    `AND api_extensions IN (${numberList(patch.oldCounts, 99_999)})`,
  ].join(' ');
}
