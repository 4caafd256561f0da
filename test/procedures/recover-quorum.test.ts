/** Tests what `recover-quorum` plans and refuses, its gates, its verification, and what it says when it ends early. */
import { describe, expect, test } from 'vitest';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import { formatNextCommand } from '../../src/domain/remediation/next-command.ts';
import type { ConnectionResult, MemberFacts, RaftNode } from '../../src/domain/observation/observation.ts';
import type { RaftLog } from '../../src/domain/observation/raft-log.ts';
import { listUnmetConditions } from '../../src/procedures/index.ts';
import type { Plan } from '../../src/domain/plan/plan.ts';
import type { PlanInput } from '../../src/planner/index.ts';
import { checkStageGate, planOperation } from '../../src/planner/plan-operation.ts';
import type { PlannerResult } from '../../src/planner/planner-result.ts';
import { revalidatePlan } from '../../src/planner/revalidate.ts';
import { diagnose } from '../../src/advice/triage.ts';
import type { Run } from '../../src/domain/run/run.ts';
import { listUnrevertedChanges } from '../../src/domain/run/unreverted-changes.ts';
import { createVerifyHistory, updateVerifyHistory } from '../../src/domain/verification/index.ts';
import { lockOutSpares, buildCertificates, buildRaft, LONG_SILENT } from '../support/observation/dead-members.ts';
import { NO_LEFTOVERS } from '../support/observation/member-facts.ts';
import type { MemberSpec } from '../support/observation/observation-spec.ts';
import { buildObservation, NOW, UNREACHABLE } from '../support/observation/observation.ts';
import { aPlanInput, requirePlan } from '../support/decisions/planning.ts';
import { RELEASES } from '../support/observation/releases.ts';
import { buildHealthyHistory, buildStartOf, recordProbes } from '../support/decisions/verification.ts';

interface State extends Omit<MemberSpec, 'name'> {
  /** Null if the log was not read. */
  readonly log?: RaftLog | null;
  /** What the other members get when they connect to this one. */
  readonly address?: ConnectionResult;
}

const UNIT = { subState: 'dead', result: null, restarts: 0, restartsLater: 0 };
const FIVE = buildRaft('voter', 'voter', 'voter', 'stand-by', 'stand-by');
const DEAD: State = { reach: UNREACHABLE, address: 'timed-out' };
const ALIVE: State = {};
const STOPPED: State = { daemon: 'stopped', address: 'refused' };
const FENCED: State = {
  ...STOPPED,
  facts: { unit: { ...UNIT, activeState: 'inactive', unitFileState: 'disabled' }, instances: { running: [] } },
};
const DAMAGED: State = { log: { kind: 'damaged', file: 'open-1', damage: 'corrupt' } };

function at(term: number, index: number, state: State = {}): State {
  return { ...state, log: { kind: 'intact', term, index } };
}

function withFacts(facts: Partial<MemberFacts>, state: State = {}): State {
  return { ...state, facts: { ...state.facts, ...facts } };
}

function buildInput(states: readonly State[], raft: readonly RaftNode[] = FIVE.slice(0, states.length)): PlanInput {
  const members = states.map(({ log: _log, address: _address, ...state }, index) => {
    const peers = raft.flatMap(({ address, name, id }) =>
      id === index + 1 ? [] : [{ address, name, result: states[id - 1]?.address ?? 'connected' }],
    );
    const connectivity = { ownAddress: 'present', peers } as const;
    const facts = {
      raft,
      connectivity,
      certificates: buildCertificates(index + 1),
      nodes: null,
      clusterList: null,
      settings: null,
      ...state.facts,
    };
    return { ...state, name: `m${index + 1}`, facts };
  });
  const raftLogs = states.flatMap(({ log = at(2, 100).log, reach }, index) =>
    log && reach === undefined ? [{ member: requireMemberName(`m${index + 1}`), log }] : [],
  );
  return aPlanInput(buildObservation({ members, rows: null }), { raftLogs });
}

function planFrom(input: PlanInput, dead: string): PlannerResult {
  const members = dead.split(',').map(requireMemberName);
  return planOperation(input, { name: 'recover-quorum', members, options: {} });
}

function plan(states: readonly State[], dead: string, raft?: readonly RaftNode[]): PlannerResult {
  return planFrom(buildInput(states, raft), dead);
}

function listStages({ stages }: Plan): readonly string[] {
  return stages.map(({ steps, gate }) =>
    [steps[0].call.kind, ...steps.map(({ member }) => member), ...(gate ? [`if ${gate.check}`] : [])].join(' '),
  );
}

function listReasons(result: PlannerResult): readonly string[] {
  return result.kind === 'refusal' ? result.reasons.map(({ says }) => says.of) : [];
}

describe('the plan', () => {
  test('of a single survivor copies nothing, and leaves the dead out', () => {
    const planned = requirePlan(plan([DEAD, DEAD, ALIVE], 'm1,m2'));
    expect(listStages(planned)).toEqual([
      'stop-not-ready m3 if no-leader',
      'back-up m3',
      'rewrite-raft m3 if source-is-newest',
      'start m3 if still-dead',
      'await-ready m3',
    ]);
    expect(planned.operation?.skipped).toEqual(['m1', 'm2']);
  });

  test('backs up every survivor before the one rewrite, and replaces every other log before any start', () => {
    expect(listStages(requirePlan(plan([at(2, 90), DEAD, DEAD, DEAD, at(2, 91)], 'm2,m3,m4')))).toEqual([
      'stop-not-ready m1 m5 if no-leader',
      'back-up m1 m5',
      'rewrite-raft m5 if source-is-newest',
      'publish-raft-log m5',
      'receive-file m1',
      'replace-raft-log m1 if still-dead',
      'start m5 if still-dead',
      'await-ready m5',
      'start m1 if still-dead',
      'await-ready m1',
    ]);
  });

  test('locks out all but the survivors wherever it changes a log, and names the source first', () => {
    const calls = requirePlan(plan([at(2, 90), DEAD, DEAD, DEAD, at(2, 91)], 'm2,m3,m4')).stages.map(
      ({ steps }) => steps[0].call,
    );
    const lockout = { rowIds: [5, 1], certificates: ['1'.repeat(64), '5'.repeat(64)], schema: 60 };
    expect(calls.filter((call) => 'lockout' in call)).toMatchObject([
      { kind: 'rewrite-raft', lockout },
      { kind: 'replace-raft-log', lockout },
    ]);
    expect(listReasons(plan([DEAD, DEAD, withFacts({ certificates: undefined })], 'm1,m2'))).toEqual([
      'quorum-identity-unread',
    ]);
  });

  const rewritten = withFacts({ raft: [{ ...FIVE[4], role: 'voter' }] }, STOPPED);
  test.each<readonly [string, State, State, string, (readonly RaftNode[])?]>([
    ['the higher index', at(2, 91), at(2, 90), 'm1'],
    ['the higher term, whatever the index', at(2, 500), at(3, 90), 'm5'],
    ['a log over an empty one', { log: { kind: 'empty' } }, at(1, 1), 'm5'],
    ['never a spare', at(2, 90), at(9, 900), 'm1', buildRaft('voter', 'voter', 'voter', 'stand-by', 'spare')],
    ["whatever a spare's log", ALIVE, DAMAGED, 'm1', buildRaft('voter', 'voter', 'voter', 'stand-by', 'spare')],
    ['the source of an aborted recovery', at(2, 91, STOPPED), at(2, 91, rewritten), 'm5'],
  ])('takes as the source %s', (_name, m1, m5, source, raft) => {
    const { operation } = requirePlan(plan([m1, DEAD, DEAD, DEAD, m5], 'm2,m3,m4', raft));
    expect(operation?.details).toMatchObject({ source });
  });

  test('refuses to continue from an aborted recovery whose source is not the newest', () => {
    const result = plan([at(2, 92), DEAD, DEAD, DEAD, at(2, 91, rewritten)], 'm2,m3,m4');
    expect(listReasons(result)).toEqual(['quorum-source-outdated']);
  });

  test('accepts a fenced host as dead, whatever its version and files', () => {
    const leftovers = { ...NO_LEFTOVERS, patchGlobal: 'SELECT 1;' };
    const fenced = withFacts({ leftovers }, { ...FENCED, build: '5.21.2' });
    expect(listStages(requirePlan(plan([ALIVE, fenced, DEAD], 'm2,m3')))[0]).toBe('stop-not-ready m1 if no-leader');
  });

  test('holds if the logs have become equal, but not if another is newer', () => {
    const approved = requirePlan(plan([at(2, 90), DEAD, DEAD, DEAD, at(2, 91)], 'm2,m3,m4'));
    const revalidate = (m1: State): string =>
      revalidatePlan(approved, buildInput([m1, DEAD, DEAD, DEAD, at(2, 91)])).kind;
    expect([revalidate(at(2, 91)), revalidate(at(2, 92))]).toEqual(['holds', 'changed']);
  });
});

describe('refusals', () => {
  const live = buildObservation({ members: [{ name: 'm1' }] }).members[0].facts?.nodes ?? null;
  const untested = { ownAddress: 'unknown', peers: null } as const;
  const expired = { cluster: { notBefore: 0, notAfter: NOW - 1 }, server: null };

  test.each<readonly [string, readonly State[], string, (readonly RaftNode[])?]>([
    ['quorum-has-leader', [withFacts({ nodes: live }), DEAD, DEAD], 'm2,m3'],
    ['quorum-no-survivor', [DEAD, DEAD, DEAD], 'm1,m2,m3'],
    ['quorum-unnamed', [ALIVE, DEAD, DEAD], 'm3'],
    ['quorum-unconfigured', [ALIVE, DEAD, DEAD], 'm2,m3', FIVE],
    ['quorum-restart-suffices', [ALIVE, STOPPED, DEAD], 'm3'],
    ['quorum-restart-suffices', [ALIVE, ALIVE, DEAD], 'm3'],
    ['quorum-restart-suffices', [ALIVE, DEAD], 'm2', buildRaft('voter', 'stand-by')],
    ['quorum-host-answers', [DEAD, DEAD, STOPPED, ALIVE, ALIVE], 'm1,m2,m3'],
    ['quorum-host-answers', [ALIVE, { ...DEAD, reach: { kind: 'auth-failed', text: '' } }, DEAD], 'm2,m3'],
    ['quorum-address-answers', [ALIVE, { ...DEAD, address: 'connected' }, DEAD], 'm2,m3'],
    ['quorum-address-answers', [ALIVE, { ...DEAD, address: 'no-handshake' }, DEAD], 'm2,m3'],
    ['quorum-address-answers', [ALIVE, { ...DEAD, address: 'refused' }, DEAD], 'm2,m3'],
    ['quorum-untested', [withFacts({ connectivity: untested }), DEAD, DEAD], 'm2,m3'],
    ['quorum-raft-nodes-unread', [withFacts({ raft: null }), DEAD, DEAD], 'm2,m3'],
    ['quorum-raft-nodes-differ', [DEAD, DEAD, DEAD, ALIVE, withFacts({ raft: FIVE.slice(1) })], 'm1,m2,m3'],
    ['quorum-only-spares', [DEAD, DEAD, DEAD, ALIVE], 'm1,m2,m3', buildRaft('voter', 'voter', 'voter', 'spare')],
    ['quorum-log-damaged', [DEAD, DEAD, DEAD, ALIVE, DAMAGED], 'm1,m2,m3'],
    ['quorum-log-damaged', [ALIVE, DAMAGED, DEAD], 'm3'],
    ['quorum-log-unread', [DEAD, DEAD, DEAD, ALIVE, { log: { kind: 'unknown', text: 'no awk' } }], 'm1,m2,m3'],
    ['quorum-log-unread', [{ log: null }, DEAD, DEAD], 'm2,m3'],
    ['quorum-logs-empty', [{ log: { kind: 'empty' } }, DEAD, DEAD], 'm2,m3'],
    ['patch-there', [withFacts({ leftovers: { ...NO_LEFTOVERS, patchLocal: true } }), DEAD, DEAD], 'm2,m3'],
    ['tarball-there', [withFacts({ leftovers: { ...NO_LEFTOVERS, recoveryTarball: true } }), DEAD, DEAD], 'm2,m3'],
    ['disk-low', [withFacts({ disk: { databaseBytes: 100, freeBytes: 200 } }), DEAD, DEAD], 'm2,m3'],
    ['restart-certificate-expired', [withFacts({ certificates: expired }), DEAD, DEAD], 'm2,m3'],
    ['stop-ends-lxcfs', [withFacts({ stopKnowsCrashed: false }), DEAD, DEAD], 'm2,m3'],
  ])('%s (%#)', (reason, states, dead, raft) => {
    expect(listReasons(plan(states, dead, raft))).toEqual([reason]);
  });

  test('survivors with different LXD versions', () => {
    const result = plan([DEAD, DEAD, DEAD, ALIVE, { build: '5.21.2' }], 'm1,m2,m3');
    expect(result).toMatchObject({ kind: 'refusal', reasons: [{ code: 'mixed-binaries' }] });
  });

  test('names restart if a member that was named as dead would complete the majority', () => {
    const result = plan([ALIVE, STOPPED, DEAD], 'm2,m3');
    expect(listReasons(result)).toEqual(['quorum-restart-suffices', 'quorum-host-answers']);
    const command = result.kind === 'refusal' ? result.next.lockstep.command : null;
    expect(command && formatNextCommand(command)).toMatch(/^restart \S+ m2$/);
  });

  test('counts the voters as the survivor with the newest log knows them', () => {
    const promoted = withFacts({ raft: buildRaft('voter', 'spare', 'voter', 'stand-by', 'voter') });
    expect(listReasons(plan([at(2, 90), DEAD, DEAD, DEAD, at(2, 91, promoted)], 'm2,m3,m4'))).toEqual([
      'quorum-restart-suffices',
    ]);
  });
});

describe('the gates', () => {
  const SOURCE = at(2, 101, STOPPED);
  function checkGate(check: string, states: readonly State[]): readonly string[] {
    const approved = requirePlan(plan([ALIVE, DEAD, DEAD, DEAD, at(2, 101)], 'm2,m3,m4'));
    const member = requireMemberName('m5');
    const gate = { check, member, waitS: 1 };
    return checkStageGate({ ...buildInput(states), approved }, approved.operation!, gate, member).map(
      ({ says }) => says.of,
    );
  }

  test.each(['no-leader', 'source-is-newest', 'still-dead'])('%s closes if a dead member returns', (check) => {
    const withM2 = (m2: State): readonly string[] => checkGate(check, [STOPPED, m2, DEAD, DEAD, SOURCE]);
    expect([DEAD, FENCED, ALIVE, STOPPED, { ...DEAD, address: 'connected' } as const].map(withM2)).toEqual([
      [],
      [],
      ['quorum-host-answers'],
      ['quorum-host-answers'],
      ['quorum-address-answers'],
    ]);
  });

  test.each<readonly [string, State]>([
    ['quorum-source-outdated', at(2, 102, STOPPED)],
    ['quorum-log-damaged', { ...STOPPED, ...DAMAGED }],
    ['quorum-log-unread', { ...STOPPED, log: { kind: 'unknown', text: '' } }],
    ['unread', DEAD],
  ])('the rewrite waits with %s', (reason, m1) => {
    expect(checkGate('source-is-newest', [m1, DEAD, DEAD, DEAD, SOURCE])).toEqual([reason]);
  });
});

describe('verification', () => {
  const instances = { running: [{ pid: 7000, name: 'web1' }] };
  const planned = requirePlan(plan([withFacts({ instances }), DEAD, DEAD], 'm2,m3'));
  const leader = { name: 'm1', url: null, status: 'Online', isLeader: true } as const;

  function verify(facts: Partial<MemberFacts>, m2: State = DEAD, port = 1): readonly string[] {
    const m1 = {
      name: 'm1',
      facts: { raft: lockOutSpares(buildRaft('voter', 'spare', 'spare')), clusterList: [leader], instances, ...facts },
    };
    const members = [m1, { name: 'm2', ...m2 }, { name: 'm3', ...DEAD }];
    const observation = buildObservation({
      members,
      row: { m2: { ...LONG_SILENT, address: `10.0.0.2:${port}` }, m3: { ...LONG_SILENT, address: '10.0.0.3:1' } },
    });
    const history = buildHealthyHistory({ start: buildStartOf(planned) });
    const input = { observation, diagnosis: diagnose(observation, RELEASES), history };
    const instanceRecord = recordProbes(history.start, observation);
    return listUnmetConditions({ ...input, instanceRecord, plan: planned }).map(
      (unmet) => `${unmet.code === 'operation' ? unmet.says.of : unmet.code}${unmet.lasting ? '!' : ''}`,
    );
  }

  test('passes with one leader, and the dead as spares', () => {
    expect(verify({})).toEqual([]);
  });

  test('fails with a dead voter, no leader, an ended instance or a member that has returned', () => {
    expect(verify({ raft: buildRaft('voter', 'voter', 'spare') })).toEqual(['quorum-not-rejoined']);
    expect(verify({ clusterList: [{ name: 'm1', url: null, status: 'Online' }] })).toEqual(['quorum-leader-unclear']);
    const records = [{ member: 'm1', names: ['web1'], stopped: [], isMoving: false }];
    expect(verify({ instances: { running: [] }, records })).toEqual(['instances-ended!']);
    expect(verify({}, ALIVE)).toEqual(['quorum-host-answers!']);
  });

  test('fails if the database has not committed the lockout', () => {
    expect(verify({}, DEAD, 8443)).toEqual(['quorum-not-rejoined']);
  });

  test('counts heartbeats from the first real one after one that was dated ahead', () => {
    const history = [NOW + 300_000, NOW, NOW + 10_000].reduce(
      (before, heartbeatMs) => {
        const observation = buildObservation({ members: [{ name: 'm1' }], row: { m1: { heartbeatMs } } });
        return updateVerifyHistory(before, observation, diagnose(observation, RELEASES), []);
      },
      createVerifyHistory({ heartbeats: {}, pids: {} }),
    );
    expect(history).toMatchObject({ heartbeats: { m1: [NOW, NOW + 10_000] }, heartbeatsAtReady: { m1: NOW } });
  });
});

test.each([
  [0, [{ code: 'no-change-recorded' }]],
  [2, [{ phase: 'stop', stopped: ['m1', 'm5'], changed: [] }]],
  [3, [{ phase: 'rewrite', stopped: ['m1', 'm5'], changed: ['m5'] }]],
  [6, [{ phase: 'rewrite', stopped: ['m1', 'm5'], changed: ['m5', 'm1'] }]],
  [7, [{ phase: 'start', stopped: ['m1'] }]],
  [10, [{ phase: 'start', stopped: [] }]],
])('an abort after %i stages reports the state of the survivors', (done, events) => {
  const planned = requirePlan(plan([at(2, 90), DEAD, DEAD, DEAD, at(2, 91)], 'm2,m3,m4'));
  const steps = planned.stages.flatMap((stage, index) =>
    stage.steps.map(({ id, member }) => ({
      id,
      member,
      note: null,
      ...(index < done ? { state: 'done', attempts: 1 } : { state: 'pending', attempts: 0 }),
    })),
  );
  const run = { id: 'r123abc', plan: planned, steps } as unknown as Run;
  expect(listUnrevertedChanges(run, { isEnding: true })).toMatchObject(events);
});
