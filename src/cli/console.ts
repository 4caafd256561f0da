/** `lockstep console`: Lockstep with a terminal or a pipe as its chat. */
import { join } from 'node:path';
import { createConsoleChat, type ConsoleChat } from '../adapters/console/chat.ts';
import { runInteractive } from '../adapters/console/interactive.ts';
import { createOutput, type TerminalOutput } from '../adapters/console/output.ts';
import { runPiped } from '../adapters/console/piped.ts';
import { wrap } from '../adapters/console/columns.ts';
import { createSession, isPersonName, type ConsoleSession } from '../adapters/console/session.ts';
import { startWatch } from '../app/watch/start-watch.ts';
import { createClock } from '../adapters/system/clock.ts';
import { createTimers } from '../adapters/system/timers.ts';
import { createLog } from '../adapters/system/log.ts';
import { osUser } from '../adapters/system/os-user.ts';
import { COMMANDS } from '../../commands/index.ts';
import type { DoctorCheck } from '../app/context/deps.ts';
import { createFailpoints, type Failpoints } from '../engine/failpoints.ts';
import { createLockstep, type Lockstep } from '../bootstrap.ts';
import type { Log } from '../ports/system.ts';
import { ARGUMENT_FAULTS } from '../messages/cli/arguments.ts';
import { afterwardsWords, askedToEndWords, greetingWords, helpHintWords } from '../messages/cli/console.ts';
import { attachToService, BAD_ENDS, lostAnswers, tellOfService } from './attached.ts';
import { complain, tell } from './complain.ts';
import { checkConfigured } from './chats.ts';
import { helpNotes } from './help-notes.ts';
import { localChecks } from './local-checks.ts';
import { openSetup, tellOfConfiguration, type Setup } from './open.ts';
import { parseOptions } from './options.ts';
import { onSignals } from './signals.ts';
import { isScreen, outputLayout } from './terminal.ts';
import { readVersion } from './version.ts';
import { hasChat } from '../config/tokens.ts';
import { orStopped } from '../ports/abortable.ts';

const USAGE = 'lockstep console [--config FILE] [--data DIR] [--as NAME] [--json] [--scenario NAME] [--fresh]';
/** Edits are cheap here, and in their order they tell the story. */
const MIN_EDIT_MS = 0;

/** `failpoints`: the command line gives none; a test that runs this command as its own process may. */
export async function consoleCommand(args: readonly string[], failpoints = createFailpoints()): Promise<number> {
  const types = {
    config: 'string',
    data: 'string',
    as: 'string',
    json: 'boolean',
    scenario: 'string',
    fresh: 'boolean',
  } as const;
  const parsed = parseOptions(args, types, USAGE);
  if (!parsed.ok) return complain(parsed.error);
  const { values, rest } = parsed.value;
  if (rest.length > 0) {
    return complain(ARGUMENT_FAULTS.extra('console', rest[0], USAGE));
  }
  if (values.as !== undefined && !isPersonName(values.as)) {
    return complain(ARGUMENT_FAULTS.noName(values.as));
  }
  const attached = await attachToService(values);
  if (attached !== null) return attached;
  const opened = await openSetup(values);
  if (!opened.ok) return opened.exitCode;
  if (values.data === undefined && opened.setup.rehearsal !== null) tellOfService();
  if (values.scenario === undefined && opened.setup.rehearsal !== null) tellOfConfiguration();
  return runConsole(opened.setup, { json: values.json, name: values.as ?? osUser(), failpoints });
}

interface ConsoleOptions {
  readonly json: boolean;
  readonly name: string;
  readonly failpoints: Failpoints;
}

async function runConsole(setup: Setup, options: ConsoleOptions): Promise<number> {
  const interactive = process.stdin.isTTY && process.stdout.isTTY && !options.json;
  const output = createOutput(process.stdout, interactive && isScreen());
  const chat = createConsoleChat({
    output,
    clock: createClock(),
    json: options.json,
    filesDirectory: join(setup.dataDir, 'exports'),
    layout: outputLayout,
  });
  const started = await openLockstep(setup, chat, { failpoints: options.failpoints, output });
  if (!started.ok) return complain(started.error);
  const lockstep = started.value;
  const session = createSession({
    backend: lockstep,
    chat,
    ids: lockstep.deps.ids,
    name: options.name,
    osUser: osUser(),
    waitsForRuns: !interactive,
  });
  greet(setup, session, { output: interactive ? output : null, json: options.json });
  const watch = startWatch(lockstep.deps);
  try {
    return await converse({ lockstep, session, chat, output, interactive, setup });
  } finally {
    await watch.stop();
    await lockstep.stop();
  }
}

interface Opening {
  readonly failpoints?: Failpoints;
  /** What stands on the same terminal as the log. */
  readonly output?: TerminalOutput;
}

export function openLockstep(
  setup: Setup,
  chat: ConsoleChat,
  { failpoints = createFailpoints(), output }: Opening = {},
): ReturnType<typeof createLockstep> {
  const { config, dataDir } = setup;
  // A person at a terminal reads answers, not the log; warnings and errors stay.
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
    helpNotes: helpNotes(setup),
    localChecks: async (store) => [...(await localChecks(setup, store)), ...(await checkTokens(setup, log))],
    failpoints,
  });
}

/** The console speaks to no platform; the doctor looks at those that have a token. A rehearsal leaves them alone. */
function checkTokens({ config, rehearsal }: Setup, log: Log): Promise<readonly DoctorCheck[]> {
  if (rehearsal !== null || !hasChat(config)) return Promise.resolve([]);
  const system = { clock: createClock(), timers: createTimers(), log };
  return checkConfigured({ access: config, clusters: config.clusters, ...system });
}

interface Conversation {
  readonly lockstep: Lockstep;
  readonly session: ConsoleSession;
  readonly chat: ConsoleChat;
  readonly output: TerminalOutput;
  readonly interactive: boolean;
  readonly setup: Setup;
}

async function converse(conversation: Conversation): Promise<number> {
  const { lockstep, session, chat, output, interactive, setup } = conversation;
  const stop = onSignals({ interrupts: !interactive });
  const reconciled = lockstep.reconcile();
  reconciled.catch(() => undefined);
  if (interactive) {
    const clusters = setup.config.clusters.map((cluster) => cluster.name);
    const completion = { commands: COMMANDS, clusters };
    const { stdin: input, stdout } = process;
    await runInteractive({
      input,
      stdout,
      output,
      session,
      chat,
      completion,
      stop,
      afterwards: afterwardsWords('own'),
    });
  } else {
    await orStopped(reconciled, stop);
    await runPiped(process.stdin, session, stop);
  }
  if (stop.aborted) {
    tell(`lockstep: ${askedToEndWords('own')}`);
    return 130;
  }
  const code = await exitCodeOf(lockstep, session, await reconciled);
  return lostAnswers(output) ? 1 : code;
}

/** 1 when a run that was handled here ended badly, or a throw reached the boundary. */
async function exitCodeOf(
  lockstep: Lockstep,
  session: ConsoleSession,
  reconciled: Awaited<ReturnType<Lockstep['reconcile']>>,
): Promise<number> {
  if (session.threw || lockstep.stranded.aborted) return 1;
  const handled = new Set([...session.runs, ...reconciled.map((run) => run.id)]);
  for (const id of handled) {
    const run = await lockstep.store.findRun(id);
    if (run !== null && BAD_ENDS.has(run.state)) return 1;
  }
  return 0;
}

interface Greeting {
  /** Null when standard output belongs to a program. */
  readonly output: TerminalOutput | null;
  readonly json: boolean;
}

function greet(setup: Setup, session: ConsoleSession, { output, json }: Greeting): void {
  const { rehearsal, config } = setup;
  const clusters = config.clusters.map((cluster) => cluster.name);
  const line = greetingWords({ version: readVersion(), clusters, name: session.name }, rehearsal?.scenario ?? null);
  if (output !== null) output.print(wrap(`${line} ${helpHintWords()}`, outputLayout().width).join('\n'));
  else if (rehearsal !== null || !json) tell(line);
}
