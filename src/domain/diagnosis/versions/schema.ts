/**
 * Rules for schema problems, which changing the recorded API extension counts cannot fix: the global schema is newer
 * than a binary supports (`schema-newer`), only a member's row is (`row-ahead`), schema version and extension count
 * differ in opposite directions (`schema-inconsistent`), or a local database is newer than its binary
 * (`local-schema-newer`).
 */
import { isLive } from '../../cluster/freshness.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import { createFinding, type Evidence, type Finding } from '../../finding/finding.ts';
import type { MemberRow } from '../../observation/observation.ts';
import { findCurrentFatal, type ReachableMember, type DiagnosisContext } from '../diagnosis-context.ts';
import { listComparedRows, listMeasuredMembers, type MeasuredMember } from './version-skew.ts';
import { binaryEvidence, rowEvidence, reportIfAny, failureEvidence } from '../rule-helpers.ts';

export function schemaRules(context: DiagnosisContext): readonly Finding[] {
  return [
    ...checkSchemaTooNew(context),
    ...checkRowsAhead(context),
    ...checkSchemaInconsistent(context),
    ...checkLocalSchemaTooNew(context),
  ];
}

/**
 * Returns the schema version that the database is known to have reached, or 0. Only its own `schema` table or a daemon's
 * error shows a migration: a newer daemon writes its row, and then waits without migrating anything.
 */
function getMigratedSchema({ rows, reached }: DiagnosisContext): number {
  return Math.max(rows?.databaseSchema ?? 0, ...reached.map((node) => getLoggedSchema(node, 'schema_too_new')));
}

function checkSchemaTooNew(context: DiagnosisContext): readonly Finding[] {
  const schema = getMigratedSchema(context);
  const older = context.reached.filter((node) => hasOlderSchema(node, schema) || failsWith(node, 'schema_too_new'));
  const areAllOlder = older.every((node) => hasOlderSchema(node, schema));
  return reportIfAny(older, {
    kind: 'schema-newer',
    says: { schema: areAllOlder ? schema : null },
    severity: 'critical',
    evidence: [
      ...rowEvidence(context),
      ...databaseEvidence(context),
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
 * Returns the schema version from the current fatal line, such as 73 in `schema version '73' is more recent than
 * expected '60'`. Returns 0 for a line of any other pattern.
 */
function getLoggedSchema(node: ReachableMember, pattern: 'schema_too_new' | 'schema_too_new_local'): number {
  const line = findCurrentFatal(node);
  const number = line?.pattern === pattern ? (line.captures[0] ?? '') : '';
  return /^\d{1,4}$/.test(number) ? Number(number) : 0;
}

/**
 * Lists the rows whose schema the database is not known to have and a reachable member does not support. A row that
 * matches its own member's binary is left out, because it belongs to an upgrade in progress.
 */
export function listRowsAhead(context: DiagnosisContext): readonly MemberRow[] {
  const migrated = getMigratedSchema(context);
  return (context.rows?.rows ?? []).filter(({ name, schema }) => {
    const owner = context.reached.find(({ member }) => member === name);
    const isExplained = owner !== undefined && !hasOlderSchema(owner, schema);
    return schema > migrated && !isExplained && context.reached.some((node) => hasOlderSchema(node, schema));
  });
}

function checkRowsAhead(context: DiagnosisContext): readonly Finding[] {
  const ahead = listRowsAhead(context);
  if (ahead.length === 0) return [];
  const owners = context.members.filter(({ member }) => ahead.some(({ name }) => name === member));
  const blocked = context.reached.filter((node) => node.phase === 'waiting' || failsWith(node, 'behind_fatal'));
  const says = {
    names: ahead.map(({ name }) => toSingleLine(name)),
    schema: Math.max(...ahead.map(({ schema }) => schema)),
    databaseSchema: isLive(context.rows) ? context.rows.databaseSchema : null,
  };
  return [
    createFinding(
      { kind: 'row-ahead', members: memberNames(owners), says },
      {
        severity: 'critical',
        covers: memberNames(blocked),
        evidence: [...rowEvidence(context), ...databaseEvidence(context), ...context.reached.map(binaryEvidence)],
      },
    ),
  ];
}

function databaseEvidence({ rows }: DiagnosisContext): readonly Evidence[] {
  if (rows === null || rows.databaseSchema === null) return [];
  const says = { shows: 'database-schema', schema: rows.databaseSchema } as const;
  return [{ member: rows.member, source: 'row', at: rows.at, says }];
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
  const schema = Math.max(0, ...affected.map((node) => getLoggedSchema(node, 'schema_too_new_local')));
  return reportIfAny(affected, {
    kind: 'local-schema-newer',
    says: schema === 0 ? {} : { schema },
    severity: 'critical',
    evidence: affected.flatMap((node) => [binaryEvidence(node), ...failureEvidence(node, 'schema_too_new_local')]),
  });
}

/** Returns whether the member is offline and its newest failed start matches the pattern. */
function failsWith(node: ReachableMember, pattern: string): boolean {
  return findCurrentFatal(node)?.pattern === pattern;
}
