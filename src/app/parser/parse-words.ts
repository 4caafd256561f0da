/**
 * The words behind a command → its typed values. Options may stand anywhere, as `--name value` or `--name=value`; `--` ends them; a
 * trailing ` &` is `--no-wait`. Where a command takes free text, a dash before anything but an option's name is part of that text.
 */
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { misusedOptionWords, noOptionWords, openQuote } from '../../messages/answers/lines.ts';
import { findOption, readOptionWord } from './option-word.ts';
import { bad, parseValue, type Vocabulary } from './parse-value.ts';
import { placeArguments, type ParsedLine, type Plain } from './place-arguments.ts';
import { usageOf, type Command, type Value } from './command-definition.ts';
import { suggest } from './suggest.ts';
import type { Word } from './tokenize.ts';
import { editDistance } from '../../domain/common/edit-distance.ts';
import { bare } from '../../domain/common/rich-text.ts';

/** `words` are what stands behind the command in `line`. */
export function readWords(
  command: Command,
  line: string,
  words: readonly Word[],
  vocabulary: Vocabulary,
): Result<ParsedLine, Problem> {
  const values: Record<string, Value> = {};
  const plain: Plain[] = [];
  const list = takeAmpersand(command, words, values);
  for (let at = 0; at < list.length; at += 1) {
    const word = list[at];
    if (word === undefined) break;
    if (!word.quoted && word.text === '--') {
      plain.push(...list.slice(at).map((later) => ({ ...later, literal: true, endsOptions: later === word })));
      break;
    }
    if (findOption(optionsOf(command), word) === null) {
      const slip = unknownOption(command, word);
      if (slip !== null) return err(slip);
      plain.push({ ...word, literal: false, endsOptions: false });
      continue;
    }
    const read = readOption(command, word, list.slice(at + 1), values, vocabulary);
    if (!read.ok) return read;
    at += read.value;
  }
  return placeArguments(command, { text: line, words: plain }, values, vocabulary);
}

/** Returns how many further words the option took. */
function readOption(
  command: Command,
  word: Word,
  words: readonly Word[],
  values: Record<string, Value>,
  vocabulary: Vocabulary,
): Result<number, Problem> {
  const { name, value: inline } = findOption(optionsOf(command), word) ?? { name: '', value: null };
  const param = command.params[name];
  if (param === undefined) return ok(0);
  if (name in values) return err(misused(command, misusedOptionWords(name, 'twice')));
  if (param.type.kind === 'flag') {
    if (inline !== null) return err(misused(command, misusedOptionWords(name, 'with-value')));
    values[name] = true;
    return ok(0);
  }
  const following = wordsBefore(command, words);
  const holder = inline === null ? following[0] : word;
  if (holder === undefined) return err(misused(command, misusedOptionWords(name, 'without-value')));
  if (holder.unclosed !== null) return err(bad(openQuote(holder.unclosed)));
  const parse = (text: string): Result<Value, Problem> => parseValue(`--${name}`, param.type, text, vocabulary);
  const hasBlanks = param.type.kind === 'duration' || param.type.kind === 'moment';
  const spoken = hasBlanks && inline === null ? readSpoken(following, parse) : null;
  const value = spoken?.value ?? parse(inline ?? holder.text);
  if (!value.ok) return value;
  values[name] = value.value;
  return ok(spoken?.taken ?? (inline === null ? 1 : 0));
}

/** The words up to the next option. */
function wordsBefore(command: Command, words: readonly Word[]): readonly Word[] {
  const names = optionsOf(command);
  const next = words.findIndex((word) => findOption(names, word) !== null);
  return next === -1 ? words : words.slice(0, next);
}

/** Words of the longest span of time that people write: `1 d 2 h 30 min`. */
const MOST_SPOKEN = 6;

/** A span of time has blanks in it as the product writes it, `2 h 30 min`, and so has a moment. The longest that can be read is meant. */
function readSpoken(
  words: readonly Word[],
  parse: (text: string) => Result<Value, Problem>,
): { readonly value: Result<Value, Problem>; readonly taken: number } | null {
  for (let taken = Math.min(words.length, MOST_SPOKEN); taken > 1; taken -= 1) {
    const spoken = words.slice(0, taken);
    const value = parse(spoken.map(({ text }) => text).join(' '));
    if (value.ok) return { value, taken };
  }
  return null;
}

function takeAmpersand(command: Command, words: readonly Word[], values: Record<string, Value>): readonly Word[] {
  const last = words.at(-1);
  if (last === undefined || last.quoted || last.text !== '&' || command.params['no-wait'] === undefined) return words;
  values['no-wait'] = true;
  return words.slice(0, -1).filter((word) => findOption(['no-wait'], word) === null);
}

function optionsOf(command: Command): readonly string[] {
  return Object.entries(command.params).flatMap(([name, { place }]) => (place === 'option' ? [name] : []));
}

/** Free text may begin with dashes; there only a slip for one of the options is one. */
function unknownOption(command: Command, word: Word): Problem | null {
  const option = word.quoted ? null : readOptionWord(word.text);
  if (option === null) return null;
  const names = optionsOf(command);
  const takesText = Object.values(command.params).some(({ place }) => place === 'rest');
  const near = suggest(option.name, names);
  if (takesText && !(word.text.startsWith('--') && names.some((name) => isSlip(option.name, name)))) return null;
  const shown = /^[^=]*/.exec(word.text)?.[0] ?? word.text;
  return {
    code: 'unknown-option',
    text: noOptionWords(command.name, shown, near, takesText),
    next: bare(usageOf(command)),
  };
}

/** One letter too many, too few or wrong, or two that changed places, in a name of some length. */
function isSlip(typed: string, name: string): boolean {
  return name.length >= 5 && editDistance(typed, name) <= 2;
}

function misused(command: Command, text: string): Problem {
  return bad({ text, next: bare(usageOf(command)) });
}
