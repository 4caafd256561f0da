/**
 * Parses named values from a platform (slash command options or form fields) into the same typed values that a command
 * line produces. An invalid value is an error and never becomes part of the free text. Text fields are kept as typed.
 */
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { findCommand, type Command, type Param, type Value } from './command-definition.ts';
import { stripBidiOverrides } from './free-text.ts';
import { parseValue, type Vocabulary } from './parse-value.ts';
import { buildVocabulary, unknownCommandProblem } from './parse.ts';
import { applyDefaults, type ParsedLine } from './assign-arguments.ts';

/** Values by parameter name. A blank string counts as omitted. */
export type Fields = Readonly<Record<string, string | number | boolean>>;

export function parseFields(
  name: string,
  fields: Fields,
  commands: readonly Command[],
  clusters: readonly string[],
  hints: Parameters<typeof buildVocabulary>[2] = {},
): Result<ParsedLine, Problem> {
  const command = findCommand(commands, name);
  if (command === undefined) return err(unknownCommandProblem(name, commands));
  const vocabulary = buildVocabulary(commands, clusters, hints);
  const values: Record<string, Value> = {};
  for (const [key, param] of Object.entries(command.params)) {
    const raw = fields[key];
    if (raw === undefined || raw === false || String(raw).trim() === '') continue;
    const value = parseField(key, param, String(raw), vocabulary);
    if (!value.ok) return value;
    values[key] = value.value;
  }
  return applyDefaults(command, values, vocabulary);
}

function parseField(
  name: string,
  { place, type }: Param,
  text: string,
  vocabulary: Vocabulary,
): Result<Value, Problem> {
  if (type.kind === 'text') return ok(stripBidiOverrides(text));
  return parseValue(place === 'option' ? `--${name}` : name, type, text.trim(), vocabulary);
}
