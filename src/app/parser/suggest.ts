/** "Did you mean" suggestions based on edit distance. */
import { editDistance } from '../../domain/common/edit-distance.ts';

const MAX_INPUT_LENGTH = 64;

/**
 * Returns the closest name within one edit per three characters (at least one edit). Falls back to the only name that
 * starts with the input, if the input has three or more characters. Otherwise returns null.
 */
export function suggest(word: string, names: readonly string[]): string | null {
  const typed = word.toLowerCase().slice(0, MAX_INPUT_LENGTH);
  if (typed === '') return null;
  const ranked = names
    .map((name) => ({ name, distance: editDistance(typed, name.toLowerCase()) }))
    .filter(({ name, distance }) => distance <= Math.max(1, Math.floor(Math.max(typed.length, name.length) / 3)))
    .sort((a, b) => a.distance - b.distance);
  const nearest = ranked[0]?.name;
  if (nearest !== undefined) return nearest;
  const prefixMatches = typed.length >= 3 ? names.filter((name) => name.toLowerCase().startsWith(typed)) : [];
  return prefixMatches.length === 1 ? (prefixMatches[0] ?? null) : null;
}
