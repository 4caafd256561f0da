/**
 * Parses named values from a platform (slash command options or form fields) into the same typed values that a command
 * line produces. An invalid value is an error and never becomes part of the free text. Text fields are kept as typed.
 */
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import {
  findCommand,
  isReadOnlyCommand,
  isVersionParam,
  type Command,
  type Param,
  type Value,
} from './command-definition.ts';
import { stripBidiOverrides } from './free-text.ts';
import { findClustersOf, findName, isMemberParam } from './member-arguments.ts';
import { parseValue, type Vocabulary } from './parse-value.ts';
import { buildVocabulary, unknownCommandProblem } from './parse.ts';
import { applyDefaults, validateLine, type ParsedLine } from './assign-arguments.ts';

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
  const given = moveMemberField(command, fields, vocabulary);
  for (const [key, param] of Object.entries(command.params)) {
    const raw = given[key];
    if (raw === undefined || raw === false || String(raw).trim() === '') continue;
    const value = parseField(key, param, toClusterName(command, param, String(raw), vocabulary), vocabulary);
    if (!value.ok) return value;
    values[key] = value.value;
  }
  const parsed = applyDefaults(command, values, vocabulary);
  const problem = parsed.ok ? validateLine(parsed.value, vocabulary) : null;
  return problem === null ? parsed : err(problem);
}

/** A command that is always read-only accepts a member in place of its cluster. */
function toClusterName(command: Command, { type }: Param, text: string, vocabulary: Vocabulary): string {
  if (type.kind !== 'cluster' || !isReadOnlyCommand(command, {}) || findName(vocabulary.clusters, text) !== null)
    return text;
  const [owner, other] = findClustersOf(text, vocabulary);
  return other === undefined ? (owner ?? text) : text;
}

/** Treats a member name in the cluster field as the member, if the command takes one and none is given. */
function moveMemberField(command: Command, fields: Fields, vocabulary: Vocabulary): Fields {
  const [key] = Object.entries(command.params).find(([, param]) => isMemberParam(param)) ?? [];
  const text = String(fields['cluster'] ?? '');
  if (key === undefined || String(fields[key] ?? '') !== '' || findName(vocabulary.clusters, text) !== null)
    return fields;
  return findClustersOf(text, vocabulary).length === 0 ? fields : { ...fields, cluster: '', [key]: text };
}

function parseField(
  name: string,
  { place, type }: Param,
  text: string,
  vocabulary: Vocabulary,
): Result<Value, Problem> {
  if (type.kind === 'text' && !isVersionParam(type)) return ok(stripBidiOverrides(text));
  return parseValue(place === 'option' ? `--${name}` : name, type, text.trim(), vocabulary);
}
