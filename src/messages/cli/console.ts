/** What the console says before and after a conversation, and the rehearsal that it opens. */
import type { Hint } from '../hint.ts';
import { didYouMean } from '../answers/parse-errors.ts';

interface GreetingParams {
  readonly version: string;
  readonly clusters: readonly string[];
  /** Who types. */
  readonly name: string;
}

/** `scenario`: of a rehearsal; null for real clusters. */
export function formatGreeting({ version, clusters, name }: GreetingParams, scenario: string | null): string {
  const names = clusters.join(', ');
  return scenario === null
    ? `Lockstep ${version}, clusters: ${names}. You are ${name}.`
    : `Lockstep ${version}, REHEARSAL "${scenario}": cluster ${names} is simulated on this machine, NOT production. ` +
        `You are ${name}. Try "status"; "/as alice" may operate, "/as bob" may approve.`;
}

export function formatAttachedGreeting({ version, clusters, name }: GreetingParams, pid: number): string {
  return `Attached to the running Lockstep ${version} (process ${pid}), clusters: ${clusters.join(', ')}. You are ${name}.`;
}

export function formatConsoleHelpHint(): string {
  return '"help" lists the commands.';
}

/** What becomes of a run when the console ends. `service`: it is attached to one. */
export function formatExitEffect(mode: 'own' | 'service'): string {
  return mode === 'own'
    ? 'A run that is under way finishes its step first, and goes on at the next start.'
    : 'The service stays, and a run that is under way goes on.';
}

export function formatConsoleStopping(mode: 'own' | 'service'): string {
  return mode === 'own'
    ? 'asked to end; what is under way finishes its step, and goes on at the next start.'
    : 'asked to end; the service stays, and what is under way goes on.';
}

export function formatServiceStopped(): string {
  return 'the service has ended. What was under way is on record, and goes on at its next start.';
}

export function formatStdoutWriteError(reason: string): Hint {
  return {
    text: `answers could not be written to standard output (${reason}).`,
    next: 'make room there, then type "status" and "runs" again.',
  };
}

export const CONSOLE_STARTUP_ERRORS = {
  conflictingOptions: (): Hint => ({
    text: '--scenario belongs to the rehearsal, --config to real clusters.',
    next: 'Leave out --config to open the rehearsal, or --scenario to open your clusters.',
  }),
  simulatorFailed: (reason: string): Hint => ({
    text: `The rehearsal can’t be started: ${reason}.`,
    next: 'Name your own clusters: lockstep console --config clusters.yaml',
  }),
  realData: (dataDir: string, clusters: readonly string[], command: string): Hint => ({
    text: `${dataDir} holds the data of real clusters (${clusters.join(', ')}). Without --config the console is a simulation, which does not open it.`,
    next: command,
  }),
  unknownScenario: (typed: string, suggestion: string | null): Hint => ({
    text: `There is no rehearsal scenario ${JSON.stringify(typed)}.${didYouMean(suggestion)}`,
    next: '"lockstep help rehearsal" lists them.',
  }),
  cannotCreateDirectory: (path: string, reason: string): Hint => ({
    text: `The data directory ${path} can’t be made (${reason}).`,
    next: 'Name a directory that this user may write to, with --data DIR or LOCKSTEP_DATA.',
  }),
} as const;

/** Below the problems of a configuration. */
export function formatConfigErrorSummary(errors: number): string {
  return `${errors === 1 ? 'this has' : `these ${errors} have`} to be put right first; nothing was connected.`;
}

export const SIMULATOR_ERRORS = {
  incomplete: (usage: string): Hint => ({ text: 'A rehearsal needs a scenario and a directory.', next: usage }),
  series: (typed: string): Hint => ({
    text: `There is no series ${JSON.stringify(typed)}.`,
    next: '--series 5.21 or --series 5.0',
  }),
  failed: (reason: string): Hint => ({
    text: `The rehearsal can’t run: ${reason}.`,
    next: 'Name another directory with --dir, or end the one that runs there.',
  }),
} as const;

export function formatSimulatorRunning(scenario: string, config: string): string {
  return `Rehearsal "${scenario}" runs, NOT production. Open it: lockstep console --config ${config}`;
}

/** At the end of the help. */
export function formatClustersFooter(clusters: readonly string[]): string {
  return `Clusters: ${clusters.join(', ')}.`;
}

export function formatSimulatorFooter(scenario: string): string {
  return `This is the rehearsal "${scenario}", not production. Others: start again with --scenario NAME; "lockstep help rehearsal" lists them.`;
}

export function formatSimulationNotice(command: string): string {
  return `This is a simulation, not your configured clusters. To open those: ${command}`;
}

export const CONSOLE_INPUT_ERRORS = {
  name: (): Hint => ({
    text: '/as takes a name of letters, digits, dots, hyphens and underscores.',
    next: '/as alice',
  }),
  bytes: (): Hint => ({
    text: 'The line holds bytes that are no UTF-8 text, so nothing was done.',
    next: 'Type the command again, or send it as UTF-8.',
  }),
  button: (typed: string): Hint => ({
    text: `There is no button ${typed} on the last card.`,
    next: 'Type the command itself, such as "approve"; "help" lists them.',
  }),
  shuttingDown: (): Hint => ({
    text: 'Lockstep is ending: nothing new is taken, and what is under way finishes its step.',
    next: 'Type it again once Lockstep runs.',
  }),
} as const;

export const ATTACH_ERRORS = {
  forbidden: (dataDir: string): Hint => ({
    text: `${dataDir} belongs to another user.`,
    next: 'Type this as that user, or as root.',
  }),
  notResponding: (dataDir: string): Hint => ({
    text: `The service that has ${dataDir} does not answer.`,
    next: 'Look into its log, and start it anew: a run goes on from its record.',
  }),
  version: (dataDir: string, serviceVersion: string, consoleVersion: string): Hint => ({
    text: `The service that has ${dataDir} is Lockstep ${serviceVersion}, and this is ${consoleVersion}.`,
    next: 'Start the service anew, or take the console of its version.',
  }),
  refused: (dataDir: string): Hint => ({
    text: `The service that has ${dataDir} did not let this console in.`,
    next: 'Look into its log.',
  }),
} as const;

/** After Ctrl-C, while something is waited for. */
export function formatWaitInterrupted(): string {
  return 'Not waiting any longer. What is under way goes on; "runs" shows it, "abort" stops it after its step.';
}

/** `afterwards`: what becomes of a run then. */
export function formatQuitHint(exitEffect: string): string {
  return `Ctrl-D or "exit" leaves. ${exitEffect}`;
}

export function formatInputCanceled(): string {
  return 'Nothing was done.';
}

/** `failed`: the code of the system; null where it was written. */
export function formatFileSaveResult(path: string, errorCode: string | null): string {
  return errorCode === null ? `Written to ${path}` : `Could not write ${path} (${errorCode}).`;
}

export function formatFileNotSaved(name: string): string {
  return `Not kept here: ${name}`;
}
