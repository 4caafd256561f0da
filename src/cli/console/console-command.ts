/** `lockstep console`: runs Lockstep with a terminal or pipe in place of a chat platform. */
import { listMemberNames } from '../../adapters/console/complete.ts';
import { join } from 'node:path';
import type { ConsoleChat } from '../../adapters/console/chat.ts';
import type { TerminalOutput } from '../../adapters/console/output.ts';
import { createSession, isSimulation, type ConsoleSession } from '../../adapters/console/session.ts';
import { createClock } from '../../adapters/system/clock.ts';
import { createLog } from '../../adapters/system/log.ts';
import { getOsUser } from '../../adapters/system/process-identity.ts';
import { createTimers } from '../../adapters/system/timers.ts';
import type { DoctorCheck } from '../../app/context/deps.ts';
import { startWatch } from '../../app/watch/start-watch.ts';
import { checkAlertsFromShell } from '../shared/alert-checks.ts';
import { createLockstep, type Lockstep } from '../../bootstrap.ts';
import { findLogin } from '../../config/login.ts';
import { hasChat } from '../../config/tokens.ts';
import { isLoginName } from '../../domain/common/person.ts';
import { isScheduled, type Run } from '../../domain/run/run.ts';
import { createFailpoints, type Failpoints } from '../../engine/failpoints.ts';
import { ARGUMENT_ERRORS } from '../../messages/cli/arguments.ts';
import {
  formatConsoleStopping,
  formatExitEffect,
  formatGreeting,
  formatUnattendedRun,
} from '../../messages/cli/console.ts';
import { formatShellUsage } from '../../messages/cli/manual.ts';
import { raceWithAbort } from '../../ports/abortable.ts';
import { StoreError } from '../../ports/store.ts';
import type { Log } from '../../ports/system.ts';
import { attachToService, printServiceHint, type ConsoleOptions } from './attached-console.ts';
import { checkConfiguredChats } from '../service/chats.ts';
import {
  openConsoleTerminal,
  printGreeting,
  readCommands,
  reportLostOutput,
  UNSUCCESSFUL_STATES,
  type ConsoleTerminal,
} from './console-terminal.ts';
import { acceptName } from './user-name.ts';
import { reportUsageError, printStderr } from '../shared/usage-error.ts';
import { readVersion } from '../shared/installation.ts';
import { runLocalChecks } from '../shared/local-checks.ts';
import { buildHelpNotes, openSetup, printConfigurationHint, type Setup } from '../shared/setup.ts';
import { parseOptionsOnly } from '../shared/options.ts';
import { formatCommandWithPaths } from '../shared/shell-hints.ts';
import { createShutdownSignal } from '../shared/signals.ts';
import { preferSmallHeap } from '../shared/small-heap.ts';

const USAGE = formatShellUsage('console');
/**
 * Card edits at the console are not throttled, because they are cheap and each one shows a step of a run's progress.
 */
const MIN_EDIT_MS = 0;

/**
 * `failpoints` cannot be set from the command line. Only a test that runs this command in its own process passes them.
 */
export async function consoleCommand(args: readonly string[], failpoints = createFailpoints()): Promise<number> {
  const types = {
    config: 'string',
    data: 'string',
    as: 'string',
    json: 'boolean',
    scenario: 'string',
    fresh: 'boolean',
  } as const;
  const parsed = parseOptionsOnly(args, types, USAGE);
  if (!parsed.ok) return reportUsageError(parsed.error);
  const values = parsed.value;
  if (values.as !== undefined && !isLoginName(values.as)) {
    return reportUsageError(ARGUMENT_ERRORS.invalidName(values.as));
  }
  const attached = await attachToService(values);
  if (attached !== null) return attached;
  const opened = await openSetup(values);
  if (!opened.ok) return opened.exitCode;
  if (values.data === undefined && opened.setup.rehearsal !== null) printServiceHint();
  if (values.scenario === undefined && opened.setup.rehearsal !== null) printConfigurationHint();
  return runConsole(opened.setup, values, failpoints);
}

async function runConsole(setup: Setup, options: ConsoleOptions, failpoints: Failpoints): Promise<number> {
  // Unlike an attached console, this one exports the whole history.
  await preferSmallHeap();
  const terminal = openConsoleTerminal({ json: options.json, filesDirectory: join(setup.dataDir, 'exports') });
  const { chat, output, isInteractive } = terminal;
  const started = await openLockstep(setup, chat, { failpoints, output });
  if (!started.ok) return reportUsageError(started.error);
  const lockstep = started.value;
  if (setup.rehearsal?.isFresh === true) await abortOpenRuns(lockstep);
  const osUser = getOsUser();
  const user = { login: findLogin(osUser), osUser, isSimulated: isSimulation(setup.config.clusters) };
  const session = createSession({
    backend: lockstep,
    chat,
    ids: lockstep.deps.ids,
    ...user,
    name: acceptName(options.as, user),
    waitsForRuns: !isInteractive,
  });
  const clusters = setup.config.clusters.map(({ name }) => name);
  const scenario = setup.rehearsal?.scenario ?? null;
  const greeting = formatGreeting({ version: readVersion(), clusters, name: session.name }, scenario);
  if (scenario !== null || !options.json) printGreeting(terminal, greeting);
  const watch = startWatch(lockstep.deps);
  try {
    return await runSession(lockstep, session, terminal);
  } finally {
    await watch.stop();
    const scheduled = listScheduledRuns(lockstep);
    await lockstep.stop();
    warnAboutScheduledRuns(scheduled, setup);
    if (setup.rehearsal?.pid !== undefined) {
      printStderr(
        `The next console continues with this simulated cluster, unless you pass --fresh. It ends after 30 idle minutes. To end it now, run: kill ${setup.rehearsal.pid}`,
      );
    }
  }
}

/** The runs of the simulated cluster that `--fresh` has replaced would block the new one. */
async function abortOpenRuns({ store, deps }: Lockstep): Promise<void> {
  const open = ['awaiting-approval', 'approved', 'running', 'paused'] as const;
  const explanation = [{ code: 'text', text: 'The simulated cluster was reset.' }] as const;
  for (const { id } of store.listRuns({ states: open }))
    await store.changeState({ run: id, from: open, to: 'aborted', at: deps.clock.nowMs(), explanation, entries: [] });
}

/** A database error must not prevent the shutdown. The command that ran into it has already reported it. */
function listScheduledRuns({ store }: Lockstep): readonly Run[] {
  try {
    return store.listRuns({ states: ['approved'] }).filter(isScheduled);
  } catch (error) {
    if (error instanceof StoreError) return [];
    throw error;
  }
}

/** This console held the data directory, so no other process is there to start a scheduled run. */
function warnAboutScheduledRuns(runs: readonly Run[], { config, dataDir }: Setup): void {
  if (runs.length === 0) return;
  for (const { id, cluster, plan } of runs) {
    printStderr(`lockstep: warning: ${formatUnattendedRun(id, cluster, plan.startsAt ?? 0)}`);
  }
  const paths = { config: config.clustersPath ?? undefined, data: dataDir };
  printStderr(`Next: start the service before then, and keep it running: ${formatCommandWithPaths('start', paths)}`);
}

interface OpenOptions {
  readonly failpoints?: Failpoints;
  /** The console output, which shares its terminal with the log. */
  readonly output?: TerminalOutput;
}

export function openLockstep(
  setup: Setup,
  chat: ConsoleChat,
  { failpoints = createFailpoints(), output }: OpenOptions = {},
): ReturnType<typeof createLockstep> {
  const { config, dataDir } = setup;
  // Hide info logs, which would clutter the replies. Warnings and errors are still shown.
  const level = config.logLevel === 'info' ? 'warn' : config.logLevel;
  const screen = process.stderr.isTTY ? output?.screen : undefined;
  const log = createLog({ level, ...(screen === undefined ? {} : { write: (line) => screen.print(line.trimEnd()) }) });
  for (const secret of config.secrets) log.registerSecret(secret);
  return createLockstep({
    clusters: config.clusters,
    dataDir,
    agentSocket: config.agentSocket,
    log,
    codeVersion: readVersion(),
    command: ['lockstep', ...process.argv.slice(2)].join(' '),
    chats: [chat],
    minEditMs: MIN_EDIT_MS,
    helpNotes: buildHelpNotes(setup),
    localChecks: async (store) => [
      ...(await runLocalChecks(setup, store)),
      ...(await checkTokens(setup, log)),
      ...checkAlertsFromShell(store, config),
    ],
    failpoints,
  });
}

/**
 * Checks the chat platforms that have a token, for `doctor`. The console does not otherwise connect to them, and the
 * simulator skips the check.
 */
function checkTokens({ config, rehearsal }: Setup, log: Log): Promise<readonly DoctorCheck[]> {
  if (rehearsal !== null || !hasChat(config)) return Promise.resolve([]);
  const system = { clock: createClock(), timers: createTimers(), log };
  return checkConfiguredChats({ access: config, clusters: config.clusters, ...system });
}

async function runSession(lockstep: Lockstep, session: ConsoleSession, terminal: ConsoleTerminal): Promise<number> {
  const stop = createShutdownSignal({ interrupts: !terminal.isInteractive });
  const reconciled = lockstep.reconcile();
  reconciled.catch(() => undefined);
  if (!terminal.isInteractive) await raceWithAbort(reconciled, stop);
  const { clusters } = lockstep.deps;
  const names = { clusters: clusters.map(({ name }) => name), members: listMemberNames(clusters) };
  await readCommands(terminal, { session, stop, exitNotice: formatExitEffect('own') }, names);
  if (stop.aborted) {
    printStderr(`lockstep: ${formatConsoleStopping('own')}`);
    return 130;
  }
  const code = computeExitCode(lockstep, session, await reconciled);
  return reportLostOutput(terminal.output) ? 1 : code;
}

/** Returns 1 if a run handled by this console was unsuccessful or a command threw, and 0 otherwise. */
function computeExitCode(
  lockstep: Lockstep,
  session: ConsoleSession,
  reconciled: Awaited<ReturnType<Lockstep['reconcile']>>,
): number {
  if (session.threw || lockstep.orphanedRuns.aborted) return 1;
  const handled = new Set([...session.runs, ...reconciled.map((run) => run.id)]);
  for (const id of handled) {
    const run = lockstep.store.findRun(id);
    if (run !== null && UNSUCCESSFUL_STATES.has(run.state)) return 1;
  }
  return 0;
}
