/**
 * A line → a command with typed values, or a problem with the next step. Reads the definitions of the registry and nothing else:
 * no store, no configuration beyond names. Owns which word is the command; what stands behind it is read by `parse-words.ts`.
 */
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { noLineWords } from '../../messages/answers/lines.ts';
import { commandPart } from './line-start.ts';
import { withoutMarks } from './name-word.ts';
import { findOption } from './option-word.ts';
import type { Vocabulary } from './parse-value.ts';
import { readWords } from './parse-words.ts';
import type { ParsedLine } from './place-arguments.ts';
import { findCommand, type Command } from './command-definition.ts';
import { tokenize, type Word } from './tokenize.ts';
import { unknownCommand } from './unknown-command.ts';
import { bare } from '../../domain/common/rich-text.ts';
import { findQuestion } from './question.ts';

export type { ParsedLine } from './place-arguments.ts';

/** Members, and the time, where somebody knows them. */
type Known = Partial<Pick<Vocabulary, 'clustersOf' | 'now'>>;

export function parseLine(
  line: string,
  commands: readonly Command[],
  clusters: readonly string[],
  known: Known = {},
): Result<ParsedLine, Problem> {
  if (line.trim() === '') return err(empty());
  const text = commandPart(line);
  const words = tokenize(text);
  if (!words.ok) return words;
  const split = splitCommand(words.value, commands);
  if (!split.ok) return split;
  const { command, rest } = split.value;
  if (asksForHelp(command, rest)) return parseLine(`help ${command.name}`, commands, clusters, known);
  const parsed = readWords(command, text, rest, vocabularyOf(commands, clusters, known));
  const question = parsed.ok ? findQuestion(text, parsed.value) : null;
  return question === null ? parsed : err(question);
}

export function vocabularyOf(commands: readonly Command[], clusters: readonly string[], known: Known): Vocabulary {
  return { clustersOf: () => [], now: null, ...known, clusters, commands: commands.map(({ name }) => name) };
}

/** The first word is the command; with options before it, the first word that names one is. Nothing at all means help. */
function splitCommand(
  words: readonly Word[],
  commands: readonly Command[],
): Result<{ readonly command: Command; readonly rest: readonly Word[] }, Problem> {
  const help = findCommand(commands, 'help');
  const first = words[0];
  if ((first === undefined || isHelp(first) || first.text === '?') && help !== undefined) {
    return ok({ command: help, rest: [] });
  }
  const named = (word: Word): Command | undefined => findCommand(commands, withoutMarks(word.text).toLowerCase());
  const at = first?.text.startsWith('-') ? Math.max(words.findIndex(named), 0) : 0;
  const word = words[at];
  const command = word === undefined ? undefined : named(word);
  if (command === undefined) return err(unknownCommand(word?.text ?? '', commands));
  return ok({ command, rest: words.toSpliced(at, 1) });
}

function isHelp(word: Word): boolean {
  return !word.quoted && (word.text === '-h' || findOption(['help'], word) !== null);
}

/** In the middle of free text it is part of it. */
function asksForHelp(command: Command, words: readonly Word[]): boolean {
  const hasText = Object.values(command.params).some(({ place }) => place === 'rest');
  return (hasText ? words.slice(0, 2) : words).some(isHelp);
}

function empty(): Problem {
  return { code: 'empty', text: noLineWords(), next: bare('help') };
}
