/** What is said of a typed line that can't be read: each time what is wrong, and what would be right. */
import type { Problem } from '../../domain/common/problem.ts';
import type { TimeError } from '../../domain/time/duration.ts';
import { formatTimeError } from '../time.ts';

type ProblemText = Pick<Problem, 'text' | 'next'>;

const MAX_QUOTE_LENGTH = 60;

/** A word as it was typed: cut, and quoted so that blanks in it are seen. */
export function quoteInput(text: string): string {
  return JSON.stringify(text.length > MAX_QUOTE_LENGTH ? `${text.slice(0, MAX_QUOTE_LENGTH)}…` : text);
}

/** After the sentence that says what there is not. */
export function didYouMean(suggestion: string | null): string {
  return suggestion === null ? '' : ` Did you mean ${suggestion}?`;
}

/** A person who types `prod; reboot` should learn that nothing of it was run. */
function formatShellSyntaxNotice(typed: string): string {
  return /[;|&<>`$(){}\\*]/.test(typed)
    ? ' Lockstep is not a shell: such signs mean nothing here, and nothing was run.'
    : '';
}

const MAX_LISTED = 8;

function formatNameList(names: readonly string[]): string {
  const shown = names.slice(0, MAX_LISTED).join(', ');
  return names.length > MAX_LISTED ? `${shown} and ${names.length - MAX_LISTED} more` : shown;
}

export function formatEmptyCommand(): string {
  return 'There is no command in that line.';
}

export function formatCommandTooLong(length: number, maxLength: number): ProblemText {
  return {
    text: `That line has ${length} characters; a command has at most ${maxLength}.`,
    next: 'Shorten the text, or type "help" for what a command looks like.',
  };
}

export function formatUnknownCommand(typed: string, suggestion: string | null): string {
  return `There is no command ${quoteInput(typed)}.${didYouMean(suggestion)}`;
}

export function formatUnknownCluster(typed: string, suggestion: string | null, configured: readonly string[]): string {
  const all = configured.length === 0 ? 'No cluster is configured.' : `Configured: ${formatNameList(configured)}.`;
  return `There is no cluster ${quoteInput(typed)}.${suggestion === null ? ` ${all}` : didYouMean(suggestion)}${formatShellSyntaxNotice(typed)}`;
}

/** `owners`: the clusters of that member. */
export function formatMemberIsNotCluster(typed: string, owners: readonly string[]): string {
  return `There is no cluster ${quoteInput(typed)}: that is a member of ${formatNameList(owners)}.`;
}

export function formatUnknownClusterBrief(typed: string): string {
  return `There is no cluster ${quoteInput(typed)}.`;
}

export function formatUnknownTimelineSubject(typed: string, suggestion: string | null): string {
  return `There is no cluster, run or incident ${quoteInput(typed)}.${didYouMean(suggestion)}`;
}

export function formatEmptyText(name: string): ProblemText {
  return { text: `${name} is empty.`, next: 'Give it a text in quotation marks.' };
}

const ID_KINDS = {
  run: { named: 'a run', example: 'r4k2x9a', list: 'runs' },
  incident: { named: 'an incident', example: 'i4k2x9a', list: 'incident list' },
} as const;

export function formatInvalidId(kind: keyof typeof ID_KINDS, typed: string): ProblemText {
  const { named, example, list } = ID_KINDS[kind];
  return {
    text: `${quoteInput(typed)} is no ${kind}: ${named} looks like ${example}.${formatShellSyntaxNotice(typed)}`,
    next: `Type "${list}" to see them.`,
  };
}

export function formatInvalidInteger(
  name: string,
  typed: string,
  { min, max }: { readonly min: number; readonly max: number },
): ProblemText {
  return {
    text: `${name} takes a whole number from ${min} to ${max}, not ${quoteInput(typed)}.`,
    next: `For example ${name} ${min}.`,
  };
}

export function formatInvalidDuration(
  name: string,
  typed: string,
  error: TimeError | { readonly of: 'out-of-range' },
): ProblemText {
  const reason = error.of === 'out-of-range' ? 'is not between a moment and a year' : formatTimeError(error);
  return {
    text: `${name} takes a span of time such as 7d; ${quoteInput(typed)} ${reason}.`,
    next: `For example ${name} 7d.`,
  };
}

export function formatInvalidTime(name: string, typed: string, error: TimeError): ProblemText {
  return {
    text: `${name}: ${quoteInput(typed)} ${formatTimeError(error)}.`,
    next: `For example ${name} "tue 02:00"; times are UTC.`,
  };
}

export function formatInvalidChoice(
  name: string,
  typed: string,
  values: readonly string[],
  suggestion: string | null,
): ProblemText {
  return {
    text: `${name} takes one of ${formatNameList(values)}, not ${quoteInput(typed)}.${didYouMean(suggestion)}`,
    // The name of an option is typed, that of an argument is not.
    next: `For example ${name.startsWith('-') ? `${name} ` : ''}${suggestion ?? values[0] ?? ''}.`,
  };
}

/** `char`: what can't be seen in the word. */
export function formatInvisibleCharacter(typed: string, char: string): ProblemText {
  const code = `U+${(char.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
  return {
    text: `There is an invisible character (${code}) in ${quoteInput(typed.replace(char, `<${code}>`))}, so nothing was done.`,
    next: 'Type that word by hand instead of pasting it.',
  };
}

const OPTION_MISUSE_MESSAGES = {
  twice: 'stands there twice',
  'with-value': 'takes no value',
  'without-value': 'needs a value',
} as const;

export function formatOptionMisuse(option: string, how: keyof typeof OPTION_MISUSE_MESSAGES): string {
  return `--${option} ${OPTION_MISUSE_MESSAGES[how]}.`;
}

/** `inText`: the command takes free text, and the word may be meant as part of it. */
export function formatUnknownOption(
  command: string,
  typed: string,
  suggestion: string | null,
  inText: boolean,
): string {
  const hint = inText ? ' If it is part of the text, put the text in quotation marks.' : '';
  return `${command} has no option ${quoteInput(typed)}.${didYouMean(suggestion === null ? null : `--${suggestion}`)}${hint}`;
}

export function formatUnclosedQuote(mark: string): ProblemText {
  return { text: `A quotation mark (${mark}) is opened and not closed.`, next: 'Close it, or leave both marks out.' };
}

/** Of a parameter: the values that it takes, or what it is. */
export function formatMissingArgument(
  command: string,
  missing: { readonly values: readonly string[] } | { readonly name: string; readonly help: string },
): string {
  const what = 'values' in missing ? `one of ${missing.values.join(', ')}.` : `${missing.name}: ${missing.help}`;
  return `${command} needs ${what}`;
}

/** `behind`: the line from the first word that was not read. */
export function formatUnexpectedArgument(command: string, extra: string, rest: string): string {
  return `${command} does not know what to do with ${quoteInput(extra)}.${formatShellSyntaxNotice(rest)}`;
}

export function formatQuestionNotRun(command: string): string {
  return `That reads as a question, so nothing was done. To run ${command}, type it without the question mark.`;
}
