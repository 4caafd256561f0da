/** What the console says before and after a conversation, and the rehearsal that it opens. */
import type { Hint } from '../advice.ts';
import { didYouMean } from '../answers/lines.ts';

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
