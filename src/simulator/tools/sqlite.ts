/**
 * A fake `sqlite3` for the simulator's database files, which contain JSON. It supports the dot commands that a probe
 * sends. As with the real tool, an empty file is a database without tables.
 */
import { executeSql, SqlError, type SqlDatabase, type SqlValue } from '../model/sql.ts';
import { hasKeys, parseJsonAs } from '../json.ts';
import { getGroup } from '../model/world.ts';
import { toolOutput, toolError } from './tool.ts';
import type { ToolResult, ToolCall, ToolReply, ToolContext } from './tool.ts';
import { parseToolArgs } from './tool-args.ts';
import { addWorkloadTables, isWorkloadQuery } from './workload.ts';

interface SqliteSession {
  headers: boolean;
  mode: string;
  output: string | null;
  readonly files: Map<string, string>;
  out: string;
}

export function sqlite(context: ToolContext, call: ToolCall): ToolReply {
  const { positional, flags } = parseToolArgs(call.argv, ['-init']);
  const mode = flags.has('-csv') ? 'csv' : 'list';
  const session: SqliteSession = { headers: flags.has('-header'), mode, output: null, files: new Map(), out: '' };
  const [path = ''] = positional;
  const database = parseDatabase(context.readFile(path));
  if (database === null) return toolError('Error: file is not a database', 26);
  const scriptResult = runScript(context, session, database, call.stdin);
  const unwritten = [...session.files].filter(([file, text]) => !context.writeFile(file, text)).map(([file]) => file);
  return unwritten.length === 0 ? scriptResult : toolError(`Error: cannot open "${unwritten.join(' ')}"`);
}

function isDatabase(value: unknown): value is SqlDatabase {
  return (
    typeof value === 'object' &&
    value !== null &&
    Object.values(value).every((one) => hasKeys(one, ['columns', 'rows']))
  );
}

/** A missing or empty file is an empty database. */
function parseDatabase(text: string | null): SqlDatabase | null {
  return text === null || text === '' ? {} : parseJsonAs(text, isDatabase);
}

function runScript(context: ToolContext, session: SqliteSession, database: SqlDatabase, input: string): ToolResult {
  let statement = '';
  for (const line of input.split('\n')) {
    if (statement === '' && line.startsWith('.')) {
      const commandError = dotCommand(session, line);
      if (commandError !== null) return { code: 1, out: session.out, err: `${commandError}\n` };
      continue;
    }
    statement += `${line}\n`;
    if (!line.trimEnd().endsWith(';')) continue;
    const error = execute(context, session, database, statement);
    if (error !== null) return { code: 1, out: session.out, err: `Parse error near line 1: ${error}\n` };
    statement = '';
  }
  const error = statement.trim() === '' ? null : execute(context, session, database, statement);
  return error === null ? toolOutput(session.out) : { code: 1, out: session.out, err: `Error: in prepare, ${error}\n` };
}

function dotCommand(session: SqliteSession, line: string): string | null {
  const [command, argument = ''] = line.trim().split(/\s+/);
  if (command === '.headers') session.headers = argument === 'on';
  else if (command === '.mode') session.mode = argument;
  else if (command === '.output') {
    session.output = argument === '' || argument === 'stdout' ? null : argument;
    if (session.output !== null) session.files.set(session.output, '');
  } else return `Error: unknown command or invalid arguments:  "${line}"`;
  return null;
}

function execute(context: ToolContext, session: SqliteSession, database: SqlDatabase, sql: string): string | null {
  try {
    const { state } = context.world;
    const tables = isWorkloadQuery(sql) ? addWorkloadTables(state, getGroup(state, context.member).database) : database;
    for (const result of executeSql(tables, sql, state.now).results) {
      const lines = session.headers && result.rows.length > 0 ? [result.columns, ...result.rows] : result.rows;
      emit(
        session,
        lines.map((line) => line.map((value) => formatCell(session, value)).join(session.mode === 'csv' ? ',' : '|')),
      );
    }
    return null;
  } catch (error) {
    if (error instanceof SqlError) return error.message;
    throw error;
  }
}

function formatCell(session: SqliteSession, value: SqlValue): string {
  const text = value === null ? '' : String(value);
  return session.mode === 'csv' && /[",\s]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

function emit(session: SqliteSession, lines: readonly string[]): void {
  const text = lines.map((line) => `${line}${session.mode === 'csv' ? '\r\n' : '\n'}`).join('');
  if (session.output === null) session.out += text;
  else session.files.set(session.output, (session.files.get(session.output) ?? '') + text);
}
