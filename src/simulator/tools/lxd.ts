/** A fake `lxd` that supports `version`, `sql`, `waitready` and `cluster`. */
import { parseJsonAs } from '../json.ts';
import { getWording } from '../model/log-messages.ts';
import { getGroup, requireBuild } from '../model/world.ts';
import { mapReply, toolOutput, toolError } from './tool.ts';
import type { ToolCall, ToolReply, ToolContext } from './tool.ts';
import { callApi, formatDialError } from './client.ts';
import { isSqlResponse, formatSqlRows } from './format-rows.ts';
import { lxdCluster } from './lxd-cluster.ts';
import { addWorkloadTables } from './workload.ts';

function formatSqlOutput(json: string): string {
  const parsed = parseJsonAs(json, isSqlResponse);
  return parsed === null ? '' : formatSqlRows(parsed);
}

export function lxd(context: ToolContext, call: ToolCall): ToolReply {
  const [subcommand = '', ...rest] = call.argv;
  const build = requireBuild(context.world.state, context.member.revision);
  if (subcommand === '--version' || subcommand === 'version')
    return toolOutput(`${formatClientVersion(build.release)}\n`);
  if (subcommand === 'sql') return sql(context, call, rest);
  if (subcommand === 'waitready') return waitReady(context, call, rest);
  if (subcommand === 'cluster') return lxdCluster(context, call, rest);
  return toolError(`Error: unknown command "${subcommand}" for "lxd"`);
}

function formatClientVersion(release: string): string {
  const [major = 0, minor = 0, patch = 0] = release.split('.').map(Number);
  const isLts = (major === 5 && minor === 21) || (major === 5 && minor === 0 && patch >= 4);
  return isLts ? `${release} LTS` : release;
}

function sql(context: ToolContext, call: ToolCall, args: readonly string[]): ToolReply {
  const [database = '', given = ''] = args;
  if (database !== 'local' && database !== 'global') return toolError(`Error: Invalid database type`);
  const text = given === '-' ? call.stdin : given;
  if (text === '.dump' || text === '.schema') return dump(context, call, database);
  const reply = callApi(context, call, 'POST', '/internal/sql', JSON.stringify({ database, query: text }));
  return mapReply(reply, (result) => (result.code === 0 ? toolOutput(formatSqlOutput(result.out)) : result));
}

/** Dumps the rows as INSERT statements, which is enough for a human-readable copy. */
function dump(context: ToolContext, call: ToolCall, database: 'local' | 'global'): ToolReply {
  const reply = callApi(context, call, 'POST', '/internal/sql', JSON.stringify({ database, query: 'SELECT 1' }));
  return mapReply(reply, (result) => {
    if (result.code !== 0) return result;
    const { world, member } = context;
    const tables =
      database === 'local' ? member.local : addWorkloadTables(world.state, getGroup(world.state, member).database);
    const lines = Object.entries(tables).flatMap(([name, table]) =>
      table.rows.map((row) => {
        const values = table.columns
          .map((column) => row[column] ?? null)
          .map((value) =>
            value === null ? 'NULL' : typeof value === 'number' ? String(value) : `'${value.replaceAll("'", "''")}'`,
          );
        return `INSERT INTO ${name} VALUES(${values.join(',')});\n`;
      }),
    );
    return toolOutput(`PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\n${lines.join('')}COMMIT;\n`);
  });
}

function waitReady(context: ToolContext, call: ToolCall, args: readonly string[]): ToolReply {
  const given = /^--timeout=?(\d*)$/.exec(args[0] ?? '');
  const seconds = Number(given?.[1] || args[1] || 0);
  const since = context.world.state.now;
  return () => {
    const { member, world } = context;
    if (member.daemon?.phase === 'serving' && call.root) return toolOutput();
    if (seconds === 0 || world.state.now - since < seconds * 1000) return null;
    const last =
      member.daemon === null
        ? `Get "http://unix.socket/internal/ready": ${formatDialError(context, 'no such file or directory')}`
        : '<nil>';
    return toolError(
      `Error: ${getWording(member).waitedFor} still not running after ${String(seconds)}s timeout (${last})`,
    );
  };
}
