/**
 * Recognizes options that were typed as plain words after the arguments: `check prod 5.21.2`, `timeline prod last hour`,
 * `upgrade prod to 5.21.4 at 02:00`, `recover prod dry run`.
 */
import { parseDuration } from '../../domain/time/duration.ts';
import { VALUE_LEAD_INS } from '../../messages/input-words.ts';
import type { PositionalToken } from './assign-arguments.ts';
import { isReadOnlyCommand, isVersionParam, type Command, type Param, type Value } from './command-definition.ts';
import { isName } from './member-arguments.ts';
import { isVersion, parseValue, type Vocabulary } from './parse-value.ts';

const MAX_VALUE_WORDS = 6;

/**
 * Moves trailing words into `values`, and returns the remaining tokens. Free text is never searched, and a decision
 * takes its options only as options.
 */
export function takeImpliedOptions(
  command: Command,
  tokens: readonly PositionalToken[],
  values: Record<string, Value>,
  vocabulary: Vocabulary,
): readonly PositionalToken[] {
  const params = Object.entries(command.params);
  if (command.isDecision !== undefined || params.some(([, { place }]) => place === 'rest')) return tokens;
  const isFree = ({ text, literal }: PositionalToken): boolean => !literal && !isName(text, vocabulary);
  const first = Math.max(tokens.findLastIndex((token) => !isFree(token)) + 1, tokens.length - MAX_VALUE_WORDS);
  for (let at = first; at < tokens.length; at += 1) {
    const text = tokens
      .slice(at)
      .map((token) => token.text)
      .join(' ');
    for (const [name, param] of params) {
      const value =
        param.place === 'option' && !(name in values) ? readValue(command, name, param, text, vocabulary) : undefined;
      if (value === undefined) continue;
      values[name] = value;
      const kept = tokens
        .slice(0, at)
        .findLastIndex((token) => !isFree(token) || !VALUE_LEAD_INS.has(token.text.toLowerCase()));
      return takeImpliedOptions(command, tokens.slice(0, kept + 1), values, vocabulary);
    }
  }
  return tokens;
}

/** Returns undefined if the text is not clearly a value of this option. */
function readValue(
  command: Command,
  name: string,
  { type }: Param,
  text: string,
  vocabulary: Vocabulary,
): Value | undefined {
  if (type.kind === 'flag') return text.toLowerCase().replace(' ', '-') === name ? true : undefined;
  const count = new RegExp(String.raw`^(?:last )?(\d+)(?: ${name})?$`, 'i').exec(text)?.[1];
  // A bare number or choice could also be a mistyped name, so it is accepted only where that does no harm.
  const isFilter =
    isReadOnlyCommand(command, {}) && (type.kind === 'enum' || (type.kind === 'int' && count !== undefined));
  const isCandidate =
    isFilter ||
    (type.kind === 'duration' && type.orSince === true && /\d|day|hour|week|minute/i.test(text)) ||
    // A duration alone does not say that it is a delay.
    (type.kind === 'moment' && (/^in\s/i.test(text) || !parseDuration(text).ok)) ||
    (isVersionParam(type) && isVersion(text));
  const value = isCandidate ? parseValue(name, type, type.kind === 'int' ? (count ?? text) : text, vocabulary) : null;
  return value?.ok === true ? value.value : undefined;
}
