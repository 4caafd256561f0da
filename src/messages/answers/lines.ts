/** What is said of a typed line that can't be read: each time what is wrong, and what would be right. */
import type { Problem } from '../../domain/common/problem.ts';
import type { MomentFault } from '../../domain/time/duration-errors.ts';
import { spanFaultWords } from '../spans.ts';

type Said = Pick<Problem, 'text' | 'next'>;

const LONGEST_QUOTE = 60;

/** A word as it was typed: cut, and quoted so that blanks in it are seen. */
export function typedWord(text: string): string {
  return JSON.stringify(text.length > LONGEST_QUOTE ? `${text.slice(0, LONGEST_QUOTE)}…` : text);
}

/** After the sentence that says what there is not. */
export function didYouMean(near: string | null): string {
  return near === null ? '' : ` Did you mean ${near}?`;
}

/** A person who types `prod; reboot` should learn that nothing of it was run. */
function notAShell(typed: string): string {
  return /[;|&<>`$(){}\\*]/.test(typed)
    ? ' Lockstep is not a shell: such signs mean nothing here, and nothing was run.'
    : '';
}

const MOST = 8;

function listed(names: readonly string[]): string {
  const shown = names.slice(0, MOST).join(', ');
  return names.length > MOST ? `${shown} and ${names.length - MOST} more` : shown;
}

export function noLineWords(): string {
  return 'There is no command in that line.';
}

export function tooLongLine(length: number, most: number): Said {
  return {
    text: `That line has ${length} characters; a command has at most ${most}.`,
    next: 'Shorten the text, or type "help" for what a command looks like.',
  };
}

export function noCommandWords(typed: string, near: string | null): string {
  return `There is no command ${typedWord(typed)}.${didYouMean(near)}`;
}

export function noClusterWords(typed: string, near: string | null, configured: readonly string[]): string {
  const all = configured.length === 0 ? 'No cluster is configured.' : `Configured: ${listed(configured)}.`;
  return `There is no cluster ${typedWord(typed)}.${near === null ? ` ${all}` : didYouMean(near)}${notAShell(typed)}`;
}

/** `owners`: the clusters of that member. */
export function memberNotClusterWords(typed: string, owners: readonly string[]): string {
  return `There is no cluster ${typedWord(typed)}: that is a member of ${listed(owners)}.`;
}

export function noClusterAloneWords(typed: string): string {
  return `There is no cluster ${typedWord(typed)}.`;
}

export function noTimelineWords(typed: string, near: string | null): string {
  return `There is no cluster, run or incident ${typedWord(typed)}.${didYouMean(near)}`;
}

export function emptyText(name: string): Said {
  return { text: `${name} is empty.`, next: 'Give it a text in quotation marks.' };
}

const IDS = {
  run: { named: 'a run', example: 'r4k2x9a', list: 'runs' },
  incident: { named: 'an incident', example: 'i4k2x9a', list: 'incident list' },
} as const;

export function noId(kind: keyof typeof IDS, typed: string): Said {
  const { named, example, list } = IDS[kind];
  return {
    text: `${typedWord(typed)} is no ${kind}: ${named} looks like ${example}.${notAShell(typed)}`,
    next: `Type "${list}" to see them.`,
  };
}

export function noNumber(
  name: string,
  typed: string,
  { min, max }: { readonly min: number; readonly max: number },
): Said {
  return {
    text: `${name} takes a whole number from ${min} to ${max}, not ${typedWord(typed)}.`,
    next: `For example ${name} ${min}.`,
  };
}

export function noSpan(name: string, typed: string, fault: MomentFault | { readonly of: 'out-of-range' }): Said {
  const why = fault.of === 'out-of-range' ? 'is not between a moment and a year' : spanFaultWords(fault);
  return {
    text: `${name} takes a span of time such as 7d; ${typedWord(typed)} ${why}.`,
    next: `For example ${name} 7d.`,
  };
}

export function noMoment(name: string, typed: string, fault: MomentFault): Said {
  return {
    text: `${name}: ${typedWord(typed)} ${spanFaultWords(fault)}.`,
    next: `For example ${name} "tue 02:00"; times are UTC.`,
  };
}

export function noneOf(name: string, typed: string, values: readonly string[], near: string | null): Said {
  return {
    text: `${name} takes one of ${listed(values)}, not ${typedWord(typed)}.${didYouMean(near)}`,
    // The name of an option is typed, that of an argument is not.
    next: `For example ${name.startsWith('-') ? `${name} ` : ''}${near ?? values[0] ?? ''}.`,
  };
}

/** `char`: what can't be seen in the word. */
export function invisibleIn(typed: string, char: string): Said {
  const code = `U+${(char.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}`;
  return {
    text: `There is an invisible character (${code}) in ${typedWord(typed.replace(char, `<${code}>`))}, so nothing was done.`,
    next: 'Type that word by hand instead of pasting it.',
  };
}

const MISUSES = {
  twice: 'stands there twice',
  'with-value': 'takes no value',
  'without-value': 'needs a value',
} as const;

export function misusedOptionWords(option: string, how: keyof typeof MISUSES): string {
  return `--${option} ${MISUSES[how]}.`;
}

/** `inText`: the command takes free text, and the word may be meant as part of it. */
export function noOptionWords(command: string, typed: string, near: string | null, inText: boolean): string {
  const hint = inText ? ' If it is part of the text, put the text in quotation marks.' : '';
  return `${command} has no option ${typedWord(typed)}.${didYouMean(near === null ? null : `--${near}`)}${hint}`;
}

export function openQuote(mark: string): Said {
  return { text: `A quotation mark (${mark}) is opened and not closed.`, next: 'Close it, or leave both marks out.' };
}

/** Of a parameter: the values that it takes, or what it is. */
export function missingWords(
  command: string,
  missing: { readonly values: readonly string[] } | { readonly name: string; readonly help: string },
): string {
  const what = 'values' in missing ? `one of ${missing.values.join(', ')}.` : `${missing.name}: ${missing.help}`;
  return `${command} needs ${what}`;
}

/** `behind`: the line from the first word that was not read. */
export function tooMuchWords(command: string, extra: string, behind: string): string {
  return `${command} does not know what to do with ${typedWord(extra)}.${notAShell(behind)}`;
}

export function questionWords(command: string): string {
  return `That reads as a question, so nothing was done. To run ${command}, type it without the question mark.`;
}
