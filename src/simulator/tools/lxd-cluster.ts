/** The fake `lxd cluster`, which shows and repairs the raft configuration. */
import { listRaftNodes, loadLocalDatabase } from '../model/local-database.ts';
import { getWording } from '../model/log-messages.ts';
import { listClosedSegments } from '../model/raft-log.ts';
import { recoverFromQuorumLoss } from '../model/recovery.ts';
import { callApi } from './client.ts';
import { mapReply, toolError, toolOutput } from './tool.ts';
import type { ToolCall, ToolContext, ToolReply, ToolResult } from './tool.ts';

const ROLE_NAMES = ['voter', 'stand-by', 'spare'];
const PROMPT = 'Do you want to proceed? (yes/no): ';

export function lxdCluster(context: ToolContext, call: ToolCall, args: readonly string[]): ToolReply {
  const { world, member } = context;
  const [subcommand = '', address = ''] = args.filter((arg) => !arg.startsWith('-'));
  const isQuiet = args.includes('--quiet') || args.includes('-q');
  loadLocalDatabase(world, member);
  switch (subcommand) {
    case 'show':
      return show(context);
    case 'recover-from-quorum-loss':
      if (!call.root) return toolError('Error: Failed to open local database: permission denied');
      // LXD tests for a running daemon by connecting to its socket, which starts the daemon if the socket is active.
      return mapReply(callApi(context, call, 'GET', '/1.0'), ({ code }) => {
        if (code === 0) return toolError(`Error: ${getWording(member).running} is running, please stop it first.`);
        if (!isQuiet) return toolOutput(PROMPT, 'Error: Recover operation aborted\n', 1);
        const error = recoverFromQuorumLoss(world, member);
        return error === null ? toolOutput() : toolError(`Error: ${error}`);
      });
    case 'remove-raft-node': {
      if (!isQuiet) return toolOutput(PROMPT, 'Error: Remove raft node operation aborted\n', 1);
      const reply = callApi(context, call, 'DELETE', `/internal/cluster/raft-node/${address}`);
      return mapReply(reply, (result) => ({ ...result, out: '' }));
    }
    default:
      return toolError(`Error: unknown command "${args.join(' ')}" for "lxd cluster"`);
  }
}

function show({ world, member }: ToolContext): ToolResult {
  const segment =
    listClosedSegments(world.disk(member))
      .at(-1)
      ?.replace(/^.*-0*/, '') ?? 'none';
  const members = listRaftNodes(member).map(
    ({ id, name, address, role }) =>
      `- id: ${String(id)}\n  name: ${name}\n  address: ${address}\n  role: ${ROLE_NAMES[role] ?? 'unknown'}\n`,
  );
  return toolOutput(`# Latest dqlite segment ID: ${segment}\n\nmembers:\n${members.join('')}`);
}
