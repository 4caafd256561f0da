/**
 * Shell completion. `lockstep completion SHELL` prints a script from deploy/completion. On every Tab, that script calls
 * `lockstep __complete WORD…` with the words up to the cursor, so completion always matches the installed manual.
 */
import { readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { stripQuotes } from '../../domain/common/quoting.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { ARGUMENT_ERRORS } from '../../messages/cli/arguments.ts';
import { formatShellUsage, HELP_ENTRY, VERSION_BRIEF } from '../../messages/cli/manual.ts';
import { SCENARIO_OUTLINES } from './catalog.ts';
import { GLOBAL_OPTIONS, parseSyntax, splitArguments, type OptionSyntax } from './command-syntax.ts';
import { keepCompiledCode } from '../shared/compiled-code.ts';
import { findInstallation } from '../shared/installation.ts';
import { extractPathOptions } from '../shared/options.ts';
import { ALL_COMMANDS } from './service-syntax.ts';
import { reportUsageError } from '../shared/usage-error.ts';

/** The scripts have the names under which each shell looks for them. */
const SCRIPTS: ReadonlyMap<string, string> = new Map([
  ['bash', 'lockstep.bash'],
  ['zsh', '_lockstep'],
  ['fish', 'lockstep.fish'],
]);

export function completionCommand(args: readonly string[]): Promise<number> {
  const { rest } = extractPathOptions(args);
  const script = rest.length === 1 ? SCRIPTS.get(rest[0] ?? '') : undefined;
  if (script === undefined) {
    return Promise.resolve(reportUsageError(ARGUMENT_ERRORS.shellRequired(formatShellUsage('completion'))));
  }
  process.stdout.write(readFileSync(join(findInstallation()?.folder ?? '', 'deploy', 'completion', script)));
  return Promise.resolve(0);
}

export async function completeCommand(words: readonly string[]): Promise<number> {
  process.stdout.write((await listCompletions(words)).map((line) => `${line}\n`).join(''));
  return 0;
}

const COMMANDS = [...ALL_COMMANDS, parseSyntax('help', HELP_ENTRY)];

/**
 * Completes the last word, which may be empty. Each line is a candidate, with an optional description after a tab. The
 * single line `:files` or `:directories` leaves the completion to the shell. For `--option=value`, the candidates are
 * the values alone.
 */
export async function listCompletions(words: readonly string[]): Promise<readonly string[]> {
  const [, assigned, value] = /^(--[a-z-]+)=(.*)$/s.exec(words.at(-1) ?? '') ?? [];
  const before = [...words.slice(0, -1), ...(assigned === undefined ? [] : [assigned])];
  const current = value ?? words.at(-1) ?? '';
  const candidates = await listCandidates(before, current);
  return candidates.filter((line) => line.startsWith(':') || line.startsWith(current));
}

async function listCandidates(before: readonly string[], current: string): Promise<readonly string[]> {
  const split = splitArguments([...before, 'WORD']);
  const [name, args] = split.name === 'WORD' ? [undefined, split.args] : [split.name, split.args.slice(0, -1)];
  const subcommands = COMMANDS.filter(({ title }) => title.startsWith(`${before.at(-1) ?? ''} `));
  if (subcommands.length > 0 && name === before.at(-1) && !current.startsWith('-'))
    return subcommands.map(({ title, brief }) => `${title.split(' ')[1] ?? ''}\t${brief}`);
  const command = COMMANDS.find((each) => each.name === name);
  if (name !== undefined && command === undefined) return [];
  const options = command?.options ?? GLOBAL_OPTIONS;
  const findValueSyntax = (word: string | undefined): string | null =>
    [...options, ...GLOBAL_OPTIONS].find((option) => option.name === word)?.value ?? null;
  const pending = findValueSyntax(args.at(-1));
  if (pending !== null) return listValues(pending, args);
  const unused = options.filter((option) => !args.some((word) => word.split('=')[0] === option.name));
  if (current.startsWith('-')) {
    const version = command === undefined ? [`--version\t${VERSION_BRIEF}`] : [];
    return [...unused.map(describeOption), '--help', ...version];
  }
  if (command === undefined) return listValues('COMMAND', args);
  const typed = args.filter((word, at) => !word.startsWith('-') && findValueSyntax(args[at - 1]) === null);
  const positional = command.positionals[typed.length];
  const takesSeveral = command.positionals.includes('MEMBER...');
  if (takesSeveral || command.positionals.includes('MEMBER')) {
    const names = await listClusterOrMemberNames(typed, extractPathOptions(args).config, takesSeveral);
    return names ?? unused.map(describeOption);
  }
  return positional === undefined ? unused.map(describeOption) : listValues(positional, args);
}

function describeOption({ name, help }: OptionSyntax): string {
  return `${name}\t${help.split(/(?<=\.) /)[0] ?? ''}`;
}

/** `syntax` is a placeholder or a list of choices from a usage line, such as `CLUSTER|RUN` or `md|json`. */
async function listValues(syntax: string, args: readonly string[]): Promise<readonly string[]> {
  const choices = syntax.split('|');
  if (choices.includes('FILE')) return [':files'];
  if (choices.includes('DIR')) return [':directories'];
  if (choices.includes('CLUSTER')) {
    return (await loadClusters(extractPathOptions(args).config)).map(({ name }) => name);
  }
  if (choices.includes('COMMAND'))
    return COMMANDS.filter(({ spelling }) => !spelling.includes(' ')).map(({ name, brief }) => `${name}\t${brief}`);
  if (choices.includes('SCENARIO')) return SCENARIO_OUTLINES.map(({ name, summary }) => `${name}\t${summary}`);
  return choices.filter((choice) => !/[A-Z]/.test(choice));
}

/** Completes `[CLUSTER] MEMBER`, where the cluster can be omitted. Returns null once no further member can follow. */
async function listClusterOrMemberNames(
  typed: readonly string[],
  typedPath: string | undefined,
  takesSeveral: boolean,
): Promise<readonly string[] | null> {
  const clusters = await loadClusters(typedPath);
  const listMembers = ({ members }: ClusterConfig): readonly string[] => members.map(({ name }) => name);
  if (typed.length === 0) return [...new Set([...clusters.map(({ name }) => name), ...clusters.flatMap(listMembers)])];
  const cluster = typed.length === 1 || takesSeveral ? clusters.find(({ name }) => name === typed[0]) : undefined;
  return cluster === undefined ? null : listMembers(cluster).filter((name) => !typed.includes(name));
}

/** `typedPath` is as the user typed it, before the shell expands it. An invalid configuration has no clusters. */
async function loadClusters(typedPath: string | undefined): Promise<readonly ClusterConfig[]> {
  const { loadConfig } = await import('../../config/load.ts');
  const { selectLocations } = await import('../../config/locations.ts');
  const path = typedPath === undefined ? undefined : stripQuotes(typedPath).replaceAll('\\ ', ' ');
  const config = path?.replace(/^(?:~|\$HOME)(?=\/)/, () => homedir());
  const located = selectLocations({ need: 'config', cwd: process.cwd(), config });
  if (!located.ok) return [];
  const loaded = loadConfig({ ...located.value.sources, clusters: 'required', chats: 'ignore' });
  if (!loaded.ok) return [];
  keepCompiledCode();
  return loaded.value.clusters;
}
