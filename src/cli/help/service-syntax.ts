/**
 * The shell form of the chat commands that go through the running service. It is derived from their definitions, so a
 * new chat command gets its shell command, help and completion without further work.
 */
import { isRepeatableParam, quoteIfNeeded, type Param } from '../../app/parser/command-definition.ts';
import { tokenize } from '../../app/parser/tokenize.ts';
import { isLoginName } from '../../domain/common/person.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { ARGUMENT_ERRORS } from '../../messages/cli/arguments.ts';
import { needsService, SERVICE_COMMAND_HELP, toShellName } from '../../messages/cli/manual.ts';
import { COMMAND_OUTLINES, type CommandOutline } from './catalog.ts';
import { CLI_COMMANDS, parseSyntax, type CommandSyntax } from './command-syntax.ts';
import { parseOptions, type OptionTypes, type PathOptions } from '../shared/options.ts';

export interface ServiceCommand extends CommandSyntax {
  readonly definition: CommandOutline;
}

export const SERVICE_COMMANDS: readonly ServiceCommand[] = COMMAND_OUTLINES.filter(({ name }) =>
  needsService(name),
).map(toServiceCommand);

export const ALL_COMMANDS: readonly CommandSyntax[] = [...CLI_COMMANDS, ...SERVICE_COMMANDS];

/** Whether the command creates a run or lets one proceed, so that there is something to wait for. */
function canWait({ name, role }: CommandOutline): boolean {
  return role === 'operate' || name === 'abort' || name === 'approve';
}

/** At the shell, returning at once is the default, and `--wait` is the exception. */
function listOptions({ params }: CommandOutline): readonly (readonly [string, Param])[] {
  return Object.entries(params).filter(([name, { place }]) => place === 'option' && name !== 'no-wait');
}

function toServiceCommand(definition: CommandOutline): ServiceCommand {
  const options = listOptions(definition);
  const positionals = Object.entries(definition.params).filter(([, { place }]) => place !== 'option');
  const usage = [
    ...[...positionals, ...options].map(([name, param]) => formatParam(name, param)),
    ...(canWait(definition) ? ['[--wait]'] : []),
    '[--as NAME] [--json] [--config FILE] [--data DIR]',
  ].join(' ');
  const help = {
    ...SERVICE_COMMAND_HELP.options,
    ...Object.fromEntries(options.map(([name, param]) => [`--${name}`, param.help])),
  };
  const [brief = '', ...more] = definition.summary.split(/(?<=\.) /);
  const entry = { usage, brief, more: [...more, SERVICE_COMMAND_HELP.more].join(' '), options: help };
  const name = toShellName(definition.name);
  return { ...parseSyntax(name, entry), title: name, definition };
}

function formatParam(name: string, param: Param): string {
  const value = param.type.kind === 'flag' ? [] : [formatPlaceholder(name, param)];
  const text = [...(param.place === 'option' ? [`--${name}`] : []), ...value].join(' ');
  return param.required ? text : `[${text}]`;
}

function formatPlaceholder(name: string, { type }: Param): string {
  if (type.kind === 'enum') return type.values.join('|');
  if (type.kind === 'run') return type.or?.includes('cluster') === true ? 'RUN|CLUSTER' : 'RUN';
  if (type.kind === 'text') return (/[a-z]+/i.exec(type.placeholder)?.[0] ?? name).toUpperCase();
  if (type.kind === 'members') return 'MEMBER...';
  if (type.kind === 'moment') return ['TIME', ...type.or].join('|');
  return type.kind === 'int' ? 'N' : type.kind.toUpperCase();
}

export interface ServiceRequest extends PathOptions {
  /** The command as it would be typed in the console. */
  readonly line: string;
  readonly as: string | undefined;
  readonly followsRun: boolean;
}

/** Checks the options' names. Their values and the arguments are validated by the service, as for any chat command. */
export function parseServiceRequest(command: ServiceCommand, args: readonly string[]): Result<ServiceRequest, Problem> {
  const { definition } = command;
  const types: OptionTypes = Object.fromEntries([
    ...command.options.map(({ name, value }) => [name.slice(2), value === null ? 'boolean' : 'string'] as const),
    ...listOptions(definition).map(([name, { type }]) => [name, toOptionType(type)] as const),
  ]);
  const usage = `lockstep ${command.name} ${command.usage}`;
  const parsed = parseOptions(args, types, usage);
  if (!parsed.ok) return parsed;
  const values: Readonly<Record<string, string | boolean | undefined>> = parsed.value.values;
  const [as, config, data] = ['as', 'config', 'data'].map((name) => values[name]?.toString());
  if (as !== undefined && !isLoginName(as)) return err({ code: 'bad-argument', ...ARGUMENT_ERRORS.invalidName(as) });
  const given = listOptions(definition).flatMap(([name]) => {
    const value = values[name] ?? false;
    return value === false ? [] : [{ name, value }];
  });
  const texts = [...parsed.value.rest, ...given.flatMap(({ value }) => (value === true ? [] : [value]))];
  // An unset shell variable must not turn `reboot prod "$host"` into a reboot of every member.
  if (texts.some((text) => text.trim() === '')) return err({ code: 'bad-argument', ...ARGUMENT_ERRORS.empty(usage) });
  const unquotable = texts.find((text) => quote(text) === null);
  if (unquotable !== undefined) return err({ code: 'bad-argument', ...ARGUMENT_ERRORS.unquotable(unquotable) });
  const line = [
    definition.name,
    ...parsed.value.rest.map(quote),
    ...given.flatMap(({ name, value }) => [`--${name}`, ...(value === true ? [] : [quote(value)])]),
    ...(Object.hasOwn(definition.params, 'no-wait') ? ['--no-wait'] : []),
  ].join(' ');
  return ok({ line, as, config, data, followsRun: values['wait'] === true || definition.name === 'wait' });
}

function toOptionType(type: Param['type']): OptionTypes[string] {
  if (type.kind === 'flag') return 'boolean';
  return isRepeatableParam(type) ? 'lines' : 'string';
}

/** Returns a form that the chat parser reads as exactly this one word, or null if there is none. It has no escapes. */
function quote(word: string): string | null {
  const isIntact = (form: string): boolean => {
    // A quote in the word must not pair up with one in a later argument.
    const tokens = tokenize(`${form} --later x" x'`);
    // The service reports a line that is too long.
    return !tokens.ok || (tokens.value[0]?.text === word && tokens.value[0].unclosed === null);
  };
  return [quoteIfNeeded(word), `"${word}"`, `'${word}'`].find(isIntact) ?? null;
}
