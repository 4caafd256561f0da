/**
 * A fake `pgrep` that searches the member's simulated processes, such as its daemon, LXCFS and instances. It never
 * lists processes of the host.
 */
import { toolOutput, toolError } from './tool.ts';
import type { ToolCall, ToolReply, ToolContext } from './tool.ts';
import { listProcesses } from '../processes.ts';

export function pgrep(context: ToolContext, call: ToolCall): ToolReply {
  let full = false;
  let exact = false;
  let listsCmdline = false;
  let count = false;
  const patterns: string[] = [];
  for (const arg of call.argv) {
    if (/^-[fxac]+$/.test(arg)) {
      full ||= arg.includes('f');
      exact ||= arg.includes('x');
      count ||= arg.includes('c');
      listsCmdline ||= arg.includes('a');
    } else if (arg.startsWith('-')) return toolError(`pgrep: invalid option -- '${arg.slice(1, 2)}'`, 2);
    else patterns.push(arg);
  }
  const [pattern] = patterns;
  if (pattern === undefined) return toolError('pgrep: no matching criteria specified', 2);
  const expression = new RegExp(exact ? `^(?:${pattern})$` : pattern);
  const matches = listProcesses(context.member).filter((entry) =>
    expression.test(full ? entry.cmdline.join(' ') : entry.comm),
  );
  if (count) return { code: matches.length > 0 ? 0 : 1, out: `${String(matches.length)}\n`, err: '' };
  const lines = matches.map(({ pid, cmdline }) => [pid, ...(listsCmdline ? cmdline : [])].join(' '));
  return { ...toolOutput(lines.map((line) => `${line}\n`).join('')), code: matches.length > 0 ? 0 : 1 };
}
