/**
 * Rewrites a line that is not a valid command into the commands that it may stand for: `why prod`, `prod`, `m2 logs`,
 * `please show the status of m2`. It only proposes lines. `parse.ts` parses them, and runs none that changes anything.
 */
import { COMMAND_LEAD_INS, COMMAND_TRAILERS, STOP_WORDS } from '../../messages/input-words.ts';
import { findCommand, isReadOnlyCommand, type Command } from './command-definition.ts';
import { isCompleteId } from './match-name.ts';
import { findClustersOf, findName, isMemberParam, isName } from './member-arguments.ts';
import { parseOptionToken } from './option-token.ts';
import type { Vocabulary } from './parse-value.ts';
import { matchSynonym, normalizeWord } from './synonyms.ts';

/** A line split into words that keep their quotes. */
type Words = readonly string[];

const MAX_LEAD_INS = 6;

/** Returns the possible commands, best first. */
export function listReadings(typed: Words, commands: readonly Command[], vocabulary: Vocabulary): readonly string[] {
  return listWithoutCourtesies(typed)
    .flatMap((words) => [
      ...readAsHelp(words, commands),
      ...readAsCommand(words, commands),
      ...readAsSubjectFirst(words, commands, vocabulary),
    ])
    .flatMap((words) => listVariants(words, commands, vocabulary));
}

/**
 * Returns the line, the line without stop words, and that line with members replaced by their cluster. A run is
 * never chosen by a member: `stop m2` does not mean `abort prod`. Nor does a change of members widen to all of them.
 */
export function listVariants(
  [command = '', ...words]: Words,
  commands: readonly Command[],
  vocabulary: Vocabulary,
): readonly string[] {
  const firstOption = words.findIndex((word) => parseOptionToken(word) !== null);
  const end = firstOption === -1 ? words.length : firstOption;
  const plain = words.slice(0, end).filter((word) => isName(word, vocabulary) || !STOP_WORDS.has(normalizeWord(word)));
  const named = plain.flatMap((word) => findName(vocabulary.clusters, word) ?? []);
  const scope = named.length === 0 ? vocabulary : { ...vocabulary, clusters: named };
  const clusters = plain
    .map((word) => {
      const [owner, other] = findClustersOf(word, scope);
      return findName(named, word) ?? (other === undefined ? owner : undefined) ?? word;
    })
    .filter((word, at, all) => !scope.clusters.includes(word) || all.indexOf(word) === at);
  const definition = findCommand(commands, command);
  const keepsMembers = definition !== undefined && (definition.isDecision?.({}) === true || changesMembers(definition));
  return [words.slice(0, end), plain, keepsMembers ? plain : clusters].map((each) =>
    [command, ...each, ...words.slice(end)].join(' '),
  );
}

function changesMembers(command: Command): boolean {
  return !isReadOnlyCommand(command, {}) && Object.values(command.params).some(isMemberParam);
}

/** Returns the line without a trailing `please` or `?`, and then again after removing each lead-in such as `can you`. */
function listWithoutCourtesies(typed: Words): readonly Words[] {
  const last = typed.findLastIndex((word) => !COMMAND_TRAILERS.has(normalizeWord(word)) && !/^\?+$/.test(word));
  let words: Words = typed.slice(0, last + 1).map((word, at) => (at === last ? word.replace(/[?,]+$/, '') : word));
  const all = [words];
  while (all.length <= MAX_LEAD_INS) {
    const current = words;
    const leadIn = COMMAND_LEAD_INS.find((phrase) =>
      phrase.every((word, at) => word === normalizeWord(current[at] ?? '')),
    );
    if (leadIn === undefined) break;
    words = current.slice(leadIn.length);
    all.push(words);
  }
  return all;
}

/** Splits a line after the synonym or command name that it starts with. A synonym of several words takes precedence. */
function listSplits(
  words: Words,
  commands: readonly Command[],
): readonly { readonly head: Words; readonly rest: Words }[] {
  const meanings = matchSynonym(words, commands);
  if (meanings.length > 0)
    return meanings.map(({ replacement, length }) => ({ head: replacement.split(' '), rest: words.slice(length) }));
  const command = findCommand(commands, normalizeWord(words[0] ?? ''));
  return command === undefined ? [] : [{ head: [command.name], rest: words.slice(1) }];
}

/** Joins a command and its arguments, keeping the options that a synonym implies at the end. */
function joinCommand(head: Words, rest: Words): Words {
  const at = head.findIndex((word) => word.startsWith('--'));
  return at === -1 ? [...head, ...rest] : [...head.slice(0, at), ...rest, ...head.slice(at)];
}

function readAsCommand(words: Words, commands: readonly Command[]): readonly Words[] {
  return listSplits(words, commands).map(({ head, rest }) => joinCommand(head, rest));
}

/** Reads `help why`, `help incident note` and `recover help`. */
function readAsHelp(words: Words, commands: readonly Command[]): readonly Words[] {
  const isHelp = (word = ''): boolean => normalizeWord(word) === 'help';
  const about = isHelp(words[0]) ? words.slice(1) : words.length === 2 && isHelp(words[1]) ? words : [];
  const [name] = listSplits(about, commands)[0]?.head ?? [];
  return name === undefined ? [] : [['help', name]];
}

/** Reads a name or ID alone, and a name before its command. */
function readAsSubjectFirst(words: Words, commands: readonly Command[], vocabulary: Vocabulary): readonly Words[] {
  const id = words.length === 1 && /\d/.test(words[0] ?? '') ? normalizeWord(words[0] ?? '') : '';
  const names = words.length === 1 ? (words[0] ?? '').split('/') : words;
  const other = names.findIndex((word) => !isName(word, vocabulary));
  if (other === -1) return names.length === 0 ? [] : [['status', ...names]];
  if (isCompleteId('run', id)) return [['runs', id]];
  if (isCompleteId('incident', id)) return [['incident', id]];
  if (other === 0) return [];
  if (parseOptionToken(names[other] ?? '') !== null) return [['status', ...names]];
  const subjects = names.slice(0, other);
  return listSplits(names.slice(other), commands).map(({ head, rest }) => joinCommand(head, [...subjects, ...rest]));
}
