/**
 * `lockstep console` when the service holds the data directory: the console attaches to the service and otherwise
 * behaves as usual. `--scenario` and `--fresh` ask for the simulator, so they never attach.
 */
import { existsSync } from 'node:fs';
import { COMMANDS } from '../../commands/index.ts';
import { connectToService, type AttachedService } from '../adapters/console/attach.ts';
import { createConsoleChat } from '../adapters/console/chat.ts';
import { wrap } from '../adapters/console/word-wrap.ts';
import { runInteractive } from '../adapters/console/interactive.ts';
import { createOutput, type TerminalOutput } from '../adapters/console/output.ts';
import { runPiped } from '../adapters/console/piped.ts';
import { createSession } from '../adapters/console/session.ts';
import { getConsoleSocketPaths } from '../adapters/console/socket.ts';
import { findDirectoryOwner } from '../adapters/sqlite/directory-lock.ts';
import { createClock } from '../adapters/system/clock.ts';
import { createIds } from '../adapters/system/ids.ts';
import { findSudoUser } from '../config/sudo-user.ts';
import { isDefaultDataDir } from '../config/load.ts';
import type { RunState } from '../domain/run/run.ts';
import {
  formatExitEffect,
  formatConsoleStopping,
  formatAttachedGreeting,
  formatConsoleHelpHint,
  formatStdoutWriteError,
  formatServiceStopped,
} from '../messages/cli/console.ts';
import { formatServiceNotRunning, formatAttachHint } from '../messages/cli/service.ts';
import { reportFailure, reportUsageError, printStderr } from './usage-error.ts';
import { formatCliCommand, readVersion } from './installation.ts';
import { findConfiguration, findDataDir, type SetupOptions } from './setup.ts';
import { formatConsoleCommand } from './shell-hints.ts';
import { createShutdownSignal } from './signals.ts';
import { isScreen, outputLayout } from './terminal.ts';

export const UNSUCCESSFUL_STATES: ReadonlySet<RunState> = new Set(['accepted', 'failed', 'paused', 'stale']);

interface ConsoleOptions extends SetupOptions {
  readonly json: boolean;
  readonly as: string | undefined;
}

/** Runs an attached session and returns its exit code, or null if there is no service to attach to. */
export async function attachToService(options: ConsoleOptions): Promise<number | null> {
  const { config, data, scenario, fresh } = options;
  if (scenario !== undefined || fresh) return null;
  const dataDir = findDataDir(data);
  if (dataDir === null) return null;
  const connection = await connectToService({ dataDir, version: readVersion(), sudoUser: findSudoUser() });
  if (connection.kind === 'none') {
    // Do not fall back to the simulator here. It would write to the timeline of real clusters and cancel their runs.
    // The default directory is the exception, because the simulator's own data is in a folder below it.
    const isNamed = data !== undefined || !isDefaultDataDir(dataDir);
    if (config !== undefined || !isNamed || !existsSync(getConsoleSocketPaths(dataDir).directory)) return null;
    const paths = { config, data: dataDir, as: options.as, clustersPath: findConfiguration() ?? 'clusters.yaml' };
    return reportUsageError(formatServiceNotRunning(dataDir, formatConsoleCommand(paths)));
  }
  if (connection.kind === 'problem') return reportUsageError(connection.problem);
  return runAttachedSession(connection.service, options);
}

/** Prints how to attach if a service is running, in case the user started the simulator by mistake. */
export function printServiceHint(): void {
  const dataDir = findDataDir(undefined);
  if (dataDir === null || !existsSync(getConsoleSocketPaths(dataDir).socket) || findDirectoryOwner(dataDir) === null)
    return;
  printStderr(formatAttachHint(formatCliCommand(`console --data ${dataDir}`)));
}

async function runAttachedSession(service: AttachedService, { json, as }: ConsoleOptions): Promise<number> {
  const interactive = process.stdin.isTTY && process.stdout.isTTY && !json;
  const output = createOutput(process.stdout, interactive && isScreen());
  const chat = createConsoleChat({ output, clock: createClock(), json, layout: outputLayout });
  service.forwardTo(chat);
  const { osUser, backend } = service;
  const name = as ?? service.defaultName;
  const session = createSession({
    backend,
    chat,
    ids: createIds(),
    name,
    hasDefaultName: as === undefined,
    osUser,
    waitsForRuns: !interactive,
  });
  const greeting = formatAttachedGreeting({ version: readVersion(), clusters: service.clusters, name }, service.pid);
  if (interactive) output.print(wrap(`${greeting} ${formatConsoleHelpHint()}`, outputLayout().width).join('\n'));
  else if (!json) printStderr(greeting);
  const interrupted = createShutdownSignal({ interrupts: !interactive });
  const stop = AbortSignal.any([interrupted, service.gone]);
  if (interactive) {
    const { stdin: input, stdout } = process;
    const completion = { commands: COMMANDS, clusters: service.clusters, members: service.members };
    await runInteractive({
      input,
      stdout,
      output,
      session,
      chat,
      completion,
      stop,
      exitNotice: formatExitEffect('service'),
    });
  } else {
    await runPiped(process.stdin, session, stop);
  }
  if (interrupted.aborted) {
    printStderr(`lockstep: ${formatConsoleStopping('service')}`);
    return 130;
  }
  if (service.gone.aborted) {
    printStderr(`lockstep: ${formatServiceStopped()}`);
    return 1;
  }
  const states = await service.runStates();
  service.disconnect();
  return reportLostOutput(output) || session.threw || states.some((state) => UNSUCCESSFUL_STATES.has(state)) ? 1 : 0;
}

/**
 * Reports a failed write to standard output and returns true if there was one. The work itself is recorded, but a
 * calling program must not mistake missing output for success.
 */
export function reportLostOutput(output: TerminalOutput): boolean {
  const reason = output.failure();
  if (reason !== null) reportFailure(formatStdoutWriteError(reason));
  return reason !== null;
}
