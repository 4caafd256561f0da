/** Reads a plain question, such as `is prod ok?`, as the read-only commands that could answer it. */
import { parseTimeOrDuration } from '../../domain/time/parse-time.ts';
import { QUESTION_WORDS, STOP_WORDS, TOPICS } from '../../messages/input-words.ts';
import { findCommand, type Command } from './command-definition.ts';
import { isCompleteId, matchName } from './match-name.ts';
import { parseOptionToken } from './option-token.ts';
import { isVersion, type Vocabulary } from './parse-value.ts';
import { normalizeWord } from './synonyms.ts';

const MAX_WORDS = 20;
const SHELL_SYNTAX = /[;|&<>$(){}\\]/;
const KEYWORDS: ReadonlySet<string> = new Set(TOPICS.flatMap(({ keywords }) => keywords.flatMap((set) => [...set])));

/**
 * Returns command lines, best first. Words that are not understood are tolerated only in a question that does not start
 * with a command, so that neither conversation nor a mistyped command runs anything.
 */
export function listTopicLines(
  typed: readonly string[],
  commands: readonly Command[],
  vocabulary: Vocabulary,
): readonly string[] {
  if (typed.length > MAX_WORDS || typed.some((word) => SHELL_SYNTAX.test(word) || parseOptionToken(word) !== null))
    return [];
  const { rest, since } = splitPastTime(typed, vocabulary);
  const names = [...new Set(rest.flatMap((word) => findSubject(word, vocabulary) ?? []))];
  const words = rest.filter((word) => findSubject(word, vocabulary) === null).map(normalizeWord);
  const version = words.find(isVersion);
  const unknown = words.filter((word) => /\w/.test(word) && word !== version && !isKnownWord(word));
  const first = normalizeWord(typed[0] ?? '');
  const isQuestion = QUESTION_WORDS.has(first) || typed.some((word) => word.endsWith('?'));
  if (unknown.length > 0 && (!isQuestion || findCommand(commands, first) !== undefined)) return [];
  // A single unknown word is probably a mistyped name, which the command then reports.
  const subjects = names.length === 0 && unknown.length === 1 ? unknown : names;
  const isAboutNames = names.length > 0 && words.every((word) => STOP_WORDS.has(word) || !/\w/.test(word));
  return [...matchTopics(words), ...(isAboutNames ? ['status'] : [])].flatMap((line) => {
    const params = findCommand(commands, line.split(' ')[0] ?? '')?.params;
    if (params === undefined || (params['to']?.required === true && version === undefined)) return [];
    const options = [
      ...(version !== undefined && 'to' in params ? [`--to ${version}`] : []),
      ...(since !== null && 'since' in params ? [`--since "${since}"`] : []),
    ];
    return [[line, ...subjects, ...options].join(' ')];
  });
}

/** Returns the commands, without arguments, whose keywords are among the normalized words. */
export function matchTopics(words: readonly string[]): readonly string[] {
  const matches = TOPICS.filter(({ keywords }) => keywords.every((set) => words.some((word) => set.has(word))));
  return matches.map(({ line }) => line);
}

function isKnownWord(word: string): boolean {
  return STOP_WORDS.has(word) || KEYWORDS.has(word);
}

/** Returns the cluster, member, run or incident that the word names, also as a possessive. */
function findSubject(word: string, { clusters, listMembers }: Vocabulary): string | null {
  const id = normalizeWord(word);
  if (/\d/.test(id) && (isCompleteId('run', id) || isCompleteId('incident', id))) return id;
  return (matchName(clusters, word) ?? matchName([...new Set(clusters.flatMap(listMembers))], word))?.name ?? null;
}

/** Splits off a trailing time, as in `what happened in the last hour`. */
function splitPastTime(
  typed: readonly string[],
  vocabulary: Vocabulary,
): { readonly rest: readonly string[]; readonly since: string | null } {
  const textFrom = (at: number): string => typed.slice(at).join(' ');
  const at = typed.findIndex(
    (word, index) =>
      /\w/.test(word) &&
      findSubject(word, vocabulary) === null &&
      (index < typed.length - 1 || /\d|day/i.test(word)) &&
      parseTimeOrDuration(textFrom(index), vocabulary.now ?? 0, 'last').ok,
  );
  return at < 1 ? { rest: typed, since: null } : { rest: typed.slice(0, at), since: textFrom(at).replaceAll('"', '') };
}
