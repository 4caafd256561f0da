/**
 * Parses the tokens after a command name into typed values. Options can appear anywhere, as `--name value` or
 * `--name=value`. `--` ends the options, and a trailing ` &` means `--no-wait`. If the command takes free text, a dash
 * that does not start an option name is part of that text.
 */
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { formatOptionMisuse, formatUnknownOption, formatUnclosedQuote } from '../../messages/answers/parse-errors.ts';
import { findOption, parseOptionToken } from './option-token.ts';
import { badArgument, parseValue, type Vocabulary } from './parse-value.ts';
import { assignArguments, type ParsedLine, type PositionalToken } from './assign-arguments.ts';
import { formatCommandUsage, type Command, type Value } from './command-definition.ts';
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
    if (findOption(listOptionNames(command), token) === null) {
      const problem = findUnknownOption(command, token);
      if (problem !== null) return err(problem);
      positionals.push({ ...token, literal: false, endsOptions: false });
      continue;
    }
    const consumedCount = parseOption(command, token, list.slice(at + 1), values, vocabulary);
    if (!consumedCount.ok) return consumedCount;
    at += consumedCount.value;
  }
  return assignArguments(command, { text: line, tokens: positionals }, values, vocabulary);
}

/** Parses one option into `values`. Returns the number of following tokens that it consumed. */
function parseOption(
  command: Command,
  token: Token,
  tokens: readonly Token[],
  values: Record<string, Value>,
  vocabulary: Vocabulary,
): Result<number, Problem> {
  const { name, value: inline } = findOption(listOptionNames(command), token) ?? { name: '', value: null };
  const param = command.params[name];
  if (param === undefined) return ok(0);
  if (name in values) return err(usageProblem(command, formatOptionMisuse(name, 'twice')));
  if (param.type.kind === 'flag') {
    if (inline !== null) return err(usageProblem(command, formatOptionMisuse(name, 'with-value')));
    values[name] = true;
    return ok(0);
  }
  const following = takeUntilOption(command, tokens);
  const valueToken = inline === null ? following[0] : token;
  if (valueToken === undefined) return err(usageProblem(command, formatOptionMisuse(name, 'without-value')));
  if (valueToken.unclosed !== null) return err(badArgument(formatUnclosedQuote(valueToken.unclosed)));
  const parse = (text: string): Result<Value, Problem> => parseValue(`--${name}`, param.type, text, vocabulary);
  const allowsSpaces = param.type.kind === 'duration' || param.type.kind === 'moment';
  const multiToken = allowsSpaces && inline === null ? parseMultiTokenValue(following, parse) : null;
  const value = multiToken?.value ?? parse(inline ?? valueToken.text);
  if (!value.ok) return value;
  values[name] = value.value;
  return ok(multiToken?.taken ?? (inline === null ? 1 : 0));
}

/** Returns the tokens before the next option. */
function takeUntilOption(command: Command, tokens: readonly Token[]): readonly Token[] {
  const names = listOptionNames(command);
  const next = tokens.findIndex((token) => findOption(names, token) !== null);
  return next === -1 ? tokens : tokens.slice(0, next);
}

/** Maximum number of tokens in a duration, as in `1 d 2 h 30 min`. */
const MAX_VALUE_TOKENS = 6;

/**
 * Parses a duration or time that contains spaces, such as `2 h 30 min`. The longest sequence of tokens that parses is
 * used.
 */
function parseMultiTokenValue(
  tokens: readonly Token[],
  parse: (text: string) => Result<Value, Problem>,
): { readonly value: Result<Value, Problem>; readonly taken: number } | null {
  for (let taken = Math.min(tokens.length, MAX_VALUE_TOKENS); taken > 1; taken -= 1) {
    const multiToken = tokens.slice(0, taken);
    const value = parse(multiToken.map(({ text }) => text).join(' '));
    if (value.ok) return { value, taken };
  }
  return null;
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

/**
 * Returns a problem if the token looks like an unknown option. Free text may contain leading dashes, so in commands
 * that take it only a near miss of a real option is reported.
 */
function findUnknownOption(command: Command, token: Token): Problem | null {
  const option = token.quoted ? null : parseOptionToken(token.text);
  if (option === null) return null;
  const names = listOptionNames(command);
  const takesText = Object.values(command.params).some(({ place }) => place === 'rest');
  const suggestion = suggest(option.name, names);
  if (takesText && !(token.text.startsWith('--') && names.some((name) => isTypo(option.name, name)))) return null;
  const shown = /^[^=]*/.exec(token.text)?.[0] ?? token.text;
  return {
    code: 'unknown-option',
    text: formatUnknownOption(command.name, shown, suggestion, takesText),
    next: unprefixedCommand(formatCommandUsage(command)),
  };
}

/** Whether `typed` is within two edits of the option `name`. Names of fewer than five characters never match. */
function isTypo(typed: string, name: string): boolean {
  return name.length >= 5 && editDistance(typed, name) <= 2;
}

function usageProblem(command: Command, text: string): Problem {
  return badArgument({ text, next: unprefixedCommand(formatCommandUsage(command)) });
}
