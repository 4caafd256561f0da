/** No step says to wait for ever. */
import { expect, test } from 'vitest';
import { hasJustStarted } from '../../src/domain/diagnosis/diagnosis-context.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { buildAdviceContext, diagnose } from '../../src/planner/triage.ts';
import { RELEASES } from '../support/observation/releases.ts';
import { SNAPSHOTS, withOldProblems } from './snapshots.ts';

/** A lock names the time at which it expires, and a member that is busy with a step has no problem. */
function listWaits(observation: ClusterObservation): readonly string[] {
  const diagnosis = diagnose(observation, RELEASES);
  const starting = buildAdviceContext(observation, diagnosis, RELEASES).reached.filter(hasJustStarted);
  if (starting.length > 0 || observation.members.some(({ reach }) => reach.kind === 'busy')) return [];
  return diagnosis.remediation
    .filter(({ action, text }) => action.startsWith('wait') || /\bwait (?!until its lock|a minute, and if)/i.test(text))
    .map(({ findings, text }) => `${findings[0]?.kind}: ${text}`);
}

test('a day later, every step that said to wait says something else', () => {
  const waiting = SNAPSHOTS.filter((observation) => listWaits(observation).length > 0);
  const kinds = new Set(waiting.flatMap(listWaits).map((line) => line.split(':')[0]));
  expect(kinds.size).toBeGreaterThan(8);
  expect([...new Set(waiting.map(withOldProblems).flatMap(listWaits))]).toEqual([]);
});
