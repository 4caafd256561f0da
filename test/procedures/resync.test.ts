/** Tests what `resync` plans, what it refuses, and its gates. */
import { expect, test } from 'vitest';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import type { RaftNode } from '../../src/domain/observation/observation.ts';
import { checkStageGate, planOperation } from '../../src/planner/plan-operation.ts';
import type { PlannerResult } from '../../src/planner/planner-result.ts';
import { summarizeLosses } from '../../src/messages/cards/plan-summary.ts';
import { failedStart, journal } from '../support/observation/member-logs.ts';
import { buildRaft } from '../support/observation/maintenance.ts';
import type { MemberSpec } from '../support/observation/observation-spec.ts';
import { buildObservation, UNREACHABLE } from '../support/observation/observation.ts';
import { aPlanInput, requirePlan } from '../support/decisions/planning.ts';

type State = Omit<MemberSpec, 'name'>;

const M2 = requireMemberName('m2');
const ONLINE: State = {};
const STOPPED: State = { daemon: 'stopped' };
const UNREACHED: State = { reach: UNREACHABLE };
const DAMAGED = failing('raft_start(): io: load closed segment 0000000000000001-0000000000000057: short read');

function failing(error: string, facts = {}): State {
  const log = journal(...failedStart(3, `Failed to start dqlite server: ${error}`));
  return { daemon: 'crash-looping', facts: { log, ...facts } };
}

interface Logs {
  /** The last index on each member, or null if its log is unreadable. */
  readonly indexes?: readonly (number | null)[];
  readonly roles?: readonly RaftNode['role'][];
}

function buildInput(states: readonly State[], { indexes = [90, null, 91], roles }: Logs = {}) {
  const raft = buildRaft(...(roles ?? states.map(() => 'voter' as const)));
  const members = states.map((state, at) => ({ ...state, name: `m${at + 1}`, facts: { raft, ...state.facts } }));
  const raftLogs = indexes.map((index, at) => ({
    member: requireMemberName(`m${at + 1}`),
    log: index === null ? ({ kind: 'unknown', text: '' } as const) : ({ kind: 'intact', term: 2, index } as const),
  }));
  return aPlanInput(buildObservation({ members }), { raftLogs });
}

function plan(states: readonly State[], logs?: Logs): PlannerResult {
  return planOperation(buildInput(states, logs), { name: 'resync', members: [M2], options: {} });
}

function checkGate(check: string, states: readonly State[], logs?: Logs): readonly string[] {
  const { operation } = requirePlan(plan([ONLINE, DAMAGED, ONLINE]));
  const gate = { check, member: M2, waitS: 1 };
  return checkStageGate(buildInput(states, logs), operation!, gate, M2).map(({ says }) => says.of);
}

test('changes only the named member, and checks the quorum before the stop and before the reset', () => {
  const { stages } = requirePlan(plan([ONLINE, DAMAGED, ONLINE]));
  expect(stages.map(({ steps, gate }) => [...steps.map(({ id, member }) => `${id}@${member}`), gate?.check])).toEqual([
    ['1-stop-not-ready@m2', 'ok-to-discard'],
    ['2-back-up@m2', undefined],
    ['3-reset-database@m2', 'ok-to-discard'],
    ['4-start@m2', 'ok-to-start'],
    ['5-await-ready@m2', undefined],
    ['6-await-ready@m2', 'copied'],
  ]);
});

test('warns only if no damage was found', () => {
  const summarize = (state: State): string =>
    JSON.stringify(summarizeLosses(requirePlan(plan([ONLINE, state, ONLINE]))));
  expect(summarize(STOPPED)).toContain('shows no damaged database files');
  expect(summarize(DAMAGED)).not.toContain('shows no damaged database files');
});

test('does without an unreachable member that the quorum does not need', () => {
  expect(requirePlan(plan([ONLINE, DAMAGED, ONLINE, ONLINE, UNREACHED])).operation?.skipped).toEqual(['m5']);
});

test.each<readonly [string, readonly State[], Logs?]>([
  ['resync-online', [ONLINE, ONLINE, ONLINE]],
  ['resync-no-majority', [ONLINE, DAMAGED, STOPPED]],
  ['resync-no-majority', [ONLINE, DAMAGED, UNREACHED]],
  ['resync-no-majority', [DAMAGED, DAMAGED, DAMAGED]],
  ['resync-no-majority', [ONLINE, DAMAGED], { roles: ['spare', 'voter'] }],
  ['resync-other-cause', [ONLINE, failing('address already in use'), ONLINE]],
  ['resync-no-source', [ONLINE, DAMAGED, ONLINE], { indexes: [null, 95, null] }],
  ['stop-ends-lxcfs', [ONLINE, { ...DAMAGED, facts: { ...DAMAGED.facts, stopKnowsCrashed: false } }, ONLINE]],
  ['unread', [ONLINE, UNREACHED, ONLINE]],
])('refuses with %s (%#)', (reason, states, logs) => {
  expect(plan(states, logs)).toMatchObject({ kind: 'refusal', reasons: [{ says: { of: reason } }] });
});

test('does not discard the files once the others have lost their quorum', () => {
  expect(checkGate('ok-to-discard', [ONLINE, STOPPED, ONLINE])).toEqual([]);
  expect(checkGate('ok-to-discard', [ONLINE, STOPPED, UNREACHED])).toEqual(['resync-no-majority']);
});

test("waits until the member's log has reached the newest entry at planning, unless it is a spare", () => {
  const online = [ONLINE, ONLINE, ONLINE];
  expect(checkGate('copied', online, { indexes: [99, 90, 99] })).toEqual(['resync-copying']);
  expect(checkGate('copied', online, { indexes: [99, null, 99] })).toEqual(['resync-copying']);
  expect(checkGate('copied', online, { indexes: [99, 91, 99] })).toEqual([]);
  expect(checkGate('copied', online, { indexes: [99, null, 99], roles: ['voter', 'spare', 'voter'] })).toEqual([]);
});
