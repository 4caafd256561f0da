/** What is said of a command line that can't be read. */
import { didYouMean } from '../answers/lines.ts';
import type { Advice } from '../advice.ts';

export const ARGUMENT_FAULTS = {
  /** `own`: how the console is opened here. */
  typedInChat: (word: string, own: string): Advice => ({
    text: `${word} is typed in the chat or the console, not behind "lockstep".`,
    next: `${own}, and there: ${word}`,
  }),
  noCommand: (word: string, near: string | null): Advice => ({
    text: `There is no command ${JSON.stringify(word)}.${didYouMean(near)}`,
    next: `lockstep ${near ?? 'help'}`,
  }),
  extra: (command: string | undefined, extra: string | undefined, usage: string): Advice => ({
    text: `${command ?? 'This'} takes no argument ${JSON.stringify(extra)}.`,
    next: usage,
  }),
  noOption: (typed: string, near: string | null, usage: string): Advice => ({
    text: `There is no option ${JSON.stringify(typed)}.${didYouMean(near === null ? null : `--${near}`)}`,
    next: usage,
  }),
  /** `option`: undefined where it is not known which. */
  value: (option: string | undefined, how: 'too-much' | 'missing', usage: string): Advice => ({
    text:
      option === undefined
        ? 'The arguments can’t be read.'
        : `${option} ${how === 'too-much' ? 'takes no value' : 'needs a value'}.`,
    next: usage,
  }),
  noName: (typed: string): Advice => ({
    text: `--as takes a name, not ${JSON.stringify(typed)}.`,
    next: 'For example --as alice',
  }),
  oneFile: (usage: string): Advice => ({ text: 'This takes the name of one file.', next: usage }),
  oneCluster: (usage: string): Advice => ({ text: 'trust takes the name of one cluster.', next: usage }),
  noCluster: (typed: string, near: string | null, first: string | undefined): Advice => ({
    text: `There is no cluster ${JSON.stringify(typed)}.${didYouMean(near)}`,
    next: `lockstep trust ${near ?? first ?? '<cluster>'}`,
  }),
  auditVerifies: (usage: string): Advice => ({ text: 'audit knows one thing to do: verify.', next: usage }),
  noHash: (): Advice => ({
    text: '--expect takes a hash of 64 hexadecimal digits.',
    next: 'Copy it from an export or the log.',
  }),
  archiveTakes: (usage: string): Advice => ({
    text: 'archive takes a file, and the name of what you want to see of it.',
    next: usage,
  }),
  noFormat: (formats: readonly string[]): Advice => ({
    text: '--format takes one of these.',
    next: formats.join(', '),
  }),
} as const;
