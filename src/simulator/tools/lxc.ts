/** A fake `lxc` that supports `query`, `start`, `exec`, `cluster list|evacuate|restore` and setting one configuration key. */
import { hasKeys, parseJsonAs } from '../json.ts';
import { recordImpact } from '../model/world.ts';
import { mapReply, toolOutput, toolError } from './tool.ts';
import type { ToolCall, ToolReply, ToolContext, ToolResult } from './tool.ts';
import { parseToolArgs } from './tool-args.ts';
import { callApi } from './client.ts';
import { formatCsv, formatTable } from './format-rows.ts';

export function lxc(context: ToolContext, call: ToolCall): ToolReply {
  const [subcommand = '', ...rest] = call.argv;
  if (subcommand === 'query') return query(context, call, rest);
  if (subcommand === 'exec') return exec(context, rest);
  if (subcommand === 'start') return start(context, call, rest);
  if (subcommand === 'cluster' && (rest[0] === 'list' || rest[0] === 'ls')) return clusterList(context, call, rest);
  if (subcommand === 'cluster' && (rest[0] === 'evacuate' || rest[0] === 'restore')) {
    return changeMemberState(context, call, rest[0], rest.slice(1));
  }
  if (subcommand === 'config' && rest[0] === 'set') {
    const [key = '', value = ''] = rest.length === 2 ? (rest[1] ?? '').split('=') : rest.slice(1);
    return mapReply(
      callApi(context, call, 'PATCH', '/1.0', JSON.stringify({ config: { [key]: value } })),
      (result) => ({
        ...result,
        out: '',
      }),
    );
  }
  return toolError(`Error: unknown command "${subcommand}" for "lxc"`);
}

function changeMemberState(context: ToolContext, call: ToolCall, action: string, args: readonly string[]): ToolReply {
  const name = args.find((arg) => !arg.startsWith('-')) ?? '';
  const request = callApi(context, call, 'POST', `/1.0/cluster/members/${name}/state`, JSON.stringify({ action }));
  return awaitOperation(context, call, request);
}

function start(context: ToolContext, call: ToolCall, args: readonly string[]): ToolReply {
  const [name = ''] = parseToolArgs(args, ['--project']).positional;
  const request = callApi(context, call, 'PUT', `/1.0/instances/${name}/state`, JSON.stringify({ action: 'start' }));
  return awaitOperation(context, call, request);
}

/** The command is only recorded, and succeeds if the instance runs on this member. */
function exec({ world, member }: ToolContext, [name = '', ...command]: readonly string[]): ToolResult {
  if (!member.instances.some((instance) => instance.name === name && instance.pid !== null))
    return toolError('Error: Instance is not running');
  recordImpact(world, member, ['exec', name, ...command.filter((word) => word !== '--')].join(' '));
  return toolOutput();
}

function awaitOperation(context: ToolContext, call: ToolCall, request: ToolReply): ToolReply {
  const poll = (reply: ToolReply): ToolResult | null => (typeof reply === 'function' ? reply() : reply);
  let wait: ToolReply | null = null;
  return () => {
    if (wait === null) {
      const started = poll(request);
      if (started?.code !== 0) return started;
      const id = /"id":"([^"]+)"/.exec(started.out)?.[1] ?? '';
      wait = mapReply(callApi(context, call, 'GET', `/1.0/operations/${id}/wait`), (ended) => ({ ...ended, out: '' }));
    }
    return poll(wait);
  };
}

function query(context: ToolContext, call: ToolCall, args: readonly string[]): ToolReply {
  const { positional, flags, values } = parseToolArgs(args, ['-X', '-d']);
  const [target = ''] = positional;
  const [, remote = 'local', path = target] = /^([^/:]*):(.*)$/.exec(target) ?? [];
  if (remote !== 'local') return toolError(`Error: The remote "${remote}" doesn't exist`);
  const wrap = (out: string): string =>
    flags.has('--raw') ? `{"type":"sync","status_code":200,"metadata":${out}}` : out;
  return mapReply(callApi(context, call, values.get('-X') ?? 'GET', path, values.get('-d')), (result) =>
    result.code === 0 ? toolOutput(`${wrap(result.out)}\n`) : result,
  );
}

function isMemberList(value: unknown): value is readonly ListedMember[] {
  return (
    Array.isArray(value) && value.every((entry) => hasKeys(entry, ['server_name', 'url', 'roles', 'status', 'message']))
  );
}

interface ListedMember {
  readonly server_name: string;
  readonly url: string;
  readonly roles: readonly string[];
  readonly status: string;
  readonly message: string;
}

function clusterList(context: ToolContext, call: ToolCall, args: readonly string[]): ToolReply {
  const joined = args.join(' ');
  const format = /(?:-f|--format)[ =](\w+)/.exec(joined)?.[1] ?? 'table';
  return mapReply(callApi(context, call, 'GET', '/1.0/cluster/members?recursion=1'), (result) => {
    if (result.code !== 0) return result;
    if (format === 'json') return toolOutput(`${result.out}\n`);
    const members = parseJsonAs(result.out, isMemberList) ?? [];
    const rows = members.map((entry) => [
      entry.server_name,
      entry.url,
      entry.roles.join('\n'),
      'x86_64',
      'default',
      '',
      entry.status.toUpperCase(),
      entry.message,
    ]);
    const columns = ['NAME', 'URL', 'ROLES', 'ARCHITECTURE', 'FAILURE DOMAIN', 'DESCRIPTION', 'STATE', 'MESSAGE'];
    return toolOutput(format === 'csv' ? formatCsv(rows) : formatTable(columns, rows));
  });
}
