/** Finds the synonym that a line starts with, such as `why`, `ack` or `lxc cluster list`. */
import type { Command } from './command-definition.ts';
import { trimPunctuation } from './match-name.ts';

export interface SynonymMatch {
  /** The words that replace the synonym: the command's name and any arguments that the synonym implies. */
  readonly replacement: string;
  /** Number of words that the synonym covers. */
  readonly length: number;
}

const MAX_PHRASE_WORDS = 8;

function listSynonyms(command: Command): readonly (readonly [phrase: string, replacement: string])[] {
  return (command.synonyms ?? []).map((synonym) => (typeof synonym === 'string' ? [synonym, command.name] : synonym));
}

/** Returns the longest synonym at the start of `line`, or null. Case and punctuation are ignored. */
export function findSynonym(line: readonly string[], commands: readonly Command[]): SynonymMatch | null {
  const typed = line.slice(0, MAX_PHRASE_WORDS).map(normalizeWord);
  const matches = commands.flatMap((command) =>
    listSynonyms(command).flatMap(([phrase, replacement]) => {
      const words = phrase.split(' ').map(normalizeWord);
      if (phrase.endsWith('$') && line.length > words.length) return [];
      return words.every((word, at) => word === typed[at]) ? [{ replacement, length: words.length }] : [];
    }),
  );
  return matches.toSorted((a, b) => b.length - a.length)[0] ?? null;
}

export function normalizeWord(word: string): string {
  return (trimPunctuation(word) || word).toLowerCase().replace(/['\u2019]/g, '');
}
