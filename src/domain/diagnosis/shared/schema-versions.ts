/** Finds the schema version that the cluster database has reached, and the rows that claim a newer one. */
import type { MemberRow } from '../../observation/observation.ts';
import { type DiagnosisContext, findCurrentFatal, type ReachableMember } from '../diagnosis-context.ts';

/**
 * Returns the schema version that the database is known to have reached, or 0. Only its own `schema` table or a daemon's
 * error shows a migration: a newer daemon writes its row, and then waits without migrating anything.
 */
export function getMigratedSchema({ rows, reached }: DiagnosisContext): number {
  return Math.max(rows?.databaseSchema ?? 0, ...reached.map((node) => getLoggedSchema(node, 'schema_too_new')));
}

export function hasOlderSchema(node: ReachableMember, schema: number): boolean {
  const installedSchema = node.installed?.schema ?? null;
  return installedSchema !== null && installedSchema < schema;
}

/**
 * Returns the schema version from the current fatal line, such as 73 in `schema version '73' is more recent than
 * expected '60'`. Returns 0 for a line of any other pattern.
 */
export function getLoggedSchema(node: ReachableMember, pattern: 'schema_too_new' | 'schema_too_new_local'): number {
  const line = findCurrentFatal(node);
  const number = line?.pattern === pattern ? (line.captures[0] ?? '') : '';
  return /^\d{1,4}$/.test(number) ? Number(number) : 0;
}

/**
 * Lists the rows whose schema the database is not known to have and a reachable member does not support. A row that
 * matches its own member's binary is left out, because it belongs to an upgrade in progress.
 */
export function listRowsWithNewerSchema(context: DiagnosisContext): readonly MemberRow[] {
  const migrated = getMigratedSchema(context);
  return (context.rows?.rows ?? []).filter(({ name, schema }) => {
    const owner = context.reached.find(({ member }) => member === name);
    const isExplained = owner !== undefined && !hasOlderSchema(owner, schema);
    return schema > migrated && !isExplained && context.reached.some((node) => hasOlderSchema(node, schema));
  });
}
