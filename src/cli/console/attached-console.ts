/**
 * `lockstep console` when the service holds the data directory: the console attaches to the service and otherwise
 * behaves as usual. `--scenario` and `--fresh` ask for the simulator, so they never attach.
 */
import { existsSync } from 'node:fs';
import { connectToService, type AttachedService } from '../../adapters/console/attach.ts';
import { createSession } from '../../adapters/console/session.ts';
import { getConsoleSocketPaths } from '../../adapters/console/socket.ts';
import { findDirectoryOwner } from '../../adapters/sqlite/directory-lock.ts';
import { createIds } from '../../adapters/system/ids.ts';
import { getOsUser } from '../../adapters/system/process-identity.ts';
import { findOwnDataDir } from '../../config/load.ts';
import { findLogin } from '../../config/login.ts';
import {
  formatExitEffect,
  formatConsoleStopping,
  formatAttachedGreeting,
  formatServiceStopped,
} from '../../messages/cli/console.ts';
import { formatAttachHint } from '../../messages/cli/service.ts';
import { reportUsageError, printStderr } from '../shared/usage-error.ts';
import {
  openConsoleTerminal,
  printGreeting,
  readCommands,
  reportLostOutput,
  UNSUCCESSFUL_STATES,
} from './console-terminal.ts';
import { acceptName } from './user-name.ts';
import { formatCliCommand, readVersion } from '../shared/installation.ts';
import { defaultsToService, findConfiguration, findDataDir, type SetupOptions } from '../shared/setup.ts';
import { formatConsoleCommand } from '../shared/shell-hints.ts';
import { createShutdownSignal } from '../shared/signals.ts';

export interface ConsoleOptions extends SetupOptions {
  readonly json: boolean;
  readonly as: string | undefined;
}

/** Runs an attached session and returns its exit code, or null if there is no service to attach to. */
export async function attachToService(options: ConsoleOptions): Promise<number | null> {
  const { config, data, scenario, fresh } = options;
  if (scenario !== undefined || fresh) return null;
  const found = findDataDir(options);
  if (!found.ok) return null;
  const dataDir = found.value;
  const connection = await connectToService({ dataDir, version: readVersion(), login: findLogin(getOsUser()) });
  if (connection.kind === 'none') {
    if (defaultsToService(options)) return null;
    // Do not fall back to the simulator here. It would write to the timeline of real clusters and cancel their runs.
    // The default directory is the exception, because the simulator's own data is in a folder below it.
    const isNamed = data !== undefined || dataDir !== findOwnDataDir();
    if (config !== undefined || !isNamed || !existsSync(getConsoleSocketPaths(dataDir).directory)) return null;
    const paths = { config, data: dataDir, as: options.as, clustersPath: findConfiguration() ?? 'clusters.yaml' };
    return reportUsageError({
      text: `The service for data directory ${dataDir} is not running.`,
      next: `Start the service, or run: ${formatConsoleCommand(paths)}`,
    });
  }
  if (connection.kind === 'problem') return reportUsageError(connection.problem);
  return runAttachedSession(connection.service, options);
}

/** Prints how to attach if a service is running, in case the user started the simulator by mistake. */
export function printServiceHint(): void {
  const found = findDataDir({});
  if (!found.ok) return;
  const dataDir = found.value;
  if (!existsSync(getConsoleSocketPaths(dataDir).socket) || findDirectoryOwner(dataDir) === null) return;
  printStderr(formatAttachHint(formatCliCommand(`console --data ${dataDir}`)));
}

async function runAttachedSession(service: AttachedService, { json, as }: ConsoleOptions): Promise<number> {
  const terminal = openConsoleTerminal({ json });
  const { chat, output, isInteractive } = terminal;
  service.forwardTo(chat);
  const name = acceptName(as, service) ?? service.login;
  const session = createSession({ ...service, chat, ids: createIds(), name, waitsForRuns: !isInteractive });
  const greeting = formatAttachedGreeting({ version: readVersion(), clusters: service.clusters, name }, service.pid);
  if (!json) {
    printGreeting(terminal, greeting);
    // In a script, the buttons of an earlier incident would take the numbers of those that it means to press.
    await service.watch({ showsOpen: isInteractive });
  }
  const interrupted = createShutdownSignal({ interrupts: !isInteractive });
  const stop = AbortSignal.any([interrupted, service.gone]);
  await readCommands(terminal, { session, stop, exitNotice: formatExitEffect('service') }, service);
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
