/** What is said of a command line that can't be read. */
import { didYouMean } from '../answers/parse-errors.ts';
import type { Hint } from '../hint.ts';

export const ARGUMENT_ERRORS = {
  /** `own`: how the console is opened here. */
  chatOnlyCommand: (command: string, consoleCommand: string): Hint => ({
    text: `${command} is typed in the chat or the console, not behind "lockstep".`,
    next: `${consoleCommand}, and there: ${command}`,
  }),
  unknownCommand: (command: string, suggestion: string | null): Hint => ({
    text: `There is no command ${JSON.stringify(command)}.${didYouMean(suggestion)}`,
    next: `lockstep ${suggestion ?? 'help'}`,
  }),
  unexpectedArgument: (command: string | undefined, extra: string | undefined, usage: string): Hint => ({
    text: `${command ?? 'This'} takes no argument ${JSON.stringify(extra)}.`,
    next: usage,
  }),
  unknownOption: (typed: string, suggestion: string | null, usage: string): Hint => ({
    text: `There is no option ${JSON.stringify(typed)}.${didYouMean(suggestion === null ? null : `--${suggestion}`)}`,
    next: usage,
  }),
  /** `option`: undefined where it is not known which. */
  value: (option: string | undefined, how: 'too-much' | 'missing', usage: string): Hint => ({
    text:
      option === undefined
        ? 'The arguments can’t be read.'
        : `${option} ${how === 'too-much' ? 'takes no value' : 'needs a value'}.`,
    next: usage,
  }),
  invalidName: (typed: string): Hint => ({
    text: `--as takes a name, not ${JSON.stringify(typed)}.`,
    next: 'For example --as alice',
  }),
  fileRequired: (usage: string): Hint => ({ text: 'This takes the name of one file.', next: usage }),
  clusterRequired: (usage: string): Hint => ({ text: 'trust takes the name of one cluster.', next: usage }),
  unknownCluster: (typed: string, suggestion: string | null, first: string | undefined): Hint => ({
    text: `There is no cluster ${JSON.stringify(typed)}.${didYouMean(suggestion)}`,
    next: `lockstep trust ${suggestion ?? first ?? '<cluster>'}`,
  }),
  auditUsage: (usage: string): Hint => ({ text: 'audit knows one thing to do: verify.', next: usage }),
  invalidHash: (): Hint => ({
    text: '--expect takes a hash of 64 hexadecimal digits.',
    next: 'Copy it from an export or the log.',
  }),
  archiveUsage: (usage: string): Hint => ({
    text: 'archive takes a file, and the name of what you want to see of it.',
    next: usage,
  }),
  invalidFormat: (formats: readonly string[]): Hint => ({
    text: '--format takes one of these.',
    next: formats.join(', '),
  }),
} as const;
