/** A fake `kill` program. It can signal only the member's simulated daemon, and never a process of the host. */
import { killDaemon } from '../model/advance.ts';
import { listProcesses } from '../processes.ts';
import { toolOutput, toolError } from './tool.ts';
import type { ToolCall, ToolReply, ToolContext } from './tool.ts';

export function kill(context: ToolContext, call: ToolCall): ToolReply {
  const args = [...call.argv];
  let signal = 'TERM';
  if (args[0] === '-s') {
    signal = args[1] ?? '';
    args.splice(0, 2);
  } else if (args[0]?.startsWith('-') === true) signal = (args.shift() ?? '').slice(1);
  const { member, world } = context;
  for (const pid of args.filter((one) => one !== '--')) {
    if (!listProcesses(member).some((one) => String(one.pid) === pid))
      return toolError(`kill: (${pid}) - No such process`);
    if (!call.root) return toolError(`kill: (${pid}) - Operation not permitted`);
    if (signal === '0') continue;
    if (String(member.daemon?.pid) !== pid) return toolError(`kill: (${pid}) - refused: only the daemon is simulated`);
    killDaemon(world, member, signal.replace(/^SIG/, ''));
  }
  return toolOutput();
}
