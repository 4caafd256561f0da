/**
 * Runs SQL on the model's tables with real SQLite. The input is never modified: each call returns a new database, so
 * the caller rolls back by discarding the result.
 */
import { isSqliteError, openDatabase, type Database } from '../../adapters/sqlite/driver.ts';

export type SqlValue = number | string | null;
export type SqlRow = Readonly<Record<string, SqlValue>>;

export interface SqlTable {
  readonly columns: readonly string[];
  readonly rows: readonly SqlRow[];
  /** The column that must be unique, for INSERT OR REPLACE. */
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

/** A statement that SQLite rejected. The message is SQLite's own, because LXD quotes it in its log. */
export class SqlError extends Error {}

const MAX_UNINDEXED_ROWS = 100;
const OWNER_COLUMNS: readonly string[] = ['instance_id', 'instance_device_id'];

/** Tokenizes SQL so that semicolons inside strings, quoted identifiers and comments do not end a statement. */
const TOKEN = /'(?:[^']|'')*'|"(?:[^"]|"")*"|`(?:[^`]|``)*`|--[^\n]*|\/\*[\s\S]*?\*\/|;|[^;'"`/-]+|[^;]/g;
const COMMENT = /^(?:--|\/\*)/;
/** Only queries and row changes are allowed. Other statements could access files on the host. */
const ALLOWED_STATEMENT = /^(?:SELECT|WITH|UPDATE|DELETE|INSERT|REPLACE)\b/i;

/** Runs all statements in order. If one fails, throws `SqlError` and changes nothing. */
export function executeSql(database: SqlDatabase, sql: string, nowMs: number): SqlRun {
  const used = Object.fromEntries(Object.entries(database).filter(([name]) => sql.toLowerCase().includes(name)));
  const connection = loadIntoSqlite(used, nowMs);
  try {
    const results = splitStatements(sql).map((statement) => runStatement(connection, statement));
    const hasChanged = results.some(({ kind }) => kind === 'exec');
    return { database: hasChanged ? { ...database, ...readFromSqlite(connection, used) } : database, results };
  } catch (error) {
    throw isSqliteError(error) ? new SqlError(error.message) : error;
  } finally {
    connection.close();
  }
}

function splitStatements(sql: string): readonly string[] {
  const statements = [''];
  for (const [token] of sql.matchAll(TOKEN)) {
    if (token === ';') statements.push('');
    else statements.push(`${statements.pop() ?? ''}${COMMENT.test(token) ? ' ' : token}`);
  }
  return statements.map((statement) => statement.trim()).filter((statement) => statement !== '');
}

function runStatement(connection: Database, sql: string): SqlResult {
  if (!ALLOWED_STATEMENT.test(sql))
    throw new SqlError(`near "${/^\w*/.exec(sql)?.[0] || sql.slice(0, 1)}": syntax error`);
  const statement = connection.prepare<[], readonly SqlValue[]>(sql);
  if (!statement.reader) return { kind: 'exec', columns: [], rows: [], rowsAffected: statement.run().changes };
  const columns = statement.columns().map(({ name }) => name);
  return { kind: 'select', columns, rows: statement.raw().all(), rowsAffected: 0 };
}

function loadIntoSqlite(database: SqlDatabase, nowMs: number): Database {
  const connection = openDatabase(':memory:');
  // Override the functions that read the time, because simulated members have their own clock.
  connection.function('strftime', { varargs: true }, (format: SqlValue, time: SqlValue = 'now') =>
    toUnixSeconds(format, time, nowMs),
  );
  connection.function('datetime', (time: SqlValue, offset: SqlValue) => addMinutes(time, offset, nowMs));
  for (const [name, { columns, rows, key }] of Object.entries(database)) {
    const defined = columns.map(defineColumn);
    const unique = key === null || key === 'id' ? [] : [`UNIQUE (${quoteIdentifier(key)})`];
    connection.exec(`CREATE TABLE ${quoteIdentifier(name)} (${[...defined, ...unique].join(', ')})`);
    if (rows.length === 0) continue;
    const insert = connection.prepare(
      `INSERT INTO ${quoteIdentifier(name)} VALUES (${columns.map(() => '?').join(', ')})`,
    );
    for (const row of rows) insert.run(columns.map((column) => toBindValue(row[column] ?? null)));
    if (rows.length > MAX_UNINDEXED_ROWS) createIndexes(connection, name, columns);
  }
  return connection;
}

function defineColumn(column: string): string {
  if (column === 'id') return 'id INTEGER PRIMARY KEY';
  // SQLite uses an index for a comparison with `id` only if the column has a numeric type.
  return OWNER_COLUMNS.includes(column) ? `${column} INTEGER` : quoteIdentifier(column);
}

/** LXD has such indexes too. Without them, a probe's queries take quadratic time in the number of instances. */
function createIndexes(connection: Database, table: string, columns: readonly string[]): void {
  for (const column of columns.filter((one) => one === 'name' || OWNER_COLUMNS.includes(one))) {
    connection.exec(
      `CREATE INDEX ${quoteIdentifier(`${table}_by_${column}`)} ON ${quoteIdentifier(table)} (${column})`,
    );
  }
}

function readFromSqlite(connection: Database, before: SqlDatabase): SqlDatabase {
  return Object.fromEntries(
    Object.entries(before).map(([name, table]) => [
      name,
      { ...table, rows: connection.prepare<[], SqlRow>(`SELECT * FROM ${quoteIdentifier(name)}`).all() },
    ]),
  );
}

function quoteIdentifier(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** Binds integers as BigInt. The driver would store a number as a float, which reads `402.0` as text. */
function toBindValue(value: SqlValue): SqlValue | bigint {
  return Number.isSafeInteger(value) ? BigInt(value ?? 0) : value;
}

/** Returns the time as LXD's database driver would read it back. */
function addMinutes(time: SqlValue, offset: SqlValue, nowMs: number): string {
  const minutes = /^([+-]\d+) minutes$/.exec(String(offset))?.[1];
  if (time !== 'now' || minutes === undefined) throw new SqlError('unsupported use of datetime');
  return new Date(nowMs + Number(minutes) * 60_000).toISOString().replace(/\.\d+/, '');
}

function toUnixSeconds(format: SqlValue, time: SqlValue, nowMs: number): string | null {
  if (format !== '%s') throw new SqlError('unsupported use of strftime');
  const at = time === 'now' ? nowMs : Date.parse(String(time).replace(' ', 'T'));
  return Number.isNaN(at) ? null : String(Math.floor(at / 1000));
}
