/** The planner refuses what the cluster's access mode or a member's policy would not allow. */
import { describe, expect, test } from 'vitest';
import { STEP_TABLE } from '../../src/domain/plan/step-table.ts';
import { DEFAULT_GROUPS } from '../../src/domain/plan/step-groups.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { buildObservation, threeMemberSpecs, UNREACHABLE } from '../support/observation/observation.ts';
import {
  deadMemberAhead,
  downgradedAll,
  downgradedOne,
  getPlannedRefusalCodes,
  planAndFormat,
  revertedWhileOnline,
  stoppedAll,
} from '../support/decisions/planning.ts';
import { withProgram } from '../support/observation/program.ts';
import { withStaged } from '../support/engine/staging.ts';

const RESTRICTED = aCluster({ access: 'restricted' });
const READ_ONLY = aCluster({ access: 'read-only' });
const HEALTHY = buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) });
const HEALING = { settings: { offlineThresholdS: null, healingThresholdS: 30, shutdownTimeoutMin: null } };

const plan = (observation, options = {}) => planAndFormat(observation, { cluster: RESTRICTED, ...options });
const listProblems = ({ raw }) => raw.reasons.map(({ says }) => ({ ...says, cluster: undefined, hosts: undefined }));

function withoutHold(observation) {
  const members = observation.members.map((member) => ({
    ...member,
    facts: { ...member.facts, snap: { ...member.facts.snap, held: false } },
  }));
  return { ...observation, members };
}

describe('restricted access', () => {
  test.each([
    ['patch-in-place', downgradedAll(), {}, ['database']],
    ['sql-live', revertedWhileOnline(), {}, ['database']],
    ['unblock-dead-row', deadMemberAhead(), {}, ['database']],
    ['stop-patch-start', downgradedAll(), {}, ['service', 'database']],
    ['stop-patch-start', stoppedAll(), {}, ['service', 'database']],
    [
      'stop-patch-start',
      revertedWhileOnline(),
      { instances: 'stop', confirmStop: 0 },
      ['service', 'instances', 'database'],
    ],
    ['align-revision', downgradedOne(), {}, ['snap']],
    ['upgrade', withStaged(HEALTHY, '5.21.3'), {}, ['snap']],
  ])('%s needs exactly its own groups (case %#)', (strategy, observation, options, groups) => {
    const request = { strategy, ...options };
    const allowed = plan(withProgram(observation, { groups }), request);
    expect(allowed.raw.plan).toEqual(planAndFormat(observation, request).raw.plan);
    expect(allowed.kind).toBe('plan');
    for (const group of groups) {
      const others = ['service', 'instances', 'database', 'snap'].filter((one) => one !== group);
      const refused = plan(withProgram(observation, { groups: others }), request);
      expect(listProblems(refused)).toMatchObject([{ of: 'groups-missing', groups: [group] }]);
    }
  });

  test.each([
    ['crash-looping', downgradedAll()],
    ['stopped', stoppedAll()],
    ['online', revertedWhileOnline()],
  ])('the default groups repair a downgrade of %s members whose refreshes are not held', (_name, observation) => {
    expect(plan(withProgram(withoutHold(observation), { groups: DEFAULT_GROUPS })).kind).toBe('plan');
  });

  test.each([
    [DEFAULT_GROUPS, []],
    [
      [...DEFAULT_GROUPS, 'snap'],
      ['hold-refreshes', 'release-hold'],
    ],
  ])('with the groups %j, stop-patch-start has the snap steps %j', (groups, expected) => {
    const { stages } = plan(withProgram(withoutHold(stoppedAll()), { groups })).plan;
    const kinds = stages.map(({ steps }) => steps[0].call.kind);
    expect(kinds.filter((kind) => STEP_TABLE[kind].group === 'snap')).toEqual(expected);
  });

  test('names the one command that allows the group on the members that lack it', () => {
    const { refusal } = plan(withProgram(downgradedAll(), { groups: ['snap'] }, { m2: { groups: ['database'] } }));
    expect(refusal.reasons.map(({ code }) => code)).toEqual(['group-not-allowed']);
    expect(refusal.next).toBe(
      `Allow the group with "lockstep init --name prod --add-groups database" on Lockstep's host. Then run: /lxd recover prod`,
    );
  });

  test('needs some group on a member that is only locked and backed up', () => {
    const locked = (groups) => plan(withProgram(revertedWhileOnline(), {}, { m3: { groups } }));
    expect(locked(['service']).kind).toBe('plan');
    expect(listProblems(locked([]))).toEqual([{ of: 'no-group', members: ['m3'], group: 'database' }]);
    expect(listProblems(locked(['everything']))).toMatchObject([{ of: 'no-group', members: ['m3'] }]);
  });

  test('gives one instruction for all members that lack the same line', () => {
    const { refusal } = plan(withProgram(revertedWhileOnline(), { groups: [] }), { strategy: 'sql-live' });
    expect(refusal.next).toMatch(/^Allow the group with "lockstep init [^.]+\. Then .* --strategy sql-live$/);
  });

  test.each([
    ['outdated', { isCurrent: false }, 'program-outdated'],
    ['unreported', null, 'program-unreported'],
    ['without a policy', { groups: null }, 'program-unreported'],
  ])('refuses a program that is %s, with the update command', (_name, m2, of) => {
    const refused = plan(withProgram(downgradedAll(), {}, { m2 }));
    expect(listProblems(refused)).toEqual([{ of, members: ['m2'] }]);
    expect(getPlannedRefusalCodes(refused)).toEqual(['program-outdated']);
    expect(refused.refusal.next).toContain('lockstep update-program');
  });

  test('does not switch to another strategy that the members allow', () => {
    const observation = buildObservation({
      members: threeMemberSpecs({ build: '5.21.3' }, { m1: { build: '5.21.2', kept: ['5.21.3'] } }),
      rows: 402,
    });
    expect(plan(withProgram(observation)).plan.strategy).toBe('sql-live');
    const refused = plan(withProgram(observation, { groups: ['snap', 'service'] }));
    expect(listProblems(refused)).toMatchObject([{ of: 'groups-missing', groups: ['database'] }]);
  });

  test('lists an alternative that the members do not allow as not possible', () => {
    const findOption = (groups) =>
      plan(withProgram(downgradedAll(), { groups })).raw.alternatives.find(
        (one) => one.strategy === 'stop-patch-start',
      );
    expect(findOption(['database', 'service']).blocker).toBeNull();
    expect(findOption(['database']).blocker).toMatchObject({ of: 'groups-missing', groups: ['service'] });
  });

  test('knows before staging that an upgrade must turn cluster healing off', () => {
    const observation = buildObservation({ members: threeMemberSpecs({ build: '5.21.2', facts: HEALING }) });
    const refused = plan(withProgram(observation, { groups: ['snap'] }), { strategy: 'upgrade' });
    expect(listProblems(refused)[0]).toEqual({ of: 'groups-missing', members: ['m1'], groups: ['database'] });
  });
});

describe('read-only access', () => {
  test('refuses even if the members allow everything, and names the groups that the plan needs', () => {
    const refused = plan(withProgram(stoppedAll()), { cluster: READ_ONLY });
    expect(listProblems(refused)).toEqual([{ of: 'read-only', groups: ['service', 'database'] }]);
    expect(refused.refusal.next).toMatch(/lockstep init --name prod --add-groups service,database/);
  });

  test('keeps the next step of a refusal that more access would not resolve', () => {
    const observation = withProgram(downgradedAll({ m3: { reach: UNREACHABLE } }));
    const refused = plan(observation, { cluster: READ_ONLY });
    const inShellMode = planAndFormat(observation);
    expect(getPlannedRefusalCodes(refused)).toEqual(['read-only', ...getPlannedRefusalCodes(inShellMode)]);
    expect(refused.refusal.next).toBe(inShellMode.refusal.next);
  });
});

test.each([
  ['not-root', withProgram(downgradedAll(), {}, { m2: { uid: 1000, groups: null } }), 'Set "sudo: true"'],
  ['program-missing', downgradedAll({ m2: { reach: { kind: 'program-missing', text: '' } } }), 'member-setup prod'],
  ['program-refused', downgradedAll({ m2: { reach: { kind: 'program-refused', text: '' } } }), 'ssh.access'],
])('refuses with %s and the fix of that finding', (code, observation, fix) => {
  const refused = planAndFormat(observation);
  expect(getPlannedRefusalCodes(refused)[0]).toBe(code);
  expect(refused.refusal.next).toContain(fix);
});
