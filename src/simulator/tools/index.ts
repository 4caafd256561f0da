/** Maps each command name to the fake tool that implements it. */
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';
import type { ToolCall, ToolReply, Tool, ToolContext } from './tool.ts';
import { toolError } from './tool.ts';
import { aptCache, aptGet } from './apt.ts';
import { curl } from './curl.ts';
import { dpkg, dpkgQuery, dpkgReconfigure } from './dpkg.ts';
import { journalctl } from './journalctl.ts';
import { kill } from './kill.ts';
import { lxc } from './lxc.ts';
import { lxd } from './lxd.ts';
import { nsenter } from './nsenter.ts';
import { pgrep } from './pgrep.ts';
import { snap } from './snap.ts';
import { sqlite } from './sqlite.ts';
import { systemctl } from './systemctl.ts';
import { systemdRun } from './systemd-run.ts';
import { unsquashfs } from './unsquashfs.ts';

/** `incus` has LXD's `lxd` commands under `admin`. */
function incus(context: ToolContext, call: ToolCall): ToolReply {
  const [first, ...argv] = call.argv;
  // `incus admin cluster` swallows `--quiet`.
  const passed = argv[0] === 'cluster' ? argv.filter((arg) => arg !== '--quiet') : argv;
  return first === 'admin' ? lxd(context, { ...call, argv: passed }) : lxc(context, call);
}

const PACKAGE_TOOLS = {
  'apt-get': aptGet,
  'apt-cache': aptCache,
  dpkg,
  'dpkg-query': dpkgQuery,
  'dpkg-reconfigure': dpkgReconfigure,
};
const COMMON_TOOLS = {
  ...PACKAGE_TOOLS,
  systemctl,
  'systemd-run': systemdRun,
  journalctl,
  curl,
  sqlite3: sqlite,
  nsenter,
  pgrep,
  kill,
};
const TOOLS: Readonly<Record<Packaging['product'], Readonly<Record<string, Tool>>>> = {
  LXD: { ...COMMON_TOOLS, snap, unsquashfs, lxd, lxc },
  Incus: { ...COMMON_TOOLS, incusd: lxd, incus },
};

export function handleToolCall(context: ToolContext, call: ToolCall): ToolReply {
  const tool = TOOLS[getPackaging(context.member).product][call.tool];
  return tool === undefined ? toolError(`${call.tool}: not supported by the simulator`, 127) : tool(context, call);
}
