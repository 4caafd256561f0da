/**
 * Defines the shape of a subcommand: its name, typed parameters, required role, examples and handler. The parser, help,
 * "did you mean" suggestions and tab completion all read these definitions. Examples call their cluster `prod`, which
 * `adaptExample` replaces with a configured name.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { Problem } from '../../domain/common/problem.ts';
import type { PolicyAction } from '../../domain/policy/policy.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../domain/time/units.ts';
import type { HelpGroup } from '../../messages/cards/answers.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { Place } from '../context/place.ts';

/**
 * The type of a parameter. The parser checks the syntax and that a cluster exists. The handler checks that a run or
 * incident exists.
 */
export type ParamType =
  | { readonly kind: 'cluster' }
  /**
   * One member, or one or more. The parameter must directly follow an argument named `cluster`, which may then be omitted
   * if the member names are unique. The handler receives the cluster and configured member names. With
   * `mayBeUnconfigured`, any other valid name is passed on if the cluster is known.
   */
  | { readonly kind: 'member'; readonly mayBeUnconfigured?: true }
  | { readonly kind: 'members' }
  /** A run ID or ID prefix. With `or`, also a cluster name or the word `last`. */
  | { readonly kind: 'run'; readonly or?: readonly ('cluster' | 'last')[] }
  /** An incident ID or ID prefix. */
  | { readonly kind: 'incident' }
  | { readonly kind: 'command' }
  /**
   * The placeholder also says what the text is. One in quotes (`"reason"`) is a sentence, which can be typed without
   * quotes. One that starts with `<version` is a target version, revision or channel. With `isRepeatable`, each use of
   * the option adds a line.
   */
  | { readonly kind: 'text'; readonly placeholder: string; readonly isRepeatable?: true }
  | { readonly kind: 'int'; readonly min: number; readonly max: number }
  /**
   * A duration such as `90s`, `15m`, `2h` or `7 days`, parsed to ms. With `orSince`, a past timestamp is also accepted
   * and converted to the time elapsed since then.
   */
  | { readonly kind: 'duration'; readonly orSince?: true }
  /**
   * A time such as `tue 02:00`, `tomorrow 04:00` or `in 2h`, or one of the keywords in `or`. The handler receives the
   * validated text, not a timestamp.
   */
  | { readonly kind: 'moment'; readonly or: readonly string[] }
  /**
   * `aliases` maps other words to values. `fallback` is the value of an argument that is omitted from a typed line, as in
   * `watch prod`.
   */
  | {
      readonly kind: 'enum';
      readonly values: readonly string[];
      readonly aliases?: Readonly<Record<string, string>>;
      readonly fallback?: string;
    }
  | { readonly kind: 'flag' };

export interface Param<T extends ParamType = ParamType, R extends boolean = boolean> {
  readonly place: 'argument' | 'rest' | 'option';
  readonly type: T;
  readonly required: R;
  readonly help: string;
  /**
   * When the parameter applies. For example, `incident list` takes a cluster, but `incident note` does not. In other
   * cases an argument is skipped, and an option is refused.
   */
  readonly only?: Condition;
  /** When an option can also be typed as an argument, as in `incident severity critical`. */
  readonly asArgument?: Condition;
}

/** Holds if parameter `with` has one of the values in `of`. */
interface Condition {
  readonly with: string;
  readonly of: readonly string[];
  /** Unless the first argument has such a value, a typed line does not know the option, so it can be free text. */
  readonly isUnknownOtherwise?: true;
}

export function holds(condition: Condition, values: Readonly<Record<string, Value>>): boolean {
  return condition.of.includes(String(values[condition.with] ?? ''));
}

export function isSentenceParam(type: ParamType): boolean {
  return type.kind === 'text' && type.placeholder.startsWith('"');
}

export function isRepeatableParam(type: ParamType): boolean {
  return type.kind === 'text' && type.isRepeatable === true;
}

export function isVersionParam(type: ParamType): boolean {
  return type.kind === 'text' && type.placeholder.startsWith('<version');
}

export type Params = Readonly<Record<string, Param>>;

type RawValue<T extends ParamType> = T extends { kind: 'int' | 'duration' }
  ? number
  : T extends { kind: 'flag' }
    ? boolean
    : T extends { kind: 'enum'; values: readonly (infer V)[] }
      ? V
      : T extends { kind: 'members' }
        ? readonly string[]
        : string;

/** The values that the handler receives. An omitted parameter is null, and an omitted flag is false. */
type Values<P extends Params> = {
  readonly [K in keyof P]: P[K] extends Param<infer T, infer R>
    ? T extends { kind: 'flag' }
      ? boolean
      : R extends true
        ? RawValue<T>
        : RawValue<T> | null
    : never;
};

export type Value = string | number | boolean | readonly string[] | null;

/** The clusters that the user may view, and their members. */
export interface ConfiguredNames {
  readonly clusters: readonly string[];
  readonly listMembers: (cluster: string) => readonly string[];
  /** Where the command was typed. Absent if no cluster is implied. */
  readonly place?: Place;
  /** The line as it was typed. Absent if the values came from named fields. */
  readonly line?: string;
}

export interface Definition<P extends Params> {
  readonly name: string;
  readonly summary: string;
  /** The command's line in the list of all commands. `brief` must fit beside the name on a phone. */
  readonly help: { readonly group: HelpGroup; readonly brief: string };
  /** Positional arguments in order, followed by options. */
  readonly params: P;
  /** The slash command under which Discord offers it. Each holds at most 25 commands, so maintenance has its own. */
  readonly discordCommand: 'lxd' | 'lxd-ops';
  /** The role required on the target cluster, or null if anyone may use the command. */
  readonly role: Exclude<PolicyAction, 'break-glass'> | null;
  readonly examples: readonly string[];
  /**
   * Words or phrases that stand for the command, such as `why` or `lxc cluster list`. A trailing `$` means
   * that nothing may follow. A pair also implies arguments:
   * `['plan', 'recover --dry-run']`. A synonym runs the command only if it is read-only. Otherwise the reply is the line
   * to type. A phrase that is listed twice has the first meaning that accepts the line's arguments.
   */
  readonly synonyms?: readonly (string | readonly [phrase: string, replacement: string])[];
  /** Values of the first argument that need no command name before them in an incident's thread. */
  readonly threadActions?: readonly string[];
  /** Whether the command changes nothing with these values. Default: true if it needs no more than the viewer role. */
  readonly isReadOnly?: (values: Readonly<Record<string, Value>>) => boolean;
  /**
   * Whether the command makes a decision, such as an approval, with these values. A decision is rejected when typed as a
   * question. Without this field, so is every command that is not read-only.
   */
  readonly isDecision?: (values: Readonly<Record<string, Value>>) => boolean;
  /** Parameters that a platform requests in a form when the command is typed without arguments. */
  readonly form?: readonly (keyof P & string)[];
  /** Refuses values that are valid one by one, but not together. */
  readonly validate?: (values: Values<P>, names: ConfiguredNames) => Problem | null;
  readonly handle: (ctx: CommandContext, values: Values<P>) => Promise<void>;
}

/** A command definition with its parameter types erased, as stored in the command registry. */
export interface Command extends Omit<Definition<Params>, 'handle' | 'validate'> {
  readonly validate?: (values: Readonly<Record<string, Value>>, names: ConfiguredNames) => Problem | null;
  readonly run: (ctx: CommandContext, values: Readonly<Record<string, Value>>) => Promise<void>;
}

export function defineCommand<const P extends Params>(definition: Definition<P>): Command {
  const { handle, validate, ...rest } = definition;
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the parser produced the values from the same definitions
  const narrow = (values: Readonly<Record<string, Value>>): Values<P> => values as Values<P>;
  return {
    ...rest,
    validate: (values, names) => validate?.(narrow(values), names) ?? null,
    run: (ctx, values) => handle(ctx, narrow(values)),
  };
}

export function argument<const T extends ParamType>(type: T, help: string, only?: Param['only']): Param<T, false> {
  return { place: 'argument', type, required: false, help, ...(only === undefined ? {} : { only }) };
}

export function requiredArgument<const T extends ParamType>(type: T, help: string): Param<T, true> {
  return { place: 'argument', type, required: true, help };
}

/** Defines a parameter that takes the rest of the line as free text. It must be the last argument. */
export function restOfLine(placeholder: string, help: string): Param<{ kind: 'text'; placeholder: string }, false> {
  return { place: 'rest', type: { kind: 'text', placeholder }, required: false, help };
}

export function option<const T extends ParamType>(type: T, help: string, only?: Param['only']): Param<T, false> {
  return { place: 'option', type, required: false, help, ...(only === undefined ? {} : { only }) };
}

export function requiredOption<const T extends ParamType>(type: T, help: string): Param<T, true> {
  return { place: 'option', type, required: true, help };
}

export function findCommand(commands: readonly Command[], name: string): Command | undefined {
  return commands.find((command) => command.name === name);
}

export function isReadOnlyCommand(command: Command, values: Readonly<Record<string, Value>>): boolean {
  return command.isReadOnly?.(values) ?? (command.role === null || command.role === 'view');
}

/** Formats the line that parses to these values, such as `restart prod m1 m2 --reason "disk replaced"`. */
export function formatCommandLine(command: Command, values: Readonly<Record<string, Value>>): string {
  const words = Object.entries(command.params).flatMap(([name, { place, type, asArgument }]) => {
    const value = values[name] ?? null;
    if (value === null || value === false) return [];
    if (value === true) return [`--${name}`];
    const parts = typeof value === 'object' ? value : [formatValue(type, value)];
    if (place === 'rest' && !/(?:^|\s)-|^["']|\n/.test(String(value))) return parts;
    const isNamed = place === 'option' && !(asArgument !== undefined && holds(asArgument, values));
    return [...(isNamed ? [`--${name}`] : []), ...parts.map(quoteIfNeeded)];
  });
  return [command.name, ...words].join(' ');
}

const DURATION_UNITS = [
  ['d', DAY_MS],
  ['h', HOUR_MS],
  ['m', MINUTE_MS],
] as const;

export function formatValue({ kind }: ParamType, value: string | number): string {
  if (kind !== 'duration' || typeof value !== 'number') return String(value);
  const [unit, ms] = DURATION_UNITS.find(([, each]) => value % each === 0) ?? ['s', 1000];
  return `${Math.ceil(value / ms)}${unit}`;
}

export function quoteIfNeeded(text: string): string {
  if (!/^[-"']|\s/.test(text)) return text;
  return text.includes('"') ? `'${text}'` : `"${text}"`;
}

/** Formats the usage line, such as `recover <cluster> [--strategy sql-live|…] [--dry-run]`. */
export function formatCommandUsage(command: Command): string {
  return [command.name, ...Object.entries(command.params).map(([name, param]) => formatParam(name, param))].join(' ');
}

export function formatParam(name: string, param: Param): string {
  const text = param.place === 'option' ? formatOption(name, param) : formatArgument(name, param);
  return param.required ? text : `[${text}]`;
}

function formatOption(name: string, param: Param): string {
  return param.type.kind === 'flag' ? `--${name}` : `--${name} ${formatPlaceholder(name, param.type)}`;
}

function formatArgument(name: string, param: Param): string {
  const inner = param.type.kind === 'enum' ? param.type.values.join('|') : name;
  return param.required ? `<${inner}>` : inner;
}

function formatPlaceholder(name: string, type: ParamType): string {
  switch (type.kind) {
    case 'enum':
      return type.values.join('|');
    case 'text':
      return type.placeholder;
    case 'int':
      return 'N';
    case 'duration':
      return '7d';
    case 'moment':
      return `<${['when', ...type.or].join('|')}>`;
    case 'cluster':
    case 'member':
    case 'members':
    case 'run':
    case 'incident':
    case 'command':
      return type.kind;
    case 'flag':
      return name;
    default:
      return assertNever(type);
  }
}

/** Replaces `prod` and `m1` to `m3` in an example with configured names, so that the example can be run as shown. */
const EXAMPLE_NAMES = /\b(?:prod|m([1-3]))\b/g;

export function adaptExample(example: string, cluster: string | null, members: readonly string[] = []): string {
  return example.replace(EXAMPLE_NAMES, (name, number?: string) =>
    number === undefined ? (cluster ?? name) : (members[Number(number) - 1] ?? members.at(-1) ?? name),
  );
}
