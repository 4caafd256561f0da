/**
 * A fake `pgrep` that searches the member's simulated processes, such as its daemon, LXCFS and instances. It never
 * lists processes of the host.
 */
import { toolOutput, toolError } from './tool.ts';
import type { ToolCall, ToolReply, ToolContext } from './tool.ts';
import { hasShortFlag, parseToolArgs } from './tool-args.ts';
import { listProcesses } from '../processes.ts';

export function pgrep(context: ToolContext, call: ToolCall): ToolReply {
  const args = parseToolArgs(call.argv);
  const unknown = [...args.flags].find((flag) => !/^-[fxac]+$/.test(flag));
  if (unknown !== undefined) return toolError(`pgrep: invalid option -- '${unknown.slice(1, 2)}'`, 2);
  const [pattern] = args.positional;
  if (pattern === undefined) return toolError('pgrep: no matching criteria specified', 2);
  const expression = new RegExp(hasShortFlag(args, 'x') ? `^(?:${pattern})$` : pattern);
  const matches = listProcesses(context.member).filter((entry) =>
    expression.test(hasShortFlag(args, 'f') ? entry.cmdline.join(' ') : entry.comm),
  );
  const code = matches.length > 0 ? 0 : 1;
  if (hasShortFlag(args, 'c')) return toolOutput(`${String(matches.length)}\n`, '', code);
  const lines = matches.map(({ pid, cmdline }) => [pid, ...(hasShortFlag(args, 'a') ? cmdline : [])].join(' '));
  return toolOutput(lines.map((line) => `${line}\n`).join(''), '', code);
}
