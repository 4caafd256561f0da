/**
 * The SQL of the steps that correct LXD's nodes table. A member receives only numbers and builds the statements itself
 * (`member/lib/nodes-update.sh`). This file validates those numbers, and builds the same statements for display.
 */
import type { PatchParams, StepParams } from '../domain/plan/step-kinds.ts';
import { formatBoundedInt } from './call.ts';

/** The validated numbers of one UPDATE statement. Lists are separated by commas. */
export interface NodesUpdate {
  readonly target: string;
  readonly schema: string;
  readonly rows: string;
  readonly old: string;
}

const MAX_LIFETIME_S = 900;
const MAX_STATEMENTS = 100;
const MAX_LIST_LENGTH = 1000;
const MAX_COUNT = 99_999;
const MAX_ROW_ID = 999_999_999;
const MAX_HEALING_THRESHOLD_S = 999_999_999;

/**
 * Lists the SQL statements that a step writes to the patch file or sends to the live database. Each ends with a
 * deadline that the member computes from its own clock, shown here as `[step start + 600 s]`.
 */
export function listStepSql(params: StepParams): readonly string[] {
  if (params.kind === 'write-patch') return listPatchStatements(params.patch);
  if (params.kind !== 'run-sql') return [];
  const updates = requireLiveUpdates(params.statements);
  const deadline = formatDeadlineClause(params.statements);
  return updates.map((update) => `${formatNodesUpdate(update)} ${deadline}`);
}

function listPatchStatements(patch: PatchParams): readonly string[] {
  const updates = [formatNodesUpdate(requirePatchUpdate(patch))];
  if (patch.healingS !== undefined) {
    const threshold = formatHealingThreshold(patch.healingS);
    updates.push(`UPDATE config SET value='0' WHERE key='cluster.healing_threshold' AND value='${threshold}'`);
  }
  return updates.map((update) => `${update} ${formatDeadlineClause([patch])};`);
}

function formatNodesUpdate({ target, schema, rows, old }: NodesUpdate): string {
  return `UPDATE nodes SET api_extensions=${target} WHERE schema=${schema} AND id IN (${rows}) AND api_extensions IN (${old})`;
}

function formatDeadlineClause(statements: readonly PatchParams[]): string {
  return `AND CAST(strftime('%s','now') AS INTEGER) < [step start + ${formatLifetime(statements)} s]`;
}

/** Validates the statement of a patch file, which lowers counts unless the plan allows raising one. */
export function requirePatchUpdate(patch: PatchParams): NodesUpdate {
  const update = requireNodesUpdate(patch);
  if (patch.mayRaise !== true && patch.oldCounts.some((count) => count < patch.target)) {
    throw new Error('the target API extension count is higher than one of the old counts');
  }
  return update;
}

/** Validates statements for the live database, where a count may go up or down. */
export function requireLiveUpdates(statements: readonly PatchParams[]): readonly NodesUpdate[] {
  if (statements.length === 0 || statements.length > MAX_STATEMENTS) {
    throw new Error(`expected 1 to ${String(MAX_STATEMENTS)} SQL statements`);
  }
  return statements.map(requireNodesUpdate);
}

function requireNodesUpdate({ target, schema, rowIds, oldCounts }: PatchParams): NodesUpdate {
  if (oldCounts.includes(target)) throw new Error('the target API extension count equals one of the old counts');
  return {
    target: formatBoundedInt(target, 1, MAX_COUNT),
    schema: formatBoundedInt(schema, 1, MAX_COUNT),
    rows: formatIntList(rowIds, MAX_ROW_ID),
    old: formatIntList(oldCounts, MAX_COUNT),
  };
}

function formatIntList(values: readonly number[], max: number): string {
  if (values.length === 0 || values.length > MAX_LIST_LENGTH) {
    throw new Error(`an SQL guard requires 1 to ${String(MAX_LIST_LENGTH)} values`);
  }
  return values.map((value) => formatBoundedInt(value, 1, max)).join(',');
}

/** Formats the seconds until the deadline. The statements of one step share the earliest one. */
export function formatLifetime(statements: readonly PatchParams[]): string {
  return formatBoundedInt(Math.min(...statements.map(({ lifetimeS }) => lifetimeS)), 1, MAX_LIFETIME_S);
}

export function formatHealingThreshold(seconds: number): string {
  return formatBoundedInt(seconds, 1, MAX_HEALING_THRESHOLD_S);
}
