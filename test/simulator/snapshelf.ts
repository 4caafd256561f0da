/** `snap` and its neighbours on members of a simulation, with snap files in memory. */
import type { Build } from '../../src/simulator/model/types.ts';
import type { ToolResult, ToolReply, SnapFiles, Tool, ToolContext } from '../../src/simulator/tools/answer.ts';
import { snap } from '../../src/simulator/tools/snap.ts';
import { systemctl } from '../../src/simulator/tools/systemctl.ts';
import type { Simulation } from './simulation.ts';

const WHOLE = 1_000_000;
const KEPT = /^\/var\/lib\/snapd\/snaps\/lxd_(\d+)\.snap$/;

interface SnapFile {
  readonly build: Build;
  readonly bytes: number;
}

export function makeSnapshelf(simulation: Simulation) {
  const shelf = new Map<string, SnapFile>();
  const texts = new Map<string, string>();

  function contextOf(name: string): ToolContext {
    const member = simulation.member(name);
    const find = (path: string): SnapFile | undefined => {
      const revision = KEPT.exec(path)?.[1];
      const build = simulation.world.state.builds.find((one) => one.revision === revision);
      if (build !== undefined && member.installed.includes(build.revision)) return { build, bytes: WHOLE };
      return shelf.get(path);
    };
    const snaps: SnapFiles = {
      bytes: WHOLE,
      identify: (path) => (find(path)?.bytes === WHOLE ? (find(path)?.build ?? null) : null),
      size: (path) => find(path)?.bytes ?? 0,
      write: (path, build, bytes) => shelf.set(path, { build, bytes }) !== undefined,
      rename(from, to) {
        const file = shelf.get(from);
        shelf.delete(from);
        if (file !== undefined) shelf.set(to, file);
      },
      contents: () => [],
      unpack: () => undefined,
    };
    return {
      world: simulation.world,
      member,
      extensionNames: () => [],
      writeFile: (path, text) => texts.set(path, text) !== undefined,
      readFile: (path) => texts.get(path) ?? null,
      snaps,
      root: '/',
    };
  }

  const ask = (tool: Tool, name: string, line: string): ToolReply =>
    tool(contextOf(name), { tool: '', argv: line.split(' '), stdin: '', root: true });

  /** Waits up to two minutes of simulated time. */
  function answerOf(tool: Tool, name: string, line: string): ToolResult {
    const reply = ask(tool, name, line);
    for (let tenths = 0; tenths < 1200; tenths += 1) {
      const answer = typeof reply === 'function' ? reply() : reply;
      if (answer !== null) return answer;
      simulation.pass(0.1);
    }
    throw new Error(`no answer: ${line}`);
  }

  return {
    files: shelf,
    begin: (name: string, line: string) => ask(snap, name, line),
    say: (name: string, line: string) => answerOf(snap, name, line),
    systemctl: (name: string, line: string) => answerOf(systemctl, name, line),
  };
}
