/**
 * SQL on the tables of the model, run by SQLite itself. A run never changes its input: it gives back another database, so that a rollback
 * is to forget it.
 */
import { isSqliteError, openDatabase, type Database } from '../../adapters/sqlite/driver.ts';

export type SqlValue = number | string | null;
export type SqlRow = Readonly<Record<string, SqlValue>>;

export interface SqlTable {
  readonly columns: readonly string[];
  readonly rows: readonly SqlRow[];
  /** Column that must be unique, for INSERT OR REPLACE. */
  readonly key: string | null;
}

export type SqlDatabase = Readonly<Record<string, SqlTable>>;

export interface SqlResult {
  readonly kind: 'select' | 'exec';
  readonly columns: readonly string[];
  readonly rows: readonly (readonly SqlValue[])[];
  readonly rowsAffected: number;
}

export interface SqlRun {
  readonly database: SqlDatabase;
  readonly results: readonly SqlResult[];
}

/** A statement that SQLite refuses, in its words: LXD quotes them in its log. */
export class SqlError extends Error {}

/** Texts, quoted names and comments, in which a semicolon ends nothing. */
const PART = /'(?:[^']|'')*'|"(?:[^"]|"")*"|`(?:[^`]|``)*`|--[^\n]*|\/\*[\s\S]*?\*\/|;|[^;]/g;
const COMMENT = /^(?:--|\/\*)/;
/** What changes rows. Anything else could reach files of this host. */
const ALLOWED = /^(?:SELECT|WITH|UPDATE|DELETE|INSERT|REPLACE)\b/i;

/** Runs every statement of the text in order. Throws `SqlError`, in which case nothing has changed. */
export function runSql(database: SqlDatabase, sql: string, nowMs: number): SqlRun {
  const raw = load(database, nowMs);
  try {
    const results = statementsOf(sql).map((statement) => runStatement(raw, statement));
    return { database: results.some(({ kind }) => kind === 'exec') ? save(raw, database) : database, results };
  } catch (error) {
    throw isSqliteError(error) ? new SqlError(error.message) : error;
  } finally {
    raw.close();
  }
}

function statementsOf(sql: string): readonly string[] {
  const statements = [''];
  for (const [part] of sql.matchAll(PART)) {
    if (part === ';') statements.push('');
    else statements.push(`${statements.pop() ?? ''}${COMMENT.test(part) ? ' ' : part}`);
  }
  return statements.map((statement) => statement.trim()).filter((statement) => statement !== '');
}

function runStatement(raw: Database, sql: string): SqlResult {
  if (!ALLOWED.test(sql)) throw new SqlError(`near "${/^\w*/.exec(sql)?.[0] || sql.slice(0, 1)}": syntax error`);
  const statement = raw.prepare<[], readonly SqlValue[]>(sql);
  if (!statement.reader) return { kind: 'exec', columns: [], rows: [], rowsAffected: statement.run().changes };
  const columns = statement.columns().map(({ name }) => name);
  return { kind: 'select', columns, rows: statement.raw().all(), rowsAffected: 0 };
}

function load(database: SqlDatabase, nowMs: number): Database {
  const raw = openDatabase(':memory:');
  // The members have a time of their own.
  raw.function('strftime', { varargs: true }, (format: SqlValue, moment: SqlValue = 'now') =>
    secondsOf(format, moment, nowMs),
  );
  for (const [name, { columns, rows, key }] of Object.entries(database)) {
    const defined = columns.map((column) => (column === 'id' ? 'id INTEGER PRIMARY KEY' : quoted(column)));
    const unique = key === null || key === 'id' ? [] : [`UNIQUE (${quoted(key)})`];
    raw.exec(`CREATE TABLE ${quoted(name)} (${[...defined, ...unique].join(', ')})`);
    if (rows.length === 0) continue;
    const insert = raw.prepare(`INSERT INTO ${quoted(name)} VALUES (${columns.map(() => '?').join(', ')})`);
    for (const row of rows) insert.run(columns.map((column) => stored(row[column] ?? null)));
  }
  return raw;
}

function save(raw: Database, before: SqlDatabase): SqlDatabase {
  return Object.fromEntries(
    Object.entries(before).map(([name, table]) => [
      name,
      { ...table, rows: raw.prepare<[], SqlRow>(`SELECT * FROM ${quoted(name)}`).all() },
    ]),
  );
}

function quoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** The driver stores a number as a fraction, which reads `402.0` in a text. */
function stored(value: SqlValue): SqlValue | bigint {
  return Number.isSafeInteger(value) ? BigInt(value ?? 0) : value;
}

function secondsOf(format: SqlValue, moment: SqlValue, nowMs: number): string | null {
  if (format !== '%s') throw new SqlError('unsupported use of strftime');
  const at = moment === 'now' ? nowMs : Date.parse(String(moment).replace(' ', 'T'));
  return Number.isNaN(at) ? null : String(Math.floor(at / 1000));
}
