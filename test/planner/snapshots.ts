/** The states of a cluster over which properties of all steps are tested. */
import { readdirSync, readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { FAULT_CORPUS, PACKAGING_FAULTS } from '../domain/fault-corpus.ts';
import { advanceBy } from '../support/decisions/problem-record.ts';
import { faultyObservationSpec } from '../support/observation/faulty-observation.ts';
import { buildObservation } from '../support/observation/observation.ts';
import { realisticObservationSpec } from '../support/observation/realistic-observation.ts';

const CASES = new URL('../tools/cases/incidents/', import.meta.url);

export const SNAPSHOTS: readonly ClusterObservation[] = [
  ...FAULT_CORPUS,
  ...PACKAGING_FAULTS,
  ...readdirSync(CASES).flatMap((name) => JSON.parse(readFileSync(new URL(name, CASES), 'utf8')).observation ?? []),
  ...fc
    .sample(fc.oneof(faultyObservationSpec, realisticObservationSpec), { numRuns: 150, seed: 1 })
    .map(buildObservation),
];

/** Adds a record in which every problem that the observation shows has been there for a day. */
export function withOldProblems(observation: ClusterObservation): ClusterObservation {
  const { record } = advanceBy(observation);
  const problems = record.problems.map((problem) => ({ ...problem, since: problem.since - 86_400_000 }));
  return { ...observation, known: { ...record, problems } };
}
