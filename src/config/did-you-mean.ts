/**
 * Returns the known name closest to a misspelled one, for a "did you mean" hint, or undefined if none is close enough.
 */
import { editDistance } from '../domain/common/edit-distance.ts';

export function findClosestName(input: string, candidates: readonly string[]): string | undefined {
  const normalized = input.toLowerCase().slice(0, 64);
  const ranked = candidates
    .map((candidate) => ({ candidate, distance: editDistance(normalized, candidate.toLowerCase()) }))
    .toSorted((a, b) => a.distance - b.distance);
  const best = ranked[0];
  return best !== undefined && best.distance <= Math.max(1, Math.floor(best.candidate.length / 3))
    ? best.candidate
    : undefined;
}
