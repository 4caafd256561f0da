/** Runs the fake `snap` and `systemctl` on members of an in-memory simulation, with snap files kept in memory. */
import type { Build } from '../../src/simulator/model/types.ts';
import type { ToolResult, ToolReply, SnapFiles, Tool, ToolContext } from '../../src/simulator/tools/tool.ts';
import { snap } from '../../src/simulator/tools/snap.ts';
import { systemctl } from '../../src/simulator/tools/systemctl.ts';
import type { Simulation } from './simulation.ts';

const SNAP_SIZE_BYTES = 1_000_000;
const INSTALLED_SNAP_PATH = /^\/var\/lib\/snapd\/snaps\/lxd_(\d+)\.snap$/;

interface SnapFile {
  readonly build: Build;
  readonly bytes: number;
}

export function createSnapTools(simulation: Simulation) {
  const snapFiles = new Map<string, SnapFile>();
  const textFiles = new Map<string, string>();

  function buildContext(name: string): ToolContext {
    const member = simulation.member(name);
    const find = (path: string): SnapFile | undefined => {
      const revision = INSTALLED_SNAP_PATH.exec(path)?.[1];
      const build = simulation.world.state.builds.find((one) => one.revision === revision);
      if (build !== undefined && member.installed.includes(build.revision)) return { build, bytes: SNAP_SIZE_BYTES };
      return snapFiles.get(path);
    };
    const snaps: SnapFiles = {
      bytes: SNAP_SIZE_BYTES,
      identify: (path) => (find(path)?.bytes === SNAP_SIZE_BYTES ? (find(path)?.build ?? null) : null),
      size: (path) => find(path)?.bytes ?? 0,
      write: (path, build, bytes) => snapFiles.set(path, { build, bytes }) !== undefined,
      rename(from, to) {
        const file = snapFiles.get(from);
        snapFiles.delete(from);
        if (file !== undefined) snapFiles.set(to, file);
      },
      contents: () => [],
      unpack: () => undefined,
    };
    return {
      world: simulation.world,
      member,
      writeFile: (path, text) => textFiles.set(path, text) !== undefined,
      readFile: (path) => textFiles.get(path) ?? null,
      snaps,
      root: '/',
    };
  }

  const startTool = (tool: Tool, name: string, line: string): ToolReply =>
    tool(buildContext(name), { tool: '', argv: line.split(' '), stdin: '', root: true });

  /** Runs a tool and waits up to two minutes of simulated time for its result. */
  function runTool(tool: Tool, name: string, line: string): ToolResult {
    const reply = startTool(tool, name, line);
    for (let tenths = 0; tenths < 1200; tenths += 1) {
      const answer = typeof reply === 'function' ? reply() : reply;
      if (answer !== null) return answer;
      simulation.advanceSeconds(0.1);
    }
    throw new Error(`command did not finish: ${line}`);
  }

  return {
    files: snapFiles,
    startSnap: (name: string, line: string) => startTool(snap, name, line),
    runSnap: (name: string, line: string) => runTool(snap, name, line),
    systemctl: (name: string, line: string) => runTool(systemctl, name, line),
  };
}
