/** Maps each command name to the fake tool that implements it. */
import type { ToolCall, ToolReply, Tool, ToolContext } from './tool.ts';
import { toolError } from './tool.ts';
import { curl } from './curl.ts';
import { journalctl } from './journalctl.ts';
import { kill } from './kill.ts';
import { lxc } from './lxc.ts';
import { lxd } from './lxd.ts';
import { pgrep } from './pgrep.ts';
import { snap } from './snap.ts';
import { sqlite } from './sqlite.ts';
import { systemctl } from './systemctl.ts';
import { unsquashfs } from './unsquashfs.ts';

const TOOLS: ReadonlyMap<string, Tool> = new Map<string, Tool>([
  ['snap', snap],
  ['systemctl', systemctl],
  ['unsquashfs', unsquashfs],
  ['journalctl', journalctl],
  ['lxd', lxd],
  ['lxc', lxc],
  ['curl', curl],
  ['sqlite3', sqlite],
  ['pgrep', pgrep],
  ['kill', kill],
]);

export function handleToolCall(context: ToolContext, call: ToolCall): ToolReply {
  const tool = TOOLS.get(call.tool);
  return tool === undefined ? toolError(`${call.tool}: not supported by the simulator`, 127) : tool(context, call);
}
