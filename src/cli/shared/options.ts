/**
 * Wraps `parseArgs` from `node:util`. An unknown or incomplete option is returned as a problem with a suggestion
 * instead of being thrown.
 */
import { parseArgs, type ParseArgsConfig } from 'node:util';
import { findOption, parseOptionToken } from '../../app/parser/option-token.ts';
import { suggest } from '../../app/parser/suggest.ts';
import { findErrorCode } from '../../domain/common/errors.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { formatOptionMisuse } from '../../messages/answers/parse-errors.ts';
import { ARGUMENT_ERRORS } from '../../messages/cli/arguments.ts';

/** An option of the type `lines` can be repeated, and each use adds a line. */
export type OptionTypes = Readonly<Record<string, 'string' | 'lines' | 'boolean'>>;

/** A shell alias may set these, so the last one counts. */
const OVERRIDABLE_OPTIONS: ReadonlySet<string> = new Set(['config', 'data', 'as']);

type OptionValues<T extends OptionTypes> = {
  readonly [K in keyof T]: T[K] extends 'boolean' ? boolean : string | undefined;
};

export interface ParsedOptions<T extends OptionTypes> {
  readonly values: OptionValues<T>;
  readonly rest: readonly string[];
}

export function parseOptions<const T extends OptionTypes>(
  args: readonly string[],
  types: T,
  usage: string,
): Result<ParsedOptions<T>, Problem> {
  const options: NonNullable<ParseArgsConfig['options']> = Object.fromEntries(
    Object.entries(types).map(([name, type]) => [
      name,
      type === 'boolean' ? { type } : { type: 'string', multiple: !OVERRIDABLE_OPTIONS.has(name) },
    ]),
  );
  try {
    const parsed = parseArgs({ args: [...args], options, allowPositionals: true, strict: true });
    // Web pages and word processors turn two hyphens into a dash, which would make an option look like a positional
    // argument.
    const dashed = parsed.positionals.find((word) => findOption(Object.keys(types), { text: word, quoted: false }));
    if (dashed !== undefined) return err(unknownOptionProblem(dashed, Object.keys(types), usage));
    const repeated = Object.entries(parsed.values).find(
      ([name, value]) => types[name] === 'string' && Array.isArray(value) && value.length > 1,
    );
    if (repeated !== undefined)
      return err({ code: 'bad-argument', text: formatOptionMisuse(repeated[0], 'twice'), next: usage });
    const values = Object.fromEntries(
      Object.entries(types).map(([name, type]) => {
        const value = parsed.values[name] ?? (type === 'boolean' ? false : undefined);
        return [name, Array.isArray(value) ? value.join('\n') : value];
      }),
    );
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- parsed with the same types
    return ok({ values: values as OptionValues<T>, rest: parsed.positionals });
  } catch (error) {
    return err(toProblem(error, args, Object.keys(types), usage));
  }
}

/** Like `parseOptions`, but reports any positional argument as an error. */
export function parseOptionsOnly<const T extends OptionTypes>(
  args: readonly string[],
  types: T,
  usage: string,
): Result<OptionValues<T>, Problem> {
  const parsed = parseOptions(args, types, usage);
  if (!parsed.ok) return parsed;
  const [extra] = parsed.value.rest;
  if (extra === undefined) return ok(parsed.value.values);
  return err({ code: 'bad-argument', ...ARGUMENT_ERRORS.unexpectedArgument(usage.split(' ')[1], extra, usage) });
}

function toProblem(error: unknown, args: readonly string[], names: readonly string[], usage: string): Problem {
  const code = findErrorCode(error);
  if (code === 'ERR_PARSE_ARGS_UNKNOWN_OPTION') {
    // A single hyphen starts a short option, and the CLI defines none.
    const unknown = args.find(
      (arg) => /^-[^-]/.test(arg) || (arg.startsWith('--') && !names.includes(arg.slice(2).split('=')[0] ?? '')),
    );
    return unknownOptionProblem(unknown ?? '', names, usage);
  }
  const message = error instanceof Error ? error.message : '';
  const option = /^Option '(?:-\w, )?(--[a-z-]+)/.exec(message)?.[1];
  const how = /does not take an argument/.test(message) ? 'too-much' : 'missing';
  return { code: 'bad-argument', ...ARGUMENT_ERRORS.value(option, how, usage) };
}

function unknownOptionProblem(typed: string, names: readonly string[], usage: string): Problem {
  const suggestion = suggest(parseOptionToken(typed)?.name ?? '', names);
  return { code: 'unknown-option', ...ARGUMENT_ERRORS.unknownOption(typed, suggestion, usage) };
}

export interface PathOptions {
  readonly config?: string | undefined;
  readonly data?: string | undefined;
}

/** Takes `--config` and `--data` out of arguments that may be incomplete or invalid. */
export function extractPathOptions(args: readonly string[]): PathOptions & { readonly rest: readonly string[] } {
  const values = new Map<string, string | undefined>();
  const rest: string[] = [];
  for (let at = 0; at < args.length; at += 1) {
    const word = args[at] ?? '';
    const [, name, inline] = /^--(config|data)(?:=(.*))?$/s.exec(word) ?? [];
    if (name === undefined) rest.push(word);
    else values.set(name, inline ?? args[(at += 1)]);
  }
  return { config: values.get('config'), data: values.get('data'), rest };
}
