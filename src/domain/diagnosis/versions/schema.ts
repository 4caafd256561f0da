/**
 * Rules for schema problems, which changing the recorded API extension counts cannot fix: the global schema is newer
 * than a binary supports (`schema-newer`), schema version and extension count differ in opposite directions
 * (`schema-inconsistent`), or a local database is newer than its binary (`local-schema-newer`).
 */
import type { Evidence, Finding } from '../../finding/finding.ts';
import { findCurrentFatal, type ReachableMember, type DiagnosisContext } from '../diagnosis-context.ts';
import { listComparedRows, listMeasuredMembers, type MeasuredMember } from './version-skew.ts';
import { binaryEvidence, rowEvidence, reportIfAny, failureEvidence } from '../rule-helpers.ts';

export function schemaRules(context: DiagnosisContext): readonly Finding[] {
  return [...checkSchemaTooNew(context), ...checkSchemaInconsistent(context), ...checkLocalSchemaTooNew(context)];
}

function checkSchemaTooNew(context: DiagnosisContext): readonly Finding[] {
  const requiredSchema = Math.max(getRequiredSchema(context), ...context.reached.map(getLoggedSchema));
  const older = context.reached.filter(
    (node) => hasOlderSchema(node, requiredSchema) || failsWith(node, 'schema_too_new'),
  );
  const areAllOlder = older.every((node) => hasOlderSchema(node, requiredSchema));
  const database = context.rows?.databaseSchema ?? null;
  return reportIfAny(older, {
    kind: 'schema-newer',
    says: { schema: areAllOlder ? requiredSchema : null },
    severity: 'critical',
    evidence: [
      ...rowEvidence(context),
      ...databaseEvidence(context, database),
      ...older.map(binaryEvidence),
      ...older.flatMap((node) => failureEvidence(node, 'schema_too_new')),
    ],
  });
}

function hasOlderSchema(node: ReachableMember, schema: number): boolean {
  const installedSchema = node.installed?.schema ?? null;
  return installedSchema !== null && installedSchema < schema;
}

/**
 * Returns the database schema version from the current fatal line, such as 73 in `schema version '73' is more recent
 * than expected '60'`. Returns 0 for any other line.
 */
function getLoggedSchema(node: ReachableMember): number {
  const line = findCurrentFatal(node);
  const number = line?.pattern === 'schema_too_new' ? (line.captures[0] ?? '') : '';
  return /^\d{1,4}$/.test(number) ? Number(number) : 0;
}

/**
 * Returns the highest schema version of the database or of any row in the nodes table. Rows that only reflect their own
 * member's installed binary are ignored: they indicate an upgrade in progress, and the database is not converted until
 * the last member is upgraded.
 */
function getRequiredSchema(context: DiagnosisContext): number {
  const rows = context.rows;
  if (rows === null) return 0;
  const installedSchemas = new Map<string, number>(
    listMeasuredMembers(context).map((node) => [node.member, node.installed.schema ?? 0]),
  );
  const rowSchemas = rows.rows
    .filter((row) => (installedSchemas.get(row.name) ?? 0) < row.schema)
    .map((row) => row.schema);
  return Math.max(rows.databaseSchema ?? 0, ...rowSchemas);
}

function databaseEvidence(context: DiagnosisContext, schema: number | null): readonly Evidence[] {
  const rows = context.rows;
  if (rows === null || schema === null) return [];
  return [{ member: rows.member, source: 'row', at: rows.at, says: { shows: 'database-schema', schema } }];
}

/**
 * Reports members with a newer schema but fewer API extensions than another member's row in the nodes table, or the
 * reverse. This is fatal with or without LXD's downgrade fix (canonical/lxd#15314).
 */
function checkSchemaInconsistent(context: DiagnosisContext): readonly Finding[] {
  const rows = listComparedRows(context);
  const conflicting = listMeasuredMembers(context).filter((node) =>
    rows.some((row) => row.name !== node.member && conflictsWithRow(node, row)),
  );
  const loggedInconsistent = context.reached.filter((node) => failsWith(node, 'inconsistent'));
  const affected = context.reached.filter(
    (node) => loggedInconsistent.includes(node) || conflicting.some((one) => one.member === node.member),
  );
  return reportIfAny(affected, {
    kind: 'schema-inconsistent',
    says: {},
    severity: 'critical',
    evidence: [
      ...rowEvidence(context),
      ...affected.map(binaryEvidence),
      ...affected.flatMap((node) => failureEvidence(node, 'inconsistent')),
    ],
  });
}

function conflictsWithRow(
  node: MeasuredMember,
  row: { readonly schema: number; readonly apiExtensions: number },
): boolean {
  const { schema, extensions } = node.installed;
  if (schema === null) return false;
  return (schema - row.schema) * (extensions - row.apiExtensions) < 0;
}

function checkLocalSchemaTooNew(context: DiagnosisContext): readonly Finding[] {
  const affected = context.reached.filter((node) => failsWith(node, 'schema_too_new_local'));
  return reportIfAny(affected, {
    kind: 'local-schema-newer',
    says: {},
    severity: 'critical',
    evidence: affected.flatMap((node) => [binaryEvidence(node), ...failureEvidence(node, 'schema_too_new_local')]),
  });
}

/** Returns whether the member is offline and its newest failed start matches the pattern. */
function failsWith(node: ReachableMember, pattern: string): boolean {
  return findCurrentFatal(node)?.pattern === pattern;
}
