/**
 * Values that a platform hands over by name (options of a slash command, fields of a form) → the same typed values that a typed line
 * gives. A field's value is that value or a refusal, never part of the text beside it; a text is kept as it was typed.
 */
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { withoutReordering } from './free-text.ts';
import { vocabularyOf } from './parse.ts';
import { parseValue, type Vocabulary } from './parse-value.ts';
import { fillIn, type ParsedLine } from './place-arguments.ts';
import { findCommand, type Command, type Param, type Value } from './command-definition.ts';
import { unknownCommand } from './unknown-command.ts';

/** By the parameter's name. A blank text counts as not given. */
export type Fields = Readonly<Record<string, string | number | boolean>>;

export function parseFields(
  name: string,
  fields: Fields,
  commands: readonly Command[],
  clusters: readonly string[],
  known: Parameters<typeof vocabularyOf>[2] = {},
): Result<ParsedLine, Problem> {
  const command = findCommand(commands, name);
  if (command === undefined) return err(unknownCommand(name, commands));
  const vocabulary = vocabularyOf(commands, clusters, known);
  const values: Record<string, Value> = {};
  for (const [key, param] of Object.entries(command.params)) {
    const given = fields[key];
    if (given === undefined || given === false || String(given).trim() === '') continue;
    const value = parseField(key, param, String(given), vocabulary);
    if (!value.ok) return value;
    values[key] = value.value;
  }
  return fillIn(command, values, vocabulary);
}

function parseField(
  name: string,
  { place, type }: Param,
  text: string,
  vocabulary: Vocabulary,
): Result<Value, Problem> {
  if (type.kind === 'text') return ok(withoutReordering(text));
  return parseValue(place === 'option' ? `--${name}` : name, type, text.trim(), vocabulary);
}
