/**
 * The rules for database schemas that do not fit the installed version. Changing the recorded API extension counts
 * cannot fix these.
 */
import { isLive } from '../../cluster/freshness.ts';
import { isOnline } from '../../cluster/liveness.ts';
import { memberNames } from '../../common/ids.ts';
import { toSingleLine } from '../../common/truncate.ts';
import { createFinding, type Evidence, type Finding } from '../../finding/finding.ts';
import type { SchemaParams } from '../../finding/kinds/schema.ts';
import { type DiagnosisContext, findCurrentFatal, type ReachableMember } from '../diagnosis-context.ts';
import { binaryEvidence, failureEvidence, reportIfAny, rowEvidence } from '../shared/rule-helpers.ts';
import {
  getLoggedSchema,
  getMigratedSchema,
  hasOlderSchema,
  listRowsWithNewerSchema,
} from '../shared/schema-versions.ts';
import { hasBuild, onAnyMember, OWN_VERSION, type SourceTable } from '../shared/sources.ts';
import { listComparedRows, listMeasuredMembers, type MeasuredMember } from '../shared/version-skew.ts';

export function schemaRules(context: DiagnosisContext): readonly Finding[] {
  return [
    ...checkSchemaTooNew(context),
    ...checkRowsAhead(context),
    ...checkSchemaInconsistent(context),
    ...checkLocalSchemaTooNew(context),
  ];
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

function checkRowsAhead(context: DiagnosisContext): readonly Finding[] {
  const ahead = listRowsWithNewerSchema(context);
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

export const SCHEMA_SOURCES: SourceTable<SchemaParams> = {
  'schema-newer': OWN_VERSION,
  'local-schema-newer': OWN_VERSION,
  'schema-inconsistent': OWN_VERSION,
  'row-ahead': onAnyMember(isOnline, hasBuild),
};
