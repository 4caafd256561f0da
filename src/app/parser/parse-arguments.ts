/**
 * Parses the tokens after a command name into typed values. Options can appear anywhere, as `--name value` or
 * `--name=value`. `--` ends the options, and a trailing ` &` means `--no-wait`. If the command takes free text, a dash
 * that does not start an option name is part of that text.
 */
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { OPTION_ALIASES, TEXT_OPTIONS } from '../../messages/input-words.ts';
import {
  findOptionAlternative,
  formatOptionMisuse,
  formatUnknownOption,
  formatUnclosedQuote,
} from '../../messages/answers/parse-errors.ts';
import { extractFreeText } from './free-text.ts';
import { takeImpliedOptions } from './implied-options.ts';
import { isCompleteId, matchId, matchName, trimPunctuation } from './match-name.ts';
import { isMemberParam, isName } from './member-arguments.ts';
import { hasQuestionMark } from './question.ts';
import { findOption, parseOptionToken, type OptionToken } from './option-token.ts';
import { badArgument, findEnumValue, parseValue, type Vocabulary } from './parse-value.ts';
import { applyDefaults, assignArguments, type ParsedLine, type PositionalToken } from './assign-arguments.ts';
import {
  formatCommandUsage,
  isReadOnlyCommand,
  isRepeatableParam,
  isSentenceParam,
  type Command,
  type Param,
  type Value,
} from './command-definition.ts';
import { suggest } from './suggest.ts';
import type { Token } from './tokenize.ts';
import { editDistance } from '../../domain/common/edit-distance.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';

/** `tokens` are the tokens of `line` without the command name. */
export function parseArguments(
  command: Command,
  line: string,
  tokens: readonly Token[],
  vocabulary: Vocabulary,
): Result<ParsedLine, Problem> {
  const known = Object.entries(command.params).filter(([, { only }]) => isKnownOption(command, only, tokens));
  if (known.length === Object.keys(command.params).length)
    return parseKnownArguments(command, line, tokens, vocabulary);
  const parsed = parseKnownArguments({ ...command, params: Object.fromEntries(known) }, line, tokens, vocabulary);
  return parsed.ok ? applyDefaults(command, parsed.value.values, vocabulary) : parsed;
}

function isKnownOption(command: Command, only: Param['only'], [first]: readonly Token[]): boolean {
  if (only?.isUnknownOtherwise !== true) return true;
  const type = command.params[only.with]?.type;
  return type?.kind === 'enum' && only.of.includes(findEnumValue(type, first?.text ?? '') ?? '');
}

function parseKnownArguments(
  command: Command,
  line: string,
  tokens: readonly Token[],
  vocabulary: Vocabulary,
): Result<ParsedLine, Problem> {
  const input = { command, line, vocabulary };
  const parsed = parseTokens({ ...input, sentences: 'after-arguments' }, tokens);
  // A decision must not fall back to the only pending run because its subject was read as part of the sentence.
  const namesSubject = tokens.some(
    ({ text }) =>
      matchName(vocabulary.clusters, text) !== null ||
      matchId('run', text) !== null ||
      isCompleteId('run', trimPunctuation(text).toLowerCase()),
  );
  if (parsed.ok || (command.isDecision !== undefined && namesSubject)) return parsed;
  const withSentences = parseTokens({ ...input, sentences: 'anywhere' }, tokens);
  return withSentences.ok ? withSentences : parsed;
}

interface ArgumentsInput {
  readonly command: Command;
  readonly line: string;
  readonly vocabulary: Vocabulary;
  /**
   * Where an unquoted sentence extends to the next option, as in `recover prod --reason API is down`. Before the
   * arguments it is first read as one word, because they may follow it.
   */
  readonly sentences: 'after-arguments' | 'anywhere';
}

function parseTokens(input: ArgumentsInput, tokens: readonly Token[]): Result<ParsedLine, Problem> {
  const { command, line, vocabulary } = input;
  const values: Record<string, Value> = {};
  const positionals: PositionalToken[] = [];
  const list = consumeAmpersand(command, tokens, values);
  for (let at = 0; at < list.length; at += 1) {
    const token = list[at];
    if (token === undefined) break;
    if (!token.quoted && token.text === '--') {
      positionals.push(...list.slice(at).map((later) => ({ ...later, literal: true, endsOptions: later === token })));
      break;
    }
    const option = findCommandOption(command, token, list[at + 1]);
    if (option === null) {
      const argument = readAsArgument(input, token, positionals);
      if (!argument.ok) return argument;
      // A label without its names must not select all members.
      const label = parseOptionToken(token.text)?.name ?? '';
      const param = argument.value.length === 0 ? command.params[label] : undefined;
      if (param !== undefined && isMemberParam(param) && takeUntilOption(command, list.slice(at + 1)).length === 0)
        return err(usageProblem(command, formatOptionMisuse(label, 'without-value')));
      positionals.push(...argument.value.map((each) => ({ ...each, literal: false, endsOptions: false })));
      continue;
    }
    const allowsSentence = positionals.length > 0 || input.sentences === 'anywhere';
    const parsed = parseOption(input, { ...option, token, allowsSentence }, list.slice(at + 1));
    const earlier = values[option.name];
    if (earlier !== undefined && !isRepeatableParam(command.params[option.name]?.type ?? { kind: 'flag' }))
      return err(usageProblem(command, formatOptionMisuse(option.name, 'twice')));
    if (!parsed.ok) return parsed;
    values[option.name] = earlier === undefined ? parsed.value.value : [earlier, parsed.value.value].join('\n');
    at += parsed.value.taken;
  }
  const rest = takeImpliedOptions(command, positionals, values, vocabulary);
  return assignArguments(command, { text: line, tokens: rest }, values, vocabulary);
}

/** Finds an option by its name or an alias. In free text, an alias counts only if a valid choice follows it. */
function findCommandOption(command: Command, token: Token, next: Token | undefined): OptionToken | null {
  const names = listOptionNames(command);
  const option = token.quoted ? null : parseOptionToken(token.text);
  if (option === null || names.includes(option.name)) return option;
  const name = names.find((each) => Object.hasOwn(OPTION_ALIASES, each) && OPTION_ALIASES[each]?.has(option.name));
  const type = name === undefined ? undefined : command.params[name]?.type;
  if (name === undefined || type === undefined) return null;
  const isChoice = type.kind === 'enum' && findEnumValue(type, option.value ?? next?.text ?? '') !== null;
  return isChoice || !takesText(command) ? { ...option, name } : null;
}

interface OptionValue {
  readonly value: Value;
  /** The number of tokens after the option that the value consumed. */
  readonly taken: number;
}

function parseOption(
  { command, line, vocabulary }: ArgumentsInput,
  option: OptionToken & { readonly token: Token; readonly allowsSentence: boolean },
  tokens: readonly Token[],
): Result<OptionValue, Problem> {
  const { name, value: inline } = option;
  const type = command.params[name]?.type ?? { kind: 'flag' };
  if (type.kind === 'flag')
    return inline === null
      ? ok({ value: true, taken: 0 })
      : err(usageProblem(command, formatOptionMisuse(name, 'with-value')));
  const following = takeUntilOption(command, tokens);
  const valueToken = inline === null ? following[0] : option.token;
  if (valueToken === undefined) return err(usageProblem(command, formatOptionMisuse(name, 'without-value')));
  if (valueToken.unclosed !== null) return err(badArgument(formatUnclosedQuote(valueToken.unclosed)));
  const parse = (text: string, taken: number): Result<OptionValue, Problem> => {
    const value = parseValue(`--${name}`, type, text, vocabulary);
    return value.ok ? ok({ value: value.value, taken }) : value;
  };
  if (inline !== null) return parse(inline, 0);
  if (type.kind === 'duration' || type.kind === 'moment') return parseMultiTokenValue(following, parse, vocabulary);
  if (type.kind === 'text' && type.placeholder === 'NAMES') {
    const names = takeNames(following, vocabulary);
    return parse(names.join(',').replaceAll(/,+/g, ','), names.length);
  }
  if (type.kind === 'text' && type.placeholder === '<names>') {
    // A list goes on after a comma, as in `openssh, sudo`.
    const count = following.findIndex(({ text }) => !text.endsWith(',')) + 1 || following.length;
    const words = following.slice(0, count).map(({ text }) => text);
    return parse(words.join(''), count);
  }
  const sentence = isSentenceParam(type) && option.allowsSentence ? takeSentence(command, following) : [];
  return sentence.length > 1
    ? parse(extractFreeText(line, sentence) ?? '', sentence.length)
    : parse(valueToken.text, 1);
}

/** Returns the first word, and the member names that follow it. */
function takeNames(tokens: readonly Token[], vocabulary: Vocabulary): readonly string[] {
  const words = tokens.map(({ text }) => text);
  const end = words.findIndex(
    (word, at) =>
      at > 0 && (matchName(vocabulary.clusters, word) !== null || !isName(word.split(',')[0] ?? '', vocabulary)),
  );
  return end === -1 ? words : words.slice(0, end);
}

/** Returns the tokens before the next option. */
function takeUntilOption(command: Command, tokens: readonly Token[]): readonly Token[] {
  const names = listOptionNames(command);
  const next = tokens.findIndex((token) => findOption(names, token) !== null);
  return next === -1 ? tokens : tokens.slice(0, next);
}

/**
 * Returns the tokens of an unquoted sentence. It ends before a mistyped option, so that the option is reported. A
 * question is never the reason for a decision.
 */
function takeSentence(command: Command, tokens: readonly Token[]): readonly Token[] {
  const end = tokens.findIndex(({ text, quoted }) => !quoted && parseOptionToken(text) !== null);
  const sentence = end === -1 ? tokens : tokens.slice(0, end);
  const isQuestion = command.isDecision !== undefined && sentence.some(({ text }) => hasQuestionMark(text));
  return sentence[0]?.quoted === true || isQuestion ? [] : sentence;
}

/** Maximum number of tokens in a value, as in `Fri 1 Jan 2027 23:00 UTC (Sat 00:00 Europe/Berlin)`. */
const MAX_VALUE_TOKENS = 9;

/**
 * Parses a duration or time that may contain spaces, such as `2 h 30 min`. The longest sequence of tokens that parses is
 * used. If none does, the error is about all tokens before the next name.
 */
function parseMultiTokenValue(
  tokens: readonly Token[],
  parse: (text: string, taken: number) => Result<OptionValue, Problem>,
  vocabulary: Vocabulary,
): Result<OptionValue, Problem> {
  const words = tokens.slice(0, MAX_VALUE_TOKENS).map(({ text }) => text);
  const results = words.map((_, at) => parse(words.slice(0, at + 1).join(' '), at + 1));
  const name = words.findIndex((word, at) => at > 0 && (isName(word, vocabulary) || parseOptionToken(word) !== null));
  const whole = (name === -1 ? results : results.slice(0, name)).at(-1) ?? parse('', 0);
  return results.findLast((result) => result.ok) ?? whole;
}

function consumeAmpersand(command: Command, tokens: readonly Token[], values: Record<string, Value>): readonly Token[] {
  const last = tokens.at(-1);
  if (last === undefined || last.quoted || last.text !== '&' || command.params['no-wait'] === undefined) return tokens;
  values['no-wait'] = true;
  return tokens.slice(0, -1).filter((token) => findOption(['no-wait'], token) === null);
}

function listOptionNames(command: Command): readonly string[] {
  return Object.entries(command.params).flatMap(([name, { place }]) => (place === 'option' ? [name] : []));
}

export function takesText(command: Command): boolean {
  return Object.values(command.params).some(({ place }) => place === 'rest');
}

/**
 * Returns what a token that is not one of the command's options adds to the arguments, or a problem if it is an unknown
 * option. `--cluster prod` and `reject --reason late` only label an argument.
 */
function readAsArgument(
  input: ArgumentsInput,
  token: Token,
  earlier: readonly Token[],
): Result<readonly Token[], Problem> {
  const { command, line } = input;
  const option = token.quoted ? null : parseOptionToken(token.text);
  if (option === null) return ok([token]);
  const hasText = takesText(command);
  const isLong = token.text.startsWith('--');
  const isOutsideSentence = earlier.every((each) => each.quoted || isArgumentWord(input, each));
  const isLabel = hasText
    ? isLong && isOutsideSentence && TEXT_OPTIONS.has(option.name)
    : Object.hasOwn(command.params, option.name);
  if (isLabel) {
    const start = line.indexOf(token.text.includes('=') ? '=' : ':', token.start) + 1;
    const quoted = token.end - start > (option.value ?? '').length;
    return ok(option.value === null ? [] : [{ ...token, text: option.value, start, quoted }]);
  }
  // Free text may contain options of other programs. There, an option is reported only if it is a near miss of a real
  // one, or stands outside the sentence. A note may also start with one.
  const isNearMiss = listOptionNames(command).some((name) => isTypo(option.name, name));
  const isStray = isOutsideSentence && (earlier.some(({ quoted }) => quoted) || !isNote(command, earlier));
  return hasText && !(isLong && (isNearMiss || isStray))
    ? ok([token])
    : err(unknownOptionProblem(input, token, option));
}

/** Whether the token fills an argument before the free text. */
function isArgumentWord({ command, vocabulary }: ArgumentsInput, { text }: Token): boolean {
  return (
    isName(text, vocabulary) ||
    (matchId('run', text) ?? matchId('incident', text)) !== null ||
    Object.values(command.params).some(({ type }) => type.kind === 'enum' && findEnumValue(type, text) !== null)
  );
}

/** Whether the line only records its text: the command makes decisions, but not with this action. */
function isNote(command: Command, [action]: readonly Token[]): boolean {
  const [name = '', param] = Object.entries(command.params)[0] ?? [];
  const value = param?.type.kind === 'enum' ? findEnumValue(param.type, action?.text ?? '') : null;
  return command.isDecision?.({ [name]: value }) === false && !isReadOnlyCommand(command, { [name]: value });
}

function unknownOptionProblem({ command, line }: ArgumentsInput, token: Token, { name, value }: OptionToken): Problem {
  const suggestion = suggest(name, listOptionNames(command));
  const shown = /^[^=]*/.exec(token.text)?.[0] ?? token.text;
  const text = formatUnknownOption(
    command.name,
    shown,
    suggestion,
    takesText(command) && command.isDecision !== undefined,
  );
  const alternative = findOptionAlternative(command.name, name);
  const corrected = `${line.slice(0, token.start)}--${suggestion}${line.slice(token.start + shown.length)}`;
  const isCorrectable = suggestion !== null && (value === null || token.text.includes('='));
  return {
    code: 'unknown-option',
    text: alternative === null ? text : `${text} ${alternative.text}`,
    next: alternative?.next ?? unprefixedCommand(isCorrectable ? corrected : `help ${command.name}`),
  };
}

/** Whether `typed` is within two edits of the option `name`. Names of fewer than five characters never match. */
function isTypo(typed: string, name: string): boolean {
  return name.length >= 5 && editDistance(typed, name) <= 2;
}

function usageProblem(command: Command, text: string): Problem {
  return badArgument({ text, next: unprefixedCommand(formatCommandUsage(command)) });
}
