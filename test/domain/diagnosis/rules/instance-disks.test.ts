/** Instances whose record and local disk are on different members. */
import { describe, expect, test } from 'vitest';
import { diagnose } from '../../../../src/advice/triage.ts';
import { getDiagnosisContext } from '../../../../src/domain/diagnosis/diagnosis-context.ts';
import { createEndFinder } from '../../../../src/domain/diagnosis/problem-sources.ts';
import { guardCopies } from '../../../../src/procedures/shared/evacuation.ts';
import { isWorkInProgress } from '../../../../src/procedures/shared/stop-reasons.ts';
import { diagnoseWithText } from '../../../support/decisions/diagnosis.ts';
import { buildObservation, NOW, threeMemberSpecs } from '../../../support/observation/observation.ts';
import { RELEASES } from '../../../support/observation/releases.ts';
import {
  type DiskState,
  EMPTY_LEFTOVER,
  LOST_DISK,
  observeDisks,
  ONE_DISK,
  TWO_DISKS,
} from '../../../support/observation/split-disks.ts';

const PROBLEM = {
  kind: 'instance-disk-misplaced',
  member: null,
  subject: 'web',
  severity: 'critical',
  title: '',
  since: NOW - 60_000,
  lastSeenAt: null,
  unseen: [],
} as const;

function summarize(observation): readonly string[] {
  return diagnose(observation, RELEASES)
    .findings.filter(({ kind }) => kind.startsWith('instance-'))
    .map(({ severity, kind, says }) => [severity, kind, says.of ?? []].flat().join(' '));
}

const listRuns = (commands) => commands.map(({ member, run }) => `${run.of} ${member}`);
const findStep = (state: DiskState) => diagnoseWithText(observeDisks(state)).remediation[0];

const ELSEWHERE = ['critical instance-disk-misplaced elsewhere'];
const UNDECIDED = ['critical instance-disk-misplaced undecided'];

test.each<[string, DiskState, readonly string[]]>([
  ['one volume on the recorded member', ONE_DISK, []],
  ['an empty volume on the recorded member', LOST_DISK, ELSEWHERE],
  ['no volume on the recorded member', { recordedOn: 'm3', volumes: { m1: null } }, ELSEWHERE],
  ['files on both members', TWO_DISKS, UNDECIDED],
  ['files on two other members', { recordedOn: 'm3', volumes: { m1: true, m2: true, m3: false } }, UNDECIDED],
  ['two ZFS volumes', { recordedOn: 'm3', volumes: { m1: null, m3: null } }, UNDECIDED],
  [
    'two empty volumes',
    { recordedOn: 'm3', volumes: { m1: false, m3: false } },
    ['critical instance-disk-misplaced empty'],
  ],
  ['an empty volume on another member', EMPTY_LEFTOVER, ['warning instance-disk-left-over']],
  ['a second volume on a member that is down', { ...EMPTY_LEFTOVER, unreachable: 'm3' }, []],
  ['a move that is copying', { ...EMPTY_LEFTOVER, moving: 'm1' }, []],
  ['a move that is deleting its source', { ...TWO_DISKS, moving: 'm1' }, []],
  ['a failed move whose target is deleting its copy', { ...TWO_DISKS, changing: 'm1' }, []],
  ['a move on a member without a volume', { ...LOST_DISK, moving: 'm2' }, ELSEWHERE],
])('%s', (_, state, expected) => {
  expect(summarize(observeDisks(state))).toEqual(expected);
});

describe('the advice', () => {
  test('names the member with the data, and gives up the empty volume only while it is empty', () => {
    const { findings, remediation } = diagnoseWithText(observeDisks(LOST_DISK));
    expect(findings[0].title).toContain('web is recorded on m3, but its disk is on m1');
    expect(remediation[0].commands).toMatchObject([
      { member: 'm3', run: { of: 'set-disk-aside', id: 13, keptId: 11, isEmpty: true } },
      { member: 'm1', run: { of: 'adopt-disk', id: 11 } },
    ]);
  });

  test('never moves the record to a leftover', () => {
    expect(listRuns(findStep(EMPTY_LEFTOVER).commands)).toEqual(['set-disk-aside m3']);
  });

  test('leaves the choice between two disks to the operator', () => {
    const { isManual, commands, choices } = findStep(TWO_DISKS);
    expect(isManual).toBe(true);
    expect(listRuns(commands)).toEqual(['show-disk m1', 'show-disk m3']);
    expect(choices.map((choice) => listRuns(choice.commands))).toEqual([
      ['set-disk-aside m3', 'adopt-disk m1'],
      ['set-disk-aside m1'],
    ]);
  });
});

describe('an open problem', () => {
  function findEnd(observation) {
    return createEndFinder(getDiagnosisContext(observation, RELEASES), diagnose(observation, RELEASES))(PROBLEM);
  }

  test('is still shown during a move, but without commands', () => {
    const known = { problems: [PROBLEM], instances: [], sources: [] };
    const observation = { ...observeDisks({ ...LOST_DISK, moving: 'm1' }), known };
    expect(summarize(observation)).toEqual(ELSEWHERE);
    expect(diagnoseWithText(observation).remediation).toMatchObject([{ action: 'wait', commands: [] }]);
  });

  test('ends only when the volumes were read', () => {
    const records = [{ member: 'm1', names: ['web'], isMoving: false }];
    expect(findEnd(buildObservation({ members: threeMemberSpecs({ facts: { records } }) }))).toBeNull();
    expect(findEnd(observeDisks({ ...LOST_DISK, unreachable: 'm3' }))).toBeNull();
    expect(findEnd(observeDisks({ ...EMPTY_LEFTOVER, moving: 'm1' }))).toBeNull();
    expect(findEnd(observeDisks(ONE_DISK))).toBe('cleared');
  });
});

describe('a run that moves instances', () => {
  function guard(state: DiskState, input = {}) {
    const observation = observeDisks(state);
    return guardCopies({
      input: { diagnosis: diagnose(observation, RELEASES), ...input },
      reached: observation.members,
    });
  }

  test('is refused for a misplaced disk, but not for an empty leftover', () => {
    expect(guard(LOST_DISK)).toMatchObject([{ says: { finding: { kind: 'instance-disk-misplaced' } } }]);
    expect(guard(EMPTY_LEFTOVER)).toEqual([]);
  });

  test('is planned during a move, and waits for it at its gates', () => {
    const state = { ...LOST_DISK, moving: 'm1' };
    expect(guard(state)).toEqual([]);
    expect(guard(state, { gateWaitedMs: 0 }).map(isWorkInProgress)).toEqual([true]);
  });
});
