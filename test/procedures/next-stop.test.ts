/** The gate that every stage passes before it stops a daemon. */
import { expect, test } from 'vitest';
import { findGateWaitS } from '../../src/domain/run/step-gates.ts';
import { captureStopBaseline, guardNextStop } from '../../src/procedures/shared/next-stop.ts';
import { isAnyOutage } from '../../src/procedures/shared/plan-stops.ts';
import { buildPlannerContext } from '../../src/procedures/shared/planner-context.ts';
import { aPlanInput } from '../support/decisions/planning.ts';
import { buildRaft } from '../support/observation/maintenance.ts';
import type { MemberSpec } from '../support/observation/observation-spec.ts';
import { buildObservation, UNREACHABLE } from '../support/observation/observation.ts';

type State = Omit<MemberSpec, 'name'>;

const ONLINE: State = {};
const STOPPED: State = { daemon: 'stopped' };
const UNREACHED: State = { reach: UNREACHABLE };
const HEALTHY = [ONLINE, ONLINE, ONLINE];

const buildStage = (kind: string, ...members: readonly string[]) => ({
  steps: members.map((member) => ({ member, call: { kind } })),
});

/** Ready, but without a database, and unable to connect to the members with these numbers. */
function leaderless(...lost: readonly number[]): State {
  const peers = lost.map((id) => ({ name: `m${id}`, address: `10.0.0.${id}:8443`, result: 'timed-out' }) as const);
  const connectivity = { ownAddress: 'present', self: 'connected', peers } as const;
  return { facts: { nodes: null, failedParts: [{ part: 'global', reason: 'timed-out' }], connectivity } };
}

function buildContext(states: readonly State[]) {
  const raft = buildRaft('voter', 'voter', 'voter');
  const members = states.map((state, at) => ({ ...state, name: `m${at + 1}`, facts: { raft, ...state.facts } }));
  return buildPlannerContext(aPlanInput(buildObservation({ members })));
}

/** Returns why the gate of the first stage is closed, for a procedure that declares any outage. */
function checkGate(stages, { atStart = HEALTHY, now, hasBegun = false }): readonly string[] {
  const baseline = captureStopBaseline(buildContext(atStart), stages);
  return guardNextStop(buildContext(now), { stages, hasBegun, baseline }, isAnyOutage).map(({ says }) =>
    says.of === 'stop-blocked' ? says.blocker.kind : says.of,
  );
}

test('a stage has a gate if it may stop an online daemon, whether or not its procedure has given it one', () => {
  const hasGate = (kind: string): boolean => findGateWaitS(buildStage(kind, 'm1')) !== null;
  const stops = ['reload', 'reboot', 'refresh', 'install-staged', 'end-change', 'stop-serving', 'stop-plain'];
  expect([...stops, 'stop-not-ready', 'start', 'back-up'].filter(hasGate)).toEqual(stops);
});

test('an announced outage does not cover a voter that has dropped out since the start', () => {
  const stages = [buildStage('reload', 'm1')];
  const degraded = [ONLINE, ONLINE, STOPPED];
  expect(checkGate(stages, { now: HEALTHY })).toEqual([]);
  expect(checkGate(stages, { now: degraded })).toEqual(['quorum']);
  expect(checkGate(stages, { atStart: degraded, now: degraded })).toEqual([]);
  expect(checkGate(stages, { atStart: degraded, now: [ONLINE, STOPPED, ONLINE] })).toEqual(['quorum']);
});

test('a step is not blocked by what the other steps of its stage have done', () => {
  const stages = [buildStage('refresh', 'm1', 'm2', 'm3')];
  for (const state of [STOPPED, { reach: { kind: 'busy', text: '' } }])
    expect(checkGate(stages, { now: [state, ONLINE, ONLINE], hasBegun: true })).toEqual([]);
});

test('no step of a stage is sent while one of its members cannot be probed', () => {
  const stages = [buildStage('stop-serving', 'm1', 'm2', 'm3')];
  expect(checkGate(stages, { now: [ONLINE, ONLINE, UNREACHED] })).toEqual(['unread']);
  expect(checkGate(stages, { now: [UNREACHED, UNREACHED, UNREACHED] })).toEqual(['unread']);
});

test('the election after a new partition is not taken for a cluster that is down', () => {
  const stages = [buildStage('install-staged', 'm2')];
  const electing = [leaderless(2, 3), leaderless(1), leaderless(1)];
  expect(checkGate(stages, { now: electing })).toEqual(['quorum']);
  expect(checkGate(stages, { atStart: electing, now: electing })).toEqual([]);
});

test('the repair of a cluster that is down goes on without an unreachable member', () => {
  const stages = [buildStage('reload', 'm1', 'm3')];
  const atStart = [leaderless(), STOPPED, STOPPED];
  expect(checkGate(stages, { atStart, now: [leaderless(), STOPPED, UNREACHED] })).toEqual([]);
});
