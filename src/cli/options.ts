/** `node:util` parseArgs as a result: an unknown or incomplete option is an answer with the nearest name, not a throw. */
import { parseArgs, type ParseArgsConfig } from 'node:util';
import { findOption, readOptionWord } from '../app/parser/option-word.ts';
import { suggest } from '../app/parser/suggest.ts';
import type { Problem } from '../domain/common/problem.ts';
import { err, ok, type Result } from '../domain/common/result.ts';
import { ARGUMENT_FAULTS } from '../messages/cli/arguments.ts';

export type OptionTypes = Readonly<Record<string, 'string' | 'boolean'>>;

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
    Object.entries(types).map(([name, type]) => [name, { type }]),
  );
  try {
    const parsed = parseArgs({ args: [...args], options, allowPositionals: true, strict: true });
    // Web pages and word processors make one dash of two hyphens, and then the option would be a word.
    const dashed = parsed.positionals.find((word) => findOption(Object.keys(types), { text: word, quoted: false }));
    if (dashed !== undefined) return err(unknownOption(dashed, Object.keys(types), usage));
    const values = Object.fromEntries(
      Object.entries(types).map(([name, type]) => [
        name,
        parsed.values[name] ?? (type === 'boolean' ? false : undefined),
      ]),
    );
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- parsed by these very types
    return ok({ values: values as OptionValues<T>, rest: parsed.positionals });
  } catch (error) {
    return err(describe(error, args, Object.keys(types), usage));
  }
}

/** The same for a command that takes options alone: a word too many is told, not passed over. */
export function parseOptionsAlone<const T extends OptionTypes>(
  args: readonly string[],
  types: T,
  usage: string,
): Result<OptionValues<T>, Problem> {
  const parsed = parseOptions(args, types, usage);
  if (!parsed.ok) return parsed;
  const [extra] = parsed.value.rest;
  if (extra === undefined) return ok(parsed.value.values);
  return err({ code: 'bad-argument', ...ARGUMENT_FAULTS.extra(usage.split(' ')[1], extra, usage) });
}

function describe(error: unknown, args: readonly string[], names: readonly string[], usage: string): Problem {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  if (code === 'ERR_PARSE_ARGS_UNKNOWN_OPTION') {
    // One hyphen begins letters, of which there are none.
    const unknown = args.find(
      (arg) => /^-[^-]/.test(arg) || (arg.startsWith('--') && !names.includes(arg.slice(2).split('=')[0] ?? '')),
    );
    return unknownOption(unknown ?? '', names, usage);
  }
  const said = error instanceof Error ? error.message : '';
  const option = /^Option '(?:-\w, )?(--[a-z-]+)/.exec(said)?.[1];
  const how = /does not take an argument/.test(said) ? 'too-much' : 'missing';
  return { code: 'bad-argument', ...ARGUMENT_FAULTS.value(option, how, usage) };
}

function unknownOption(typed: string, names: readonly string[], usage: string): Problem {
  const near = suggest(readOptionWord(typed)?.name ?? '', names);
  return { code: 'unknown-option', ...ARGUMENT_FAULTS.noOption(typed, near, usage) };
}
