/** A version that could not be read is neither a different version nor the same one. */
import { describe, expect, test } from 'vitest';
import { diagnoseWithText, requireSingleFinding, summarizeSpecFindings } from '../../support/decisions/diagnosis.ts';
import {
  deadMemberAhead,
  downgradedAll,
  downgradedOne,
  getPlannedRefusalCodes,
  planAndFormat,
} from '../../support/decisions/planning.ts';
import { advanceBy } from '../../support/decisions/problem-record.ts';
import { aSnap } from '../../support/observation/member-facts.ts';
import { buildObservation, logLine, NOW, threeMemberSpecs } from '../../support/observation/observation.ts';

const UNREAD = { facts: { snap: null } };
const REFRESH = { id: '12', summary: 'Refresh "lxd" snap', spawn: null, ended: NOW - 300_000 };
const FAILED_REFRESH = { facts: { changes: [{ ...REFRESH, status: 'Error' }] } };

describe('the diagnosis', () => {
  test.for([
    ['one member', { m2: UNREAD }, 'm2'],
    ['most members', { m1: UNREAD, m3: UNREAD }, 'm1,m3'],
    ['a member beside one whose last refresh failed', { m1: FAILED_REFRESH, m2: UNREAD }, 'm2'],
    ['a member whose last refresh failed', { m2: { facts: { ...FAILED_REFRESH.facts, snap: null } } }, 'm2'],
  ] as const)('reports only an incomplete probe for %s', ([, members, names]) => {
    expect(summarizeSpecFindings({ members: threeMemberSpecs({}, members) })).toEqual([
      `warning probe-incomplete ${names}`,
    ]);
  });

  test('still compares the other members', () => {
    const members = threeMemberSpecs({ build: '5.0.1' }, { m2: UNREAD, m3: { build: '5.2' } });
    const { says } = requireSingleFinding({ members }, 'same-count-different-version');
    expect(says.groups.map((group) => group.members)).toEqual([['m1'], ['m3']]);
  });

  test('says that a failing member alone was refreshed only if it knows the versions of the others', () => {
    const m2 = {
      daemon: 'crash-looping',
      facts: {
        snap: aSnap({ version: '5.0.2-other' }),
        changes: [{ ...REFRESH, status: 'Done' }],
        log: [logLine('daemon_start_failed', 'fatal', 'Error: something new')],
      },
    };
    const describeCause = (m3) =>
      requireSingleFinding({ members: threeMemberSpecs({}, { m2, m3 }) }, 'crash-loop-other-cause').cause;
    expect(describeCause({})).toContain('m2 alone was refreshed');
    expect(describeCause(UNREAD)).toContain('m2 was refreshed');
  });
});

test.for([
  ['same-count-different-version', threeMemberSpecs({ build: '5.0.1' }, { m3: { build: '5.2' } })],
  ['refresh-failed', threeMemberSpecs({ build: '5.0.1' }, { m2: FAILED_REFRESH, m3: { build: '5.0.2' } })],
])('%s stays open while the member that differed cannot be read', ([kind, members]) => {
  const before = advanceBy(buildObservation({ members }));
  const unread = members.map((one) => (one.name === 'm3' ? { ...one, ...UNREAD } : one));
  const { record } = advanceBy(buildObservation({ members: unread }), before.record);
  expect(record.problems.map((one) => one.kind)).toContain(kind);
});

describe('a repair', () => {
  test.for([
    ['the first member', downgradedAll({ m1: UNREAD })],
    ['another member', downgradedAll({ m2: UNREAD })],
    ['all members', downgradedAll({ m1: UNREAD, m2: UNREAD, m3: UNREAD })],
  ])('waits for the version of %s, and no change of version is advised', ([, observation]) => {
    expect(getPlannedRefusalCodes(planAndFormat(observation))).toEqual(['probe-incomplete']);
    const actions = diagnoseWithText(observation).remediation.map(({ action }) => action);
    expect(actions).toContain('recover');
    expect(actions).not.toContain('change-version');
  });

  test.for([
    ['restart-snapd', 'only snapd is silent', {}],
    ['wait', 'the host is overloaded', { overload: 'load average 40' }],
    ['wait', 'systemd is silent too', { unit: null, failedParts: [{ part: 'unit', reason: 'timed-out', text: '' }] }],
  ] as const)('starts with %s if %s', ([action, , facts]) => {
    const observation = downgradedAll({ m2: { facts: { snap: null, changes: null, ...facts } } });
    const actions = diagnoseWithText(observation).remediation.map((step) => step.action);
    expect(actions[0]).toBe(action);
    expect(actions).not.toContain('change-version');
  });

  test("of a dead member's row waits too", () => {
    const options = { strategy: 'unblock-dead-row' };
    expect(planAndFormat(deadMemberAhead(), options).kind).toBe('plan');
    const planned = planAndFormat(deadMemberAhead({ m2: UNREAD }), options);
    expect(getPlannedRefusalCodes(planned)).toEqual(['probe-incomplete']);
  });

  test('is refused for mixed versions if the measured counts differ', () => {
    expect(getPlannedRefusalCodes(planAndFormat(downgradedOne({ m3: UNREAD })))).toContain('mixed-binaries');
  });
});
