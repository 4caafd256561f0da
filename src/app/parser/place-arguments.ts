/**
 * Words that are no options → the arguments of a command, in their order. Owns the rule for "id or name, then words": a word that names a
 * run, an incident or a cluster is that one, whatever marks stand around it; a text in quotation marks, what stands behind `--`, and
 * everything else belong to what follows (`reject not tonight`).
 */
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { missingWords, tooMuchWords } from '../../messages/answers/lines.ts';
import { exampleFor } from './example.ts';
import { freeText } from './free-text.ts';
import { isIdPrefix, readId, readName, type Read } from './name-word.ts';
import { isDashAlone } from './option-word.ts';
import { bad, parseValue, type Vocabulary } from './parse-value.ts';
import { usageOf, type Command, type Param, type ParamType, type Value } from './command-definition.ts';
import type { Word } from './tokenize.ts';
import { bare } from '../../domain/common/rich-text.ts';

export interface ParsedLine {
  readonly command: Command;
  readonly values: Readonly<Record<string, Value>>;
}

/**
 * `literal`: it stands behind `--`, so that it names nothing. `endsOptions`: it is that `--`, which is no word where an argument begins
 * with it, and one in the middle of a text: `ran lxc exec c1 -- reboot`.
 */
export type Plain = Word & { readonly literal: boolean; readonly endsOptions: boolean };

export interface Typed {
  /** The line that the words have their places in. */
  readonly text: string;
  readonly words: readonly Plain[];
}

export function placeArguments(
  command: Command,
  typed: Typed,
  values: Record<string, Value>,
  vocabulary: Vocabulary,
): Result<ParsedLine, Problem> {
  let rest = typed.words;
  const places = Object.entries(command.params).filter(([, param]) => param.place !== 'option');
  for (const [index, [name, param]] of places.entries()) {
    if (!appliesTo(param, values)) continue;
    if (param.place === 'rest') {
      values[name] = freeText(typed.text, withoutEnd(rest));
      rest = [];
      continue;
    }
    const later = places.slice(index + 1).flatMap(([, other]) => (appliesTo(other, values) ? [other] : []));
    const words = withoutNoun(param.type, withoutEnd(rest), vocabulary);
    const [word] = words;
    if (word === undefined) continue;
    const read = readNamed(param.type, words, vocabulary);
    if (leavesRoom(param, later, words, read)) continue;
    const value = parseValue(name, param.type, read?.name ?? word.text, vocabulary);
    if (!value.ok) return value;
    values[name] = value.value;
    rest = read === null ? words.slice(1) : behind(words, read);
  }
  const extra = rest.filter(({ endsOptions }) => !endsOptions);
  if (extra.length > 0) return err(tooMuch(command, typed, extra));
  return fillIn(command, values, vocabulary);
}

function appliesTo({ only }: Param, values: Readonly<Record<string, Value>>): boolean {
  return only === undefined || only.of.includes(String(values[only.with] ?? ''));
}

/** What a text that is one word may be about. */
const NOUNS: ReadonlySet<string> = new Set(['cluster', 'run', 'incident']);

function withoutEnd(words: readonly Plain[]): readonly Plain[] {
  return words[0]?.endsOptions === true ? words.slice(1) : words;
}

/** `approve run r4k2x9a`, `timeline incident i4k2x9a`: the noun says nothing that the id doesn't. */
function withoutNoun(type: ParamType, words: readonly Plain[], vocabulary: Vocabulary): readonly Plain[] {
  const [first, second] = words;
  const noun = first === undefined || first.quoted ? '' : first.text.toLowerCase();
  if (type.kind === 'text' && second !== undefined) return NOUNS.has(noun) ? words.slice(1) : words;
  const isNoun = noun === type.kind;
  return isNoun && readNamed(type, words.slice(1), vocabulary) !== null ? words.slice(1) : words;
}

/** The run, incident or cluster that the first word can't but name. */
function readNamed(type: ParamType, words: readonly Plain[], { clusters }: Vocabulary): Read | null {
  const [word] = words;
  if (word === undefined || word.literal) return null;
  const read = readAs(type, word.text, clusters);
  if (!word.quoted || read === null) return read;
  // A quotation is words, unless it is the whole of an id, or a name that has its words behind it.
  const isNameAlone = read.taken === word.text.length && !/\s\S/.test(word.text);
  return isNameAlone && (type.kind === 'cluster' ? words.length > 1 : read.name.length === 7) ? read : null;
}

function readAs({ kind }: ParamType, word: string, clusters: readonly string[]): Read | null {
  if (kind === 'run' || kind === 'incident') return readId(kind, word);
  return kind === 'cluster' ? readName(clusters, word) : null;
}

/**
 * An optional argument takes no word that a later one needs: `resume retry`. Before free text it takes only what names something;
 * elsewhere also the beginning of an id without a digit, since it can be nothing else.
 */
function leavesRoom(param: Param, later: readonly Param[], words: readonly Plain[], read: Read | null): boolean {
  if (param.required) return false;
  if (words.length <= later.filter((other) => other.required).length) return true;
  const { kind } = param.type;
  if (later.length === 0 || read !== null || !(kind === 'run' || kind === 'incident' || kind === 'cluster'))
    return false;
  const beforeText = later.some(({ place }) => place === 'rest');
  return beforeText || kind === 'cluster' || !isIdPrefix(kind, words[0]?.text.toLowerCase() ?? '');
}

/** What is left when the name is taken, also of a word like `r4k2x9a:wrong`. A dash alone separates as a colon does. */
function behind([word, ...others]: readonly Plain[], { taken }: Read): readonly Plain[] {
  if (word === undefined || taken === word.text.length) {
    const [next] = others;
    const isDash = next !== undefined && others.length > 1 && !next.quoted && !next.literal && isDashAlone(next.text);
    return isDash ? others.slice(1) : others;
  }
  return [{ ...word, text: word.text.slice(taken), start: word.start + taken }, ...others];
}

/** What was not given is null, and a flag false; what is missing is a problem. */
export function fillIn(
  command: Command,
  values: Record<string, Value>,
  { clusters }: Vocabulary,
): Result<ParsedLine, Problem> {
  for (const [name, param] of Object.entries(command.params)) {
    if (values[name] !== undefined && values[name] !== null) continue;
    if (param.required && param.type.kind === 'cluster' && clusters.length === 1) {
      // What takes a cluster's name only looks and plans.
      values[name] = clusters[0] ?? null;
      continue;
    }
    if (param.required) {
      const { type, place, help } = param;
      const missing =
        type.kind === 'enum' ? { values: type.values } : { name: place === 'option' ? `--${name}` : name, help };
      return err({
        code: 'missing-argument',
        text: missingWords(command.name, missing),
        next: bare(nextOf(command, typeof values['cluster'] === 'string' ? values['cluster'] : (clusters[0] ?? null))),
      });
    }
    values[name] = param.type.kind === 'flag' ? false : null;
  }
  return ok({ command, values });
}

function nextOf(command: Command, cluster: string | null): string {
  const [example] = command.examples;
  return example === undefined ? `help ${command.name}` : exampleFor(example, cluster);
}

function tooMuch(command: Command, { text, words: all }: Typed, words: readonly Plain[]): Problem {
  const extra = words.map((word) => word.text).join(' ');
  return bad({ text: tooMuchWords(command.name, extra, text.slice(all[0]?.start)), next: bare(usageOf(command)) });
}
