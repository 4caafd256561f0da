/**
 * Starts, finds and stops a simulator from another process, such as the console, the demo or a test. The simulator runs
 * as a detached child and writes an info file in its directory. The PID in that file is trusted only if the process
 * start time also matches.
 */
import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Series } from './builds.ts';
import { buildLayout } from './host/layout.ts';
import { findRunningSimulator, hasSimulatorExited, loadSimulation } from './host/saved-state.ts';
import type { SimulatorInfo } from './host/saved-state.ts';

export interface EnsureOptions {
  readonly dir: string;
  /** Null selects the scenario that is running or saved in `dir`, or else the default scenario. */
  readonly scenario: string | null;
  readonly series?: Series;
  /** Discard the saved state of the scenario. This does not stop a running simulator. */
  readonly fresh?: boolean;
  /** The command that starts Lockstep, by default the current program. `rehearsal` and its options are appended. */
  readonly command?: readonly string[];
}

export interface EnsuredSimulator extends SimulatorInfo {
  /** False if the simulator was already running. */
  readonly started: boolean;
}

const START_TIMEOUT_MS = 30_000;
const STOP_TIMEOUT_MS = 10_000;
const POLL_INTERVAL_MS = 50;
const FALLBACK_SCENARIO = 'downgraded-all';

/**
 * Returns the simulator that is running in the directory, or starts one that outlives this process. A simulator with a
 * different scenario is stopped first. If startup fails, the error includes the end of the child's log.
 */
export async function ensureSimulator(options: EnsureOptions): Promise<EnsuredSimulator> {
  const layout = buildLayout(resolve(options.dir));
  const running = findRunningSimulator(layout);
  const wantedSeries = options.series ?? running?.series ?? loadSimulation(layout)?.series ?? '5.21';
  if (running !== null) {
    const same =
      options.scenario === null || (running.scenario === options.scenario && running.series === wantedSeries);
    if (same) return { ...running, started: false };
    await stopSimulator(layout.dir);
  }
  const scenario = options.scenario ?? loadSimulation(layout)?.scenario ?? FALLBACK_SCENARIO;
  mkdirSync(layout.dir, { recursive: true, mode: 0o700 });
  const logFile = join(layout.dir, 'rehearsal.log');
  const log = openSync(logFile, 'w', 0o600);
  const self = [process.execPath, ...process.execArgv, process.argv[1] ?? ''];
  const [program = '', ...programArgs] = options.command ?? self;
  const flags = ['rehearsal', '--scenario', scenario, '--dir', layout.dir];
  if (wantedSeries !== '5.21') flags.push('--series', wantedSeries);
  if (options.fresh === true) flags.push('--fresh');
  const child = spawn(program, [...programArgs, ...flags], {
    detached: true,
    stdio: ['ignore', log, log],
    cwd: layout.dir,
  });
  closeSync(log);
  const state = { gone: false };
  const onExit = (): void => {
    state.gone = true;
  };
  child.on('error', onExit);
  child.on('exit', onExit);
  child.unref();
  for (let waited = 0; waited < START_TIMEOUT_MS && !state.gone; waited += POLL_INTERVAL_MS) {
    const info = findRunningSimulator(layout);
    if (info !== null) return { ...info, started: true };
    await sleep(POLL_INTERVAL_MS);
  }
  throw new Error(`the simulator did not start: ${readFileSync(logFile, 'utf8').trim().slice(-500)}`);
}

/**
 * Stops the simulator in `dir`. Returns true if one was running and its process has exited; the removal of its
 * `rehearsal.json` is not enough.
 */
export async function stopSimulator(dir: string): Promise<boolean> {
  const layout = buildLayout(resolve(dir));
  const running = findRunningSimulator(layout);
  if (running === null) return false;
  writeFileSync(layout.stopFile, '');
  for (let waited = 0; waited < STOP_TIMEOUT_MS; waited += POLL_INTERVAL_MS) {
    if (hasSimulatorExited(running)) {
      rmSync(layout.stopFile, { force: true });
      return true;
    }
    await sleep(POLL_INTERVAL_MS);
  }
  return false;
}
