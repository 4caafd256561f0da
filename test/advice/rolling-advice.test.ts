/** A step that takes its members down one at a time needs a majority without each of them, not without all. */
import { expect, test } from 'vitest';
import { diagnose } from '../../src/advice/triage.ts';
import { buildRaft } from '../support/observation/maintenance.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { RELEASES } from '../support/observation/releases.ts';

const DUE = { facts: { isRebootRequired: true } };

function listSteps(overrides) {
  return diagnose(buildObservation({ members: threeMemberSpecs({}, overrides) }), RELEASES).remediation;
}

test.for([
  { m1: DUE, m2: DUE },
  { m1: DUE, m2: DUE, m3: DUE },
])('reboot --needed is offered when several hosts are due: %#', (due) => {
  expect(listSteps(due)).toMatchObject([
    { isReady: true, lockstep: { command: { name: 'reboot', options: { needed: true } } } },
  ]);
});

test('the reboot waits while one more missing voter would cost the majority', () => {
  expect(listSteps({ m1: DUE, m2: DUE, m3: { daemon: 'stopped' } })).toMatchObject([
    { action: 'start-daemon', isReady: true },
    { action: 'reboot-host', isReady: false },
  ]);
});

test.for([1, 2])('the reboot is offered to a cluster of %i, which can never keep a majority', (count) => {
  const facts = { ...DUE.facts, raft: buildRaft('voter', 'spare').slice(0, count) };
  const observation = buildObservation({ members: threeMemberSpecs({ facts }).slice(0, count) });
  expect(diagnose(observation, RELEASES).remediation).toMatchObject([{ action: 'reboot-host', isReady: true }]);
});
