/** What the console itself says, beside the answers: about files, keys, and lines that reach nobody. */
import type { Advice } from '../advice.ts';

export const TYPED_FAULTS = {
  name: (): Advice => ({
    text: '/as takes a name of letters, digits, dots, hyphens and underscores.',
    next: '/as alice',
  }),
  bytes: (): Advice => ({
    text: 'The line holds bytes that are no UTF-8 text, so nothing was done.',
    next: 'Type the command again, or send it as UTF-8.',
  }),
  button: (typed: string): Advice => ({
    text: `There is no button ${typed} on the last card.`,
    next: 'Type the command itself, such as "approve"; "help" lists them.',
  }),
  ending: (): Advice => ({
    text: 'Lockstep is ending: nothing new is taken, and what is under way finishes its step.',
    next: 'Type it again once Lockstep runs.',
  }),
} as const;

export const ATTACH_FAULTS = {
  forbidden: (dataDir: string): Advice => ({
    text: `${dataDir} belongs to another user.`,
    next: 'Type this as that user, or as root.',
  }),
  silent: (dataDir: string): Advice => ({
    text: `The service that has ${dataDir} does not answer.`,
    next: 'Look into its log, and start it anew: a run goes on from its record.',
  }),
  version: (dataDir: string, theirs: string, ours: string): Advice => ({
    text: `The service that has ${dataDir} is Lockstep ${theirs}, and this is ${ours}.`,
    next: 'Start the service anew, or take the console of its version.',
  }),
  refused: (dataDir: string): Advice => ({
    text: `The service that has ${dataDir} did not let this console in.`,
    next: 'Look into its log.',
  }),
} as const;

/** After Ctrl-C, while something is waited for. */
export function noLongerWaitingWords(): string {
  return 'Not waiting any longer. What is under way goes on; "runs" shows it, "abort" stops it after its step.';
}

/** `afterwards`: what becomes of a run then. */
export function howToLeaveWords(afterwards: string): string {
  return `Ctrl-D or "exit" leaves. ${afterwards}`;
}

export function nothingDoneWords(): string {
  return 'Nothing was done.';
}

/** `failed`: the code of the system; null where it was written. */
export function fileWords(path: string, failed: string | null): string {
  return failed === null ? `Written to ${path}` : `Could not write ${path} (${failed}).`;
}

export function notKeptWords(name: string): string {
  return `Not kept here: ${name}`;
}
