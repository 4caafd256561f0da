/**
 * Orders tests by how likely they are to kill a mutant, based on earlier kills in the same file. Coverage, not this
 * module, decides which tests may run.
 */
import type { TestOutcome } from './protocol.ts';

/** Neighboring mutants are usually killed by the same tests, so this many recent killers are tried first. */
const RECENT_KILLERS = 6;

export interface TestPrioritizer {
  /** Returns the tests that killed the latest mutants in this file, limited to `tests` unless it is null. */
  recent(mutated: string, tests: readonly string[] | null): readonly string[];
  /** Sorts test files by the number of mutants they killed in this file, then by speed. */
  sorted(mutated: string, files: readonly string[]): readonly string[];
  noticed(mutated: string, by: TestOutcome): void;
  took(file: string, ms: number): void;
}

export function createTestPrioritizer(): TestPrioritizer {
  const tests = new Map<string, readonly string[]>();
  const counts = new Map<string, Map<string, number>>();
  const costs = new Map<string, number>();
  return {
    recent(mutated, allowed) {
      const latest = (tests.get(mutated) ?? []).slice(-RECENT_KILLERS);
      return allowed === null ? latest : latest.filter((id) => allowed.includes(id));
    },
    sorted(mutated, files) {
      const kills = counts.get(mutated);
      return [...files].sort(
        (a, b) => (kills?.get(b) ?? 0) - (kills?.get(a) ?? 0) || (costs.get(a) ?? 0) - (costs.get(b) ?? 0),
      );
    },
    noticed(mutated, { id, file }) {
      const kills = counts.get(mutated) ?? new Map<string, number>();
      counts.set(mutated, kills.set(file, (kills.get(file) ?? 0) + 1));
      tests.set(mutated, [...(tests.get(mutated) ?? []).filter((other) => other !== id), id]);
    },
    took(file, ms) {
      costs.set(file, ms);
    },
  };
}
