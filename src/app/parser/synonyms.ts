/** Finds the synonym that a line starts with, such as `why`, `ack` or `lxc cluster list`. */
import type { Command } from './command-definition.ts';
import { trimPunctuation } from './match-name.ts';

export interface SynonymMatch {
  /** The words that replace the synonym: the command's name and any arguments that the synonym implies. */
  readonly replacement: string;
  /** Number of words that the synonym covers. */
  readonly length: number;
}

type NamedCommand = Pick<Command, 'name' | 'synonyms'>;

const MAX_PHRASE_WORDS = 8;

interface Synonym {
  readonly words: readonly string[];
  readonly isWholeLine: boolean;
  readonly replacement: string;
}

/** One line is compared with every synonym many times, so each phrase is normalized only once. */
const SYNONYMS = new WeakMap<NamedCommand, readonly Synonym[]>();

function listSynonyms(command: NamedCommand): readonly Synonym[] {
  const synonyms =
    SYNONYMS.get(command) ??
    (command.synonyms ?? []).map((synonym) => {
      const [phrase, replacement] = typeof synonym === 'string' ? [synonym, command.name] : synonym;
      return { words: phrase.split(' ').map(normalizeWord), isWholeLine: phrase.endsWith('$'), replacement };
    });
  SYNONYMS.set(command, synonyms);
  return synonyms;
}

/** Returns the meanings of the longest synonym at the start of `line`, as they are listed. Case and punctuation are ignored. */
export function matchSynonym(line: readonly string[], commands: readonly NamedCommand[]): readonly SynonymMatch[] {
  const typed = line.slice(0, MAX_PHRASE_WORDS).map(normalizeWord);
  const matches = commands
    .flatMap(listSynonyms)
    .filter(({ words, isWholeLine }) => !isWholeLine || line.length <= words.length)
    .filter(({ words }) => words.every((word, at) => word === typed[at]))
    .map(({ words, replacement }) => ({ replacement, length: words.length }));
  return matches.filter((match) => matches.every(({ length }) => length <= match.length));
}

export function normalizeWord(word: string): string {
  return (trimPunctuation(word) || word).toLowerCase().replace(/['\u2019]/g, '');
}
