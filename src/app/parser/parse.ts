/**
 * Parses a command line into a command with typed values, or into a problem with a suggested next step. It uses only
 * the command definitions and the configured names. This file identifies the command or suggests one, and
 * `parse-arguments.ts` parses the rest.
 */
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';
import { formatEmptyCommand, formatTypeToRun, formatUnknownCommand } from '../../messages/answers/parse-errors.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { findCommand, formatCommandLine, isReadOnlyCommand, type Command } from './command-definition.ts';
import { extractCommandText } from './command-text.ts';
import { trimPunctuation } from './match-name.ts';
import { findOption } from './option-token.ts';
import type { Vocabulary } from './parse-value.ts';
import { parseArguments } from './parse-arguments.ts';
import type { ParsedLine } from './assign-arguments.ts';
import { findQuestion } from './question.ts';
import { suggest } from './suggest.ts';
import { findSynonym } from './synonyms.ts';
import { tokenize, type Token } from './tokenize.ts';

export type { ParsedLine } from './assign-arguments.ts';

/** Optional context for the parser: the member lookup and the current time. */
type ParserHints = Partial<Pick<Vocabulary, 'findClustersWithMember' | 'listMembers' | 'now'>>;

export function buildParserHints(
  clusters: readonly Pick<ClusterConfig, 'name' | 'members'>[],
  now: number,
): ParserHints {
  const listMembers = (cluster: string): readonly string[] =>
    clusters.find(({ name }) => name === cluster)?.members.map(({ name }) => name) ?? [];
  const findClustersWithMember = (member: string): readonly string[] =>
    clusters.map(({ name }) => name).filter((name) => listMembers(name).includes(member));
  return { listMembers, findClustersWithMember, now };
}

export function parseLine(
  line: string,
  commands: readonly Command[],
  clusters: readonly string[],
  hints: ParserHints = {},
): Result<ParsedLine, Problem> {
  if (line.trim() === '') return err(emptyLineProblem());
  const text = extractCommandText(line);
  const tokens = tokenize(text);
  if (!tokens.ok) return tokens;
  const synonym = findSynonym(tokens.value, commands);
  if (synonym !== null) {
    const expanded = `${synonym.replacement} ${text.slice(tokens.value[synonym.length - 1]?.end).trim()}`.trim();
    const parsed = parseLine(expanded, commands, clusters, hints);
    if (!parsed.ok || isReadOnlyCommand(parsed.value.command, parsed.value.values)) return parsed;
    const next = unprefixedCommand(formatCommandLine(parsed.value.command, parsed.value.values));
    return err({ code: 'unknown-command', text: formatTypeToRun(synonym.command.name), next });
  }
  const split = splitCommand(tokens.value, commands);
  if (!split.ok) return split;
  const { command, rest } = split.value;
  if (asksForHelp(command, rest)) return parseLine(`help ${command.name}`, commands, clusters, hints);
  const parsed = parseArguments(command, text, rest, buildVocabulary(commands, clusters, hints));
  const question = parsed.ok ? findQuestion(text, parsed.value) : null;
  return question === null ? parsed : err(question);
}

export function buildVocabulary(
  commands: readonly Command[],
  clusters: readonly string[],
  hints: ParserHints,
): Vocabulary {
  return {
    findClustersWithMember: () => [],
    listMembers: () => [],
    now: null,
    ...hints,
    clusters,
    commands: commands.map(({ name }) => name),
  };
}

/**
 * Takes the first token as the command. If the line starts with an option, takes the first token that names a command.
 * An empty line means `help`.
 */
function splitCommand(
  tokens: readonly Token[],
  commands: readonly Command[],
): Result<{ readonly command: Command; readonly rest: readonly Token[] }, Problem> {
  const help = findCommand(commands, 'help');
  const first = tokens[0];
  if ((first === undefined || isHelp(first) || first.text === '?') && help !== undefined) {
    return ok({ command: help, rest: [] });
  }
  const toCommand = (token: Token): Command | undefined =>
    findCommand(commands, trimPunctuation(token.text).toLowerCase());
  const at = first?.text.startsWith('-') ? Math.max(tokens.findIndex(toCommand), 0) : 0;
  const token = tokens[at];
  const command = token === undefined ? undefined : toCommand(token);
  if (command === undefined) return err(unknownCommandProblem(token?.text ?? '', commands));
  return ok({ command, rest: tokens.toSpliced(at, 1) });
}

function isHelp(token: Token): boolean {
  return !token.quoted && (token.text === '-h' || findOption(['help'], token) !== null);
}

/**
 * Detects `-h` or `--help`. In commands that take free text only the first two tokens count, since later ones are part
 * of the text.
 */
function asksForHelp(command: Command, tokens: readonly Token[]): boolean {
  const hasText = Object.values(command.params).some(({ place }) => place === 'rest');
  return (hasText ? tokens.slice(0, 2) : tokens).some(isHelp);
}

function emptyLineProblem(): Problem {
  return { code: 'empty', text: formatEmptyCommand(), next: unprefixedCommand('help') };
}

export function unknownCommandProblem(name: string, commands: readonly Command[]): Problem {
  const word = trimPunctuation(name);
  const synonymMatch = commands.find(({ suggestFor }) => suggestFor?.includes(word.toLowerCase()));
  const names = commands.map((command) => command.name);
  const suggestion = synonymMatch?.name ?? suggest(word, names);
  return {
    code: 'unknown-command',
    text: formatUnknownCommand(name, suggestion),
    next: unprefixedCommand(suggestion ?? 'help'),
  };
}
