/**
 * Runs the simulation in real time, with the processes, sockets and fake tools of all members on one event loop. The
 * model advances on every tool call, on every signal, and whenever a scheduled event is due.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { resolve, sep } from 'node:path';
import { advance, onDaemonProcessExit, onDaemonSignal } from '../model/advance.ts';
import type { Timing } from '../model/timing.ts';
import type { SimulatedCluster, SimulatedMember } from '../model/types.ts';
import { nextEventTime } from '../model/world.ts';
import type { World } from '../model/world.ts';
import { toolError } from '../tools/tool.ts';
import type { ToolContext } from '../tools/tool.ts';
import { handleToolCall } from '../tools/index.ts';
import { openBroker } from './broker.ts';
import type { Broker } from './broker.ts';
import { createProcesses } from './daemon-process.ts';
import type { SimulatorLayout } from './layout.ts';
import { attachProcesses, createHostWorld, writeFaults } from './prepare.ts';
import { createSnapFiles } from './snap-files.ts';
import { openSocketFiles } from './socket-files.ts';

export interface LiveSimulation {
  readonly world: World;
  /** Stops the loop and kills the members' daemon processes. */
  close(): void;
}

/**
 * The maximum interval between ticks of the simulation. `PENDING_TICK_MS` applies instead while a call to a fake tool
 * is pending.
 */
const MAX_TICK_MS = 250;
const PENDING_TICK_MS = 50;
const MIN_TICK_MS = 2;

/** Starts the real-time loop. `onTick` is called after every timer tick. */
export function startLiveSimulation(
  layout: SimulatorLayout,
  state: SimulatedCluster,
  timing: Timing,
  onTick: () => void,
): LiveSimulation {
  let isRunning = true;
  let timer: NodeJS.Timeout | undefined;
  let brokers: readonly Broker[] = [];
  const processes = createProcesses(layout, {
    onSignal: (member, pid, signal) => step(() => onDaemonSignal(world, member, pid, signal)),
    onDeath: (member, pid) => step(() => onDaemonProcessExit(world, member, pid)),
  });
  const sockets = openSocketFiles(layout);
  const world: World = { ...createHostWorld(layout, state, processes), timing };

  function catchUp(): void {
    advance(world, Math.max(Date.now(), state.now));
    sockets.match(state.members);
  }
  function step<T>(action: () => T): T | undefined {
    if (!isRunning) return undefined;
    catchUp();
    const result = action();
    catchUp();
    scheduleTick();
    return result;
  }
  function scheduleTick(): void {
    clearTimeout(timer);
    if (!isRunning) return;
    const hasPendingCalls = brokers.some((broker) => broker.waiting() > 0);
    const due = (nextEventTime(state) ?? Number.POSITIVE_INFINITY) - Date.now();
    timer = setTimeout(tick, Math.max(MIN_TICK_MS, Math.min(due, hasPendingCalls ? PENDING_TICK_MS : MAX_TICK_MS)));
  }
  function tick(): void {
    step(() => {
      for (const broker of brokers) broker.poll();
    });
    if (isRunning) onTick();
  }

  attachProcesses(layout, world, Date.now());
  brokers = state.members.map((member) => {
    writeFaults(layout, member);
    const context = createToolContext(layout, world, member);
    return openBroker({
      ipcDir: layout.ipcDirOf(member.name),
      handle: (call) => step(() => handleToolCall(context, call)) ?? toolError('the simulator is shutting down', 70),
    });
  });
  step(() => undefined);
  return {
    world,
    close() {
      isRunning = false;
      clearTimeout(timer);
      for (const broker of brokers) broker.close();
      processes.endAll();
      sockets.close();
    },
  };
}

function createToolContext(layout: SimulatorLayout, world: World, member: SimulatedMember): ToolContext {
  const root = layout.rootOf(member.name);
  const isWritable = (path: string): boolean => [root, tmpdir()].some((dir) => resolve(path).startsWith(dir + sep));
  return {
    world,
    member,
    root,
    readFile: (path) => (existsSync(path) ? readFileSync(path, 'utf8') : null),
    snaps: createSnapFiles(layout, world.state.builds, isWritable),
    writeFile(path, text) {
      if (path === '/dev/null') return true;
      if (!isWritable(path)) return false;
      try {
        writeFileSync(path, text);
        return true;
      } catch {
        return false;
      }
    },
  };
}
