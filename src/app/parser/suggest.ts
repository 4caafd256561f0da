/** "Did you mean": the nearest of some names, or none when nothing is near. Pure. */
import { editDistance } from '../../domain/common/edit-distance.ts';

const LONGEST_COMPARED = 64;

/** One typing error per three letters is forgiven, at least one. A beginning of three letters or more counts as near. */
export function suggest(word: string, names: readonly string[]): string | null {
  const typed = word.toLowerCase().slice(0, LONGEST_COMPARED);
  if (typed === '') return null;
  const ranked = names
    .map((name) => ({ name, far: editDistance(typed, name.toLowerCase()) }))
    .filter(({ name, far }) => far <= Math.max(1, Math.floor(Math.max(typed.length, name.length) / 3)))
    .sort((a, b) => a.far - b.far);
  const nearest = ranked[0]?.name;
  if (nearest !== undefined) return nearest;
  const begun = typed.length >= 3 ? names.filter((name) => name.toLowerCase().startsWith(typed)) : [];
  return begun.length === 1 ? (begun[0] ?? null) : null;
}
