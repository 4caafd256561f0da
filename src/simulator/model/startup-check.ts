/**
 * LXD's startup check as a pure function. It follows what `Schema.Ensure` does in its transaction, in order: run the
 * patch file, update the member's own row, compare the rows in table order, and apply schema updates. `daemon.ts`
 * decides when the check runs and whether the commit succeeds. It also removes the patch file, which happens during the
 * transaction and is not undone by a rollback.
 */
import { getPackaging, type HasPackaging } from '../../domain/observation/packaging.ts';
import { executeSql, SqlError, type SqlDatabase } from './sql.ts';
import { mapNodes, listNodeRows, getSchemaVersion } from './tables.ts';
import type { Build, StartupOutcome } from './types.ts';
import { formatBehindError, formatInconsistentError } from './log-messages.ts';
import { createGlobalTrustStore } from './trust.ts';

export interface StartupCheckInput extends HasPackaging {
  readonly database: SqlDatabase;
  readonly build: Build;
  readonly address: string;
  /** The contents of `patch.global.sql`, or null if there is no such file. */
  readonly patch: string | null;
  /** The path of the patch file as it would appear in the member's log. */
  readonly patchPath: string;
  readonly nowMs: number;
}

export interface StartupCheckResult {
  readonly outcome: StartupOutcome;
  /** Whether `patch.global.sql` ran. If so, the file is removed even if the transaction is rolled back. */
  readonly patchConsumed: boolean;
}

type Comparison = 'equal' | 'ahead' | 'behind' | 'inconsistent';

interface Version {
  readonly schema: number;
  readonly extensions: number;
}

function compareVersions(own: Version, other: Version): Comparison {
  if (own.schema === other.schema && own.extensions === other.extensions) return 'equal';
  if (own.schema >= other.schema && own.extensions >= other.extensions) return 'ahead';
  if (own.schema <= other.schema && own.extensions <= other.extensions) return 'behind';
  return 'inconsistent';
}

export function runStartupCheck(input: StartupCheckInput): StartupCheckResult {
  const { failure } = input.build;
  if (failure !== undefined) return { outcome: { kind: 'fatal', cause: failure }, patchConsumed: false };
  let { database } = input;
  if (input.patch !== null) {
    try {
      database = executeSql(
        { ...createGlobalTrustStore([], getSchemaVersion(database), input), ...database },
        input.patch,
        input.nowMs,
      ).database;
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      const cause = `failed to execute queries from ${input.patchPath}: ${error.message}`;
      return { outcome: { kind: 'fatal', cause }, patchConsumed: false };
    }
  }
  return { outcome: compareRows(input, database), patchConsumed: input.patch !== null };
}

function compareRows(input: StartupCheckInput, patched: SqlDatabase): StartupOutcome {
  const { build, address } = input;
  const ownRowCount = listNodeRows(patched).filter((row) => row.address === address).length;
  if (ownRowCount !== 1) return { kind: 'fatal', cause: `updated ${String(ownRowCount)} rows instead of 1` };
  const database = mapNodes(patched, (row) =>
    row['address'] === address ? { ...row, schema: build.schema, api_extensions: build.extensions } : row,
  );
  const { comparesExtensionCount } = getPackaging(input);
  const decisive = listNodeRows(database)
    .filter((row) => row.state === 0)
    .map((row) => compareVersions(build, comparesExtensionCount ? row : { ...build, schema: row.schema }))
    .find((comparison) => comparison !== 'equal');
  if (decisive === 'inconsistent') return { kind: 'fatal', cause: formatInconsistentError(build) };
  if (decisive === 'behind' && !build.hasFix) return { kind: 'fatal', cause: formatBehindError(build) };
  if (decisive !== undefined) return { kind: 'wait', database };
  return applyUpdates(build, database, input.nowMs);
}

function applyUpdates(build: Build, database: SqlDatabase, nowMs: number): StartupOutcome {
  const current = getSchemaVersion(database);
  if (current > build.schema) {
    const cause = `schema version '${String(current)}' is more recent than expected '${String(build.schema)}'`;
    return { kind: 'fatal', cause };
  }
  if (current === build.schema) return { kind: 'aligned', database };
  const sql = `INSERT INTO schema (version, updated_at) VALUES (${String(build.schema)}, ${String(Math.floor(nowMs / 1000))})`;
  return { kind: 'aligned', database: executeSql(database, sql, nowMs).database };
}
