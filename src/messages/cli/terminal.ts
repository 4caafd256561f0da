/** What the console itself says, beside the answers: about files, keys, and lines that reach nobody. */
import type { Hint } from '../advice.ts';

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
