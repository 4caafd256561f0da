import { expect, test } from 'vitest';
import { diagnose } from '../../../src/advice/triage.ts';
import { buildStartRecord, createVerifyHistory, updateVerifyHistory } from '../../../src/domain/verification/index.ts';
import { awaitsMove, checkPlacement } from '../../../src/domain/verification/placement.ts';
import { buildObservation, threeMemberSpecs } from '../../support/observation/observation.ts';
import { RELEASES } from '../../support/observation/releases.ts';
import { EMPTY_LEFTOVER, LOST_DISK, observeDisks, ONE_DISK, TWO_DISKS } from '../../support/observation/split-disks.ts';

const HEALTHY = observeDisks(ONE_DISK);
const MOVING = observeDisks({ ...EMPTY_LEFTOVER, moving: 'm1' });

/** `web` is recorded on m1. */
function runningOn(members: readonly string[], isMoving = false) {
  const records = ['m1', 'm2', 'm3'].map((member) => ({ member, names: member === 'm1' ? ['web'] : [], isMoving }));
  const facts = { records, instances: { running: [{ pid: 7, name: 'web' }] } };
  const own = Object.fromEntries(members.map((member) => [member, { facts }]));
  return buildObservation({ members: threeMemberSpecs({ facts: { records } }, own) });
}

/** Returns the result of the last probe, for a run with one step of this kind. */
function verify(kind: string, start, ...probes): readonly string[] {
  let history = createVerifyHistory(buildStartRecord(start, diagnose(start, RELEASES)));
  for (const probe of probes) history = updateVerifyHistory(history, probe, diagnose(probe, RELEASES), []);
  const observation = probes.at(-1);
  const plan = { stages: [{ steps: [{ call: { kind } }] }] };
  return checkPlacement({ plan, observation, diagnosis: diagnose(observation, RELEASES), history }).map((unmet) => {
    if (awaitsMove(unmet)) return 'waits';
    return unmet.lasting ? `fails for ${unmet.says.finding.kind}` : unmet.code;
  });
}

test.for(['evacuate', 'restore', 'reboot', 'rescue-instances'])('a run with %s fails for new harm', (kind) => {
  expect(verify(kind, HEALTHY, observeDisks(LOST_DISK))).toEqual(['fails for instance-disk-misplaced']);
  expect(verify(kind, HEALTHY, observeDisks(TWO_DISKS))).toEqual(['fails for instance-disk-misplaced']);
  expect(verify(kind, HEALTHY, runningOn(['m1', 'm3']))).toEqual(['fails for instance-duplicated']);
  expect(verify(kind, HEALTHY, runningOn(['m3']))).toEqual(['fails for instance-stray']);
  expect(verify(kind, HEALTHY, observeDisks(EMPTY_LEFTOVER))).toEqual([]);
});

test('a run does not fail for what it has found at its start, or cannot have caused', () => {
  expect(verify('rescue-instances', observeDisks(LOST_DISK), observeDisks(LOST_DISK))).toEqual([]);
  expect(verify('reload', HEALTHY, observeDisks(LOST_DISK))).toEqual([]);
});

test('a move that was in progress after the last step decides the result', () => {
  expect(verify('restore', HEALTHY, MOVING, MOVING)).toEqual(['waits']);
  expect(verify('restore', HEALTHY, runningOn(['m1', 'm3'], true))).toEqual(['waits']);
  expect(verify('restore', HEALTHY, MOVING, HEALTHY)).toEqual([]);
  expect(verify('restore', HEALTHY, MOVING, observeDisks(LOST_DISK))).toEqual(['fails for instance-disk-misplaced']);
});

test('a move that begins later does not hold the run up', () => {
  expect(verify('restore', HEALTHY, HEALTHY, MOVING)).toEqual([]);
});

test('a volume on a member that went down during the run is not taken for harmless', () => {
  const down = observeDisks({ ...LOST_DISK, unreachable: 'm3' });
  expect(verify('restore', HEALTHY, down)).toEqual(['waits']);
  expect(verify('restore', down, down)).toEqual([]);
});

test.for([{ instances: null }, { failedParts: [{ part: 'records', reason: 'failed', text: '' }] }])(
  'a member with %j gives no all-clear',
  (facts) => {
    const blind = buildObservation({ members: threeMemberSpecs({}, { m2: { facts } }) });
    expect(verify('restore', HEALTHY, blind)).toEqual(['instances-unknown']);
  },
);
