/** A fake `nsenter`, which can only run `curl` in the network namespace of a container. */
import { lacks } from '../model/instance-network.ts';
import { curl } from './curl.ts';
import { type ToolCall, type ToolContext, type ToolReply, toolError, toolOutput } from './tool.ts';

export function nsenter(context: ToolContext, call: ToolCall): ToolReply {
  const pid = Number(/^--net=.*\/(\d+)\/ns\/net$/.exec(call.argv[0] ?? '')?.[1]);
  const instance = context.member.instances.find((candidate) => candidate.pid === pid);
  const start = call.argv.indexOf('curl');
  if (instance === undefined || start === -1) return toolError('nsenter: cannot open the namespace');
  if (lacks(context.member, instance, 'connectivity')) return toolOutput('', '', 7);
  return curl(context, { ...call, tool: 'curl', argv: call.argv.slice(start + 1) });
}
