/** No step says to wait for ever. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { hasJustStarted } from '../../src/domain/diagnosis/diagnosis-context.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { buildAdviceContext, diagnose } from '../../src/advice/triage.ts';
import { EMPTY_RECORD, toKnownProblems } from '../../src/domain/problems/record.ts';
import { planRecovery } from '../../src/planner/index.ts';
import { listRefusalCodes } from '../../src/planner/planner-result.ts';
import { aPlanInput } from '../support/decisions/planning.ts';
import { RELEASES } from '../support/observation/releases.ts';
import { SNAPSHOTS, withOldProblems } from '../planner/snapshots.ts';
import { reparseLogs } from '../tools/cases/replay.ts';

/** A lock names the time at which it expires, and a member that is busy with a step has no problem. */
function listWaits(observation: ClusterObservation): readonly string[] {
  const diagnosis = diagnose(observation, RELEASES);
  const starting = buildAdviceContext(observation, diagnosis, RELEASES).reached.filter(hasJustStarted);
  if (starting.length > 0 || observation.members.some(({ reach }) => reach.kind === 'busy')) return [];
  return diagnosis.remediation
    .filter(({ action, text }) => action.startsWith('wait') || /\bwait (?!until its lock|a minute, and if)/i.test(text))
    .map(({ findings, text, choices = [] }) => `${findings[0]?.kind}: ${text}. ${choices[0]?.text ?? ''}`);
}

test('a day later, every step that said to wait says something else', () => {
  const waiting = SNAPSHOTS.filter((observation) => listWaits(observation).length > 0);
  const kinds = new Set(waiting.flatMap(listWaits).map((line) => line.split(':')[0]));
  expect(kinds.size).toBeGreaterThan(8);
  expect([...new Set(waiting.map(withOldProblems).flatMap(listWaits))]).toEqual([]);
});

/** Adds a record without problems, whose last probe was this long ago. */
function withRecord(observation: ClusterObservation, agoMs: number): ClusterObservation {
  const at = observation.endedAt - agoMs;
  return { ...observation, known: toKnownProblems({ ...EMPTY_RECORD, probe: { startedAt: at, endedAt: at } }) };
}

const UNKNOWN_AGE = [
  ['without a record', (observation: ClusterObservation) => observation],
  ['with a record that is no longer kept', (observation: ClusterObservation) => withRecord(observation, 3_600_000)],
] as const;

test.for(UNKNOWN_AGE)('%s, every step that says to wait states its limit', ([, prepare]) => {
  const waits = SNAPSHOTS.filter(({ known }) => known === undefined)
    .map(prepare)
    .flatMap(listWaits);
  expect(waits.length).toBeGreaterThan(8);
  expect([...new Set(waits.filter((line) => !line.includes('If this has lasted for over')))]).toEqual([]);
});

describe('a ready member that gets no answer from the database', () => {
  const file = new URL('../tools/cases/incidents/15035-one-member-finds-no-leader.json', import.meta.url);
  const { observation } = JSON.parse(readFileSync(file, 'utf8'));

  test.for(UNKNOWN_AGE)('has the command for its restart %s', ([, prepare]) => {
    expect(diagnose(prepare(observation), RELEASES).remediation[0]).toMatchObject({
      action: 'reload-daemon',
      text: expect.stringMatching(/^If this has lasted for over a minute, restart/),
      commands: [{ member: 'm2', run: { of: 'reload' } }],
    });
  });

  test('gets a minute if the last probe did not show it, and the refusal names the finding', () => {
    const recorded = withRecord(observation, 60_000);
    expect(diagnose(recorded, RELEASES).remediation[0]).toMatchObject({ action: 'wait', commands: [] });
    expect(listRefusalCodes(planRecovery(aPlanInput(recorded)))).toEqual(['member-unresponsive']);
  });
});

describe('daemons that have had no leader since their start', () => {
  const file = new URL('../tools/cases/incidents/no-leader-since-the-start-five-hours-ago.json', import.meta.url);

  function findFirstStep(minutes: readonly number[], prepare = (observation: ClusterObservation) => observation) {
    const { observation, logText } = JSON.parse(readFileSync(file, 'utf8'));
    for (const [index, { facts }] of observation.members.entries()) facts.process.ageMs = minutes[index] * 60_000;
    return diagnose(prepare(reparseLogs(observation, logText)), RELEASES).remediation[0];
  }

  test('are restarted at once if that was long ago, also if the record has only just seen it', () => {
    expect(findFirstStep([300, 40, 11]).action).toBe('restart-daemon');
    expect(findFirstStep([300, 300, 300], (observation) => withRecord(observation, 60_000)).action).toBe(
      'restart-daemon',
    );
  });

  test('get their time if one has started lately, and the restart is named once', () => {
    expect(findFirstStep([300, 3, 300])).toMatchObject({
      action: 'wait',
      text: 'Wait a minute',
      choices: [{ text: expect.stringMatching(/^If this has lasted for over 10 min, check the disk.*restart LXD/) }],
    });
  });
});

test('no recovery is refused as in-step while a member has no database', () => {
  const affected = SNAPSHOTS.filter((observation) =>
    diagnose(observation, RELEASES).members.some(({ lacksDatabase }) => lacksDatabase),
  );
  expect(affected.length).toBeGreaterThan(1);
  const codes = affected.flatMap((observation) => listRefusalCodes(planRecovery(aPlanInput(observation))));
  expect(codes).not.toContain('in-step');
});
