/** A command's form, whatever a platform's looks like: when it is asked for, what is chosen from, and the fields that come back. Pure. */
import type { Fields as Given } from '../../app/parser/parse-fields.ts';
import type { Param } from '../../app/parser/command-definition.ts';
import type { Choice, CommandShape } from '../../app/inbound/chat-api.ts';

/** Above this the parser would refuse the line. */
export const LONGEST_TEXT = 1500;

export function hasForm({ form }: CommandShape): boolean {
  return form !== undefined && form.length > 0;
}

/** What a list offers; empty for what is typed. `choices` are the app's, `longest` what the platform takes as a value. */
export function offered(param: Param, choices: readonly Choice[], longest: number): readonly Choice[] {
  if (param.type.kind === 'flag') return [{ label: 'yes', value: 'yes' }];
  const all = param.type.kind === 'enum' ? param.type.values.map((value) => ({ label: value, value })) : choices;
  const fitting = all.filter(({ value }) => value !== '' && value.length <= longest);
  return fitting.filter(({ value }, at) => fitting.findIndex((other) => other.value === value) === at);
}

/** What was written and chosen, by the parameter's name. A flag counts when it was chosen; what was left empty does not. */
export function givenIn(command: CommandShape, fields: Iterable<readonly [string, string]>): Given {
  const given: Record<string, string | boolean> = {};
  for (const [name, value] of fields) {
    const param = command.params[name];
    if (param !== undefined && value !== '') given[name] = param.type.kind === 'flag' ? true : value;
  }
  return given;
}
