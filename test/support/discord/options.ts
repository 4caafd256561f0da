/**
 * Builds slash command options as Discord sends them. Options are looked up in the registered command and given their
 * declared types. Input that the Discord client would not send causes an error. Source:
 * docs.discord.com/developers/interactions/application-commands.
 */
import { asId, asJson, asList, asText } from '../chat/chat-http.ts';
import type { Json } from '../chat/chat-http.ts';
import { GUILD_ID } from './world.ts';
import type { World } from './world.ts';

export type OptionValues = Readonly<Record<string, string | number | boolean>>;

interface OptionInput {
  readonly values: OptionValues;
  /** The option being autocompleted, or null when the command is submitted. */
  readonly focused: string | null;
}

/** Guild commands take precedence over global commands. */
export function findCommand(world: World, type: number, name: string): Json {
  const all = [...(world.commands.get(GUILD_ID) ?? []), ...(world.commands.get('global') ?? [])];
  const found = all.find((command) => command['type'] === type && command['name'] === name);
  if (found === undefined) throw new Error(`no command ${name} is registered`);
  return found;
}

/** Finds the slash command that offers `sub`, as a user would in Discord's command picker. Falls back to `name`. */
export function findSlashCommand(world: World, name: string, sub: string): Json {
  const all = [...(world.commands.get(GUILD_ID) ?? []), ...(world.commands.get('global') ?? [])];
  const [first] = sub.split(' ');
  const offers = (command: Json): boolean => asList(command['options']).some((one) => asJson(one)['name'] === first);
  const own = findCommand(world, 1, name);
  return offers(own) ? own : (all.find((command) => command['type'] === 1 && offers(command)) ?? own);
}

/**
 * Whether a value matches the option type: string (3), integer (4), boolean (5) or number (10). Other types require a
 * string.
 */
function matchesType(type: unknown, value: string | number | boolean): boolean {
  switch (type) {
    case 3:
      return typeof value === 'string' && value.length <= 6000;
    case 4:
      return typeof value === 'number' && Number.isInteger(value);
    case 5:
      return typeof value === 'boolean';
    case 10:
      return typeof value === 'number';
    default:
      return typeof value === 'string';
  }
}

function checkRange(option: Json, value: string | number | boolean): void {
  const name = asText(option['name']);
  const size = typeof value === 'string' ? value.length : Number(value);
  const [min, max] = typeof value === 'string' ? ['min_length', 'max_length'] : ['min_value', 'max_value'];
  if (typeof option[min ?? ''] === 'number' && size < Number(option[min ?? '']))
    throw new Error(`${name} is too small`);
  if (typeof option[max ?? ''] === 'number' && size > Number(option[max ?? ''])) throw new Error(`${name} is too big`);
  const choices = asList(option['choices']).map((choice) => asJson(choice)['value']);
  if (choices.length > 0 && !choices.includes(value))
    throw new Error(`${name}: ${String(value)} is not one of ${choices.join(', ')}`);
}

function buildOption(option: Json, input: OptionInput): readonly Json[] {
  const name = asText(option['name']);
  const value = input.values[name];
  const focused = input.focused === name;
  if (value === undefined) {
    if (option['required'] === true && input.focused === null)
      throw new Error(`Discord would not send: ${name} is required`);
    return [];
  }
  if (focused) {
    if (option['autocomplete'] !== true) throw new Error(`${name} has no autocompletion`);
    // The partial value of the focused option is always a string, regardless of the option's type.
    return [{ name, type: option['type'], value: String(value), focused: true }];
  }
  if (!matchesType(option['type'], value))
    throw new Error(`${name}: ${JSON.stringify(value)} is not of type ${asId(option['type'])}`);
  checkRange(option, value);
  return [{ name, type: option['type'], value }];
}

function buildOptions(options: readonly Json[], input: OptionInput): readonly Json[] {
  const declaredNames = new Set(options.map((option) => option['name']));
  const unknown = Object.keys(input.values).filter((name) => !declaredNames.has(name));
  if (unknown.length > 0) throw new Error(`no option ${unknown.join(', ')}`);
  return options.flatMap((option) => buildOption(option, input));
}

/** `sub` is empty for a command without subcommands, and has the form `group sub` for a subcommand in a group. */
export function buildCommandOptions(command: Json, sub: string, input: OptionInput): readonly Json[] {
  const steps = sub.split(' ').filter((step) => step !== '');
  const descend = (options: readonly Json[], rest: readonly string[]): readonly Json[] => {
    const [step, ...more] = rest;
    if (step === undefined) return buildOptions(options, input);
    const found = options.find((option) => option['name'] === step && (option['type'] === 1 || option['type'] === 2));
    if (found === undefined) throw new Error(`no sub-command ${step}`);
    return [{ name: step, type: found['type'], options: descend(asList(found['options']).map(asJson), more) }];
  };
  return descend(asList(command['options']).map(asJson), steps);
}
