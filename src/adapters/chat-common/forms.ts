/**
 * Platform-independent helpers for command forms: whether a command has a form, which options a select menu lists, and
 * how submitted fields become command arguments.
 */
import type { Fields as Given } from '../../app/parser/parse-fields.ts';
import type { Param } from '../../app/parser/command-definition.ts';
import type { Choice, CommandShape } from '../../app/inbound/chat-api.ts';

/** Maximum length of a text input. The command parser would reject a longer command line. */
export const MAX_TEXT_INPUT_LENGTH = 1500;

export function hasForm({ form }: CommandShape): boolean {
  return form !== undefined && form.length > 0;
}

/**
 * Lists the select menu options for a command parameter, or nothing if the parameter is free text. `choices` are
 * Lockstep's suggested values; `maxValueLength` is the chat platform's limit for an option value.
 */
export function listSelectOptions(param: Param, choices: readonly Choice[], maxValueLength: number): readonly Choice[] {
  if (param.type.kind === 'flag') return [{ label: 'yes', value: 'yes' }];
  const all = param.type.kind === 'enum' ? param.type.values.map((value) => ({ label: value, value })) : choices;
  const usable = all.filter(({ value }) => value !== '' && value.length <= maxValueLength);
  return usable.filter(({ value }, at) => usable.findIndex((other) => other.value === value) === at);
}

/**
 * Converts submitted form fields to command arguments, keyed by parameter name. A selected flag becomes `true`; empty
 * fields are skipped.
 */
export function toCommandArgs(command: CommandShape, fields: Iterable<readonly [string, string]>): Given {
  const args: Record<string, string | boolean> = {};
  for (const [name, value] of fields) {
    const param = command.params[name];
    if (param !== undefined && value !== '') args[name] = param.type.kind === 'flag' ? true : value;
  }
  return args;
}
