/** Tests what `restart` plans for each state of a daemon, what it refuses, and its gates. */
import { describe, expect, test } from 'vitest';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import { ok } from '../../src/domain/common/result.ts';
import type { OperationRequest } from '../../src/domain/plan/operations/requests.ts';
import type { MaintenanceObservation, RunningOperation } from '../../src/domain/observation/maintenance-facts.ts';
import type { ClusterObservation, MemberFacts } from '../../src/domain/observation/observation.ts';
import { getStoredFacts, listChangedPlanFacts } from '../../src/domain/plan/plan-facts.ts';
import type { Plan } from '../../src/domain/plan/plan.ts';
import { findFirstStepOperation } from '../../src/advice/shared/first-step.ts';
import { checkStageGate, planOperation } from '../../src/planner/plan-operation.ts';
import { listRefusalCodes, type PlannerResult } from '../../src/planner/planner-result.ts';
import { revalidatePlan } from '../../src/planner/revalidate.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { summarizePlan } from '../../src/messages/cards/plan-summary.ts';
import { formatPlannerResult } from '../../src/messages/planner-result.ts';
import { formatPlan } from '../../src/messages/plans/index.ts';
import { buildRecovered, withDeclared } from '../support/observation/dead-members.ts';
import { buildMaintenance, buildRaft } from '../support/observation/maintenance.ts';
import { NO_LEFTOVERS } from '../support/observation/member-facts.ts';
import type { MemberSpec, ObservationSpec } from '../support/observation/observation-spec.ts';
import { buildObservation, NOW, UNREACHABLE, withSlowProbe } from '../support/observation/observation.ts';
import { aPlanInput, downgradedAll, requirePlan, stoppedAll } from '../support/decisions/planning.ts';
import { RELEASES } from '../support/observation/releases.ts';

type State = Omit<MemberSpec, 'name'>;

const ONLINE: State = {};
const STOPPED: State = { daemon: 'stopped' };
const UNREACHED: State = { reach: UNREACHABLE };
const NOT_READY: State = { daemon: 'waiting', facts: { log: [], ...withProcess({}) } };
const HUNG: State = {
  daemon: 'waiting',
  facts: { ...NOT_READY.facts, ready: 'no-answer', notReadyReason: 'timed-out' },
};
const SILENT: State = { facts: { nodes: null, clusterList: null, settings: null } };
const UNREAD = { source: 'disk' } as const;

function withProcess(process: Partial<NonNullable<MemberFacts['process']>>): Partial<MemberFacts> {
  return { process: { pid: 4000, exe: null, extensions: null, ageMs: 3_600_000, ...process } };
}

function observe(states: readonly State[], spec: Partial<ObservationSpec> = {}, leader = 'm1'): ClusterObservation {
  const raft = buildRaft(...states.map((_, index) => (index > 0 && states.length === 2 ? 'spare' : 'voter')));
  const clusterList = states.map((_, index) => {
    const name = `m${index + 1}`;
    return { name, url: null, status: 'Online', ...(name === leader ? { isLeader: true as const } : {}) };
  });
  const members = states.map((state, index) => ({
    ...state,
    name: `m${index + 1}`,
    facts: { raft, ...(state.daemon === undefined ? { clusterList } : {}), ...state.facts },
  }));
  return buildObservation({ members, ...spec });
}

function request(members: readonly string[] = [], options = {}): OperationRequest {
  return { name: 'restart', members: members.map(requireMemberName), options };
}

function plan(
  observation: ClusterObservation,
  members: readonly string[] = [],
  maintenance: MaintenanceObservation = buildMaintenance(),
): PlannerResult {
  return planOperation(aPlanInput(observation, { maintenance }), request(members));
}

function listStages(result: PlannerResult): readonly string[] {
  if (result.kind === 'refusal') return listRefusalCodes(result);
  return result.plan.stages.map(({ steps, gate }) => {
    const { call } = steps[0];
    const kind = call.kind === 'reload' && call.kills ? 'kill' : call.kind;
    return [kind, ...steps.map(({ member }) => member), ...(gate === undefined ? [] : [`if ${gate.check}`])].join(' ');
  });
}

function reloads(...members: readonly string[]): readonly string[] {
  return members.flatMap((member) => [
    `record-instances ${member} if ok-to-stop`,
    `reload ${member} if ok-to-stop`,
    `await-ready ${member}`,
    `compare-instances ${member}`,
  ]);
}

function listReasons(result: PlannerResult): readonly string[] {
  return result.kind === 'refusal' ? result.reasons.map(({ says }) => says.of) : [];
}

describe('the plan', () => {
  test('kills no daemon that timed out on an overloaded host', () => {
    const starved = { ...HUNG, facts: { ...HUNG.facts, overload: 'load 40' } };
    expect(listReasons(plan(observe([ONLINE, starved, ONLINE]), ['m2']))).toEqual(['daemon-unclear']);
  });

  test('reloads online daemons one at a time, the leader last', () => {
    expect(listStages(plan(observe([ONLINE, ONLINE, ONLINE])))).toEqual(reloads('m2', 'm3', 'm1'));
  });

  test('starts a stopped daemon before it reloads the others', () => {
    expect(listStages(plan(observe([ONLINE, STOPPED, ONLINE])))).toEqual([
      'start m2 if ok-to-start',
      'await-ready m2',
      ...reloads('m3', 'm1'),
    ]);
  });

  test('starts all stopped daemons together', () => {
    expect(listStages(plan(observe([STOPPED, STOPPED, STOPPED])))).toEqual([
      'start m1 m2 m3 if ok-to-start',
      'await-ready m1 m2 m3',
    ]);
  });

  test('counts stopped voters that cannot read their own databases', () => {
    const unread: State = { daemon: 'stopped', facts: { clusterAddress: null, raft: null, nodes: null } };
    const observation = observe([SILENT, unread, unread], { rows: null });
    expect(listStages(plan(observation, ['m2', 'm3']))[0]).toBe('start m2 m3 if ok-to-start');
  });

  test('leaves a daemon alone that only waits for the stopped ones', () => {
    expect(listStages(plan(observe([NOT_READY, STOPPED, STOPPED])))[0]).toBe('start m2 m3 if ok-to-start');
  });

  test('stops and starts a daemon that never became ready', () => {
    expect(listStages(plan(observe([ONLINE, NOT_READY, ONLINE]), ['m2']))).toEqual([
      'stop-not-ready m2 if ok-to-replace',
      'start m2 if ok-to-start',
      'await-ready m2',
    ]);
  });

  test('kills a hung daemon, and says so on the card', () => {
    const result = plan(observe([ONLINE, HUNG, ONLINE]), ['m2']);
    expect(listStages(result)).toEqual(['kill m2 if ok-to-replace', 'await-ready m2']);
    expect(summarizePlan(requirePlan(result))[0][1]).toContain('kill it if it does not exit');
  });

  test('replaces all daemons together if all are ready and the database responds on none', () => {
    const observation = observe([SILENT, SILENT, SILENT]);
    expect(listStages(plan(observation))).toEqual(['kill m1 m2 m3 if ok-to-replace', 'await-ready m1 m2 m3']);
    expect(listReasons(plan(observation, ['m1']))).toEqual(['restart-all-together']);
  });

  test('restores the quorum without an unreachable member only if the request names its members', () => {
    const observation = observe([SILENT, STOPPED, UNREACHED], UNREAD);
    expect(requirePlan(plan(observation, ['m2'])).operation?.skipped).toEqual(['m3']);
    expect(listRefusalCodes(plan(observation))).toEqual(['member-unreachable']);
    expect(listRefusalCodes(plan(observation, ['m3']))).toEqual(['member-unreachable']);
  });

  test('announces the outage of a cluster with one voter', () => {
    expect(requirePlan(plan(observe([ONLINE, ONLINE]))).operation?.details).toMatchObject({ outage: 'brief' });
    expect(requirePlan(plan(observe([ONLINE, ONLINE]), ['m2'])).operation?.details).toMatchObject({ outage: 'none' });
  });

  test('turns automatic healing off during the reloads', () => {
    const facts = { settings: { offlineThresholdS: null, healingThresholdS: 30, shutdownTimeoutMin: null } };
    const stages = listStages(plan(observe([{ facts }, { facts }, { facts }]), ['m2']));
    expect(stages).toEqual(['healing-off m2', ...reloads('m2'), 'healing-back m2']);
  });

  test('restarts only snapd with --snapd, whatever the state of LXD', () => {
    const result = planOperation(aPlanInput(downgradedAll()), request(['m2'], { snapd: true }));
    expect(listStages(result)).toEqual(['restart-snapd m2']);
  });

  test('stays valid if the leader moves after the approval', () => {
    const facts = { settings: { offlineThresholdS: null, healingThresholdS: 30, shutdownTimeoutMin: null } };
    const states = [{ facts }, { facts }, { facts }];
    const moved = aPlanInput(observe(states, {}, 'm2'), { maintenance: buildMaintenance() });
    expect(revalidatePlan(requirePlan(plan(observe(states))), moved)).toEqual({ kind: 'holds' });
  });

  test('has a gate against an outage that the card did not announce', () => {
    const approved = requirePlan(plan(observe([ONLINE, HUNG, ONLINE]), ['m2']));
    const worse = aPlanInput(observe([ONLINE, HUNG, STOPPED]), { maintenance: buildMaintenance() });
    expect(checkStageGate(worse, approved.operation!, approved.stages[0].gate!, requireMemberName('m2'))).toMatchObject(
      [{ says: { blocker: { kind: 'quorum' } } }],
    );
  });
});

describe('refusals', () => {
  const task = { id: 'a', class: 'task', description: 'Creating instance', createdAt: null } as const;
  const expired = { cluster: { notBefore: 0, notAfter: NOW - 1 }, server: null };

  test.for([
    ['a reload that costs the quorum', observe([ONLINE, ONLINE, STOPPED]), ['m1'], 'not-ok-to-stop'],
    ['a start that leaves a minority', observe([STOPPED, STOPPED, STOPPED]), ['m1'], 'quorum-lost'],
    ['stopped daemons that would crash-loop', stoppedAll(), [], 'recover-first'],
    ['daemons that crash-loop after a downgrade', downgradedAll(), [], 'recover-first'],
    [
      'a leftover patch file on another member',
      observe([ONLINE, ONLINE, { facts: { leftovers: { ...NO_LEFTOVERS, patchGlobal: 'UPDATE' } } }]),
      ['m1'],
      'patch-left-over',
    ],
    [
      'an expired certificate',
      observe([ONLINE, { facts: { certificates: expired } }, ONLINE]),
      [],
      'certificate-expired',
    ],
    [
      'a daemon that has only just started',
      observe([ONLINE, { ...NOT_READY, facts: { log: [], ...withProcess({ ageMs: 5_000 }) } }, ONLINE]),
      ['m2'],
      'probe-incomplete',
    ],
  ] as const)('%s', ([, observation, members, code]) => {
    expect(listRefusalCodes(plan(observation, members))).toContain(code);
  });

  test('a running operation refuses no plan, and the card names it and the sessions', () => {
    const session = { ...task, id: 'b', class: 'websocket', description: 'Executing command', instance: 'shop/web1' };
    const busy = buildMaintenance({ m2: { operations: ok([task, session]) } });
    const { warnings } = formatPlan(requirePlan(plan(observe([ONLINE, ONLINE, ONLINE]), [], busy)));
    expect(warnings.join()).toMatch(/m2.*will wait: “Creating instance”.*m2.*“Executing command” \(shop\/web1\)/);
  });

  test.for([
    ['5.0.2', /adds up to 5 min/],
    ['5.21.3', /adds up to 5 min/],
    ['5.21.4', /are cut off/],
  ] as const)('the downtime says what LXD %s does with operations and sessions', ([build, sentence]) => {
    const observation = observe([{ build }, { build }, { build }]);
    expect(formatPlan(requirePlan(plan(observation))).outage).toMatch(sentence);
  });

  test('an operation that has run for hours is ended only by a plan that names its member and announces it', () => {
    const healthy = observe([ONLINE, ONLINE, ONLINE]);
    const stuck = { ...task, id: 'f00d', createdAt: NOW - 3 * 86_400_000 };
    const withTasks = (...tasks: readonly RunningOperation[]) => buildMaintenance({ m2: { operations: ok(tasks) } });
    expect(JSON.stringify(formatPlannerResult(plan(healthy, [], withTasks(stuck))))).toContain('f00d has run for 3 d');
    const approved = requirePlan(plan(healthy, ['m2'], withTasks(stuck, task)));
    expect(formatPlan(approved).warnings.join()).toMatch(/ends “Creating instance” \(f00d/);
    const askGate = (operation: RunningOperation) =>
      checkStageGate(
        aPlanInput(healthy, { maintenance: withTasks(operation) }),
        approved.operation!,
        approved.stages[0].gate!,
        requireMemberName('m2'),
      );
    expect(askGate(stuck)).toEqual([]);
    expect(askGate({ ...stuck, id: 'other' })).toMatchObject([{ code: 'not-ok-to-stop' }]);
  });

  test('operations that could not be read block a reload', () => {
    expect(listRefusalCodes(plan(observe([ONLINE, ONLINE, ONLINE]), ['m2'], []))).toEqual(['not-ok-to-stop']);
  });
});

describe('the gates', () => {
  function askGate({ operation, stages: [stage] }: Plan, observation: ClusterObservation): readonly string[] {
    const input = aPlanInput(observation, { maintenance: buildMaintenance() });
    return checkStageGate(input, operation!, stage.gate!, stage.steps[0].member).map(({ says }) => says.of);
  }

  test('a reload waits for a heartbeat that is newer than the previous daemon', () => {
    const approved = requirePlan(plan(observe([ONLINE, ONLINE, ONLINE]), ['m2']));
    const restarted = [ONLINE, ONLINE, { facts: withProcess({ ageMs: 4_000 }) }];
    const heard = (agoMs: number) => observe(restarted, { row: { m3: { heartbeatMs: NOW - agoMs } } });
    expect(askGate(approved, heard(9_000))).toEqual(['restart-no-heartbeat']);
    expect(askGate(approved, heard(1_000))).toEqual([]);
    expect(askGate(approved, withSlowProbe(heard(1_000), 5_000))).toEqual(['restart-no-heartbeat']);
  });

  test('a daemon that responds again is not killed', () => {
    const approved = requirePlan(plan(observe([ONLINE, HUNG, ONLINE]), ['m2']));
    expect(askGate(approved, observe([ONLINE, HUNG, ONLINE]))).toEqual([]);
    expect(askGate(approved, observe([ONLINE, ONLINE, ONLINE]))).toEqual(['restart-recovered']);
  });
});

test('an operation is compared with the live member list, and not with a dump on disk', () => {
  const observation = observe([ONLINE, ONLINE, ONLINE]);
  const approved = requirePlan(plan(observation));
  const diagnosis = diagnose(observation, RELEASES);
  const listChanges = (source: 'live' | 'disk') => {
    const rows = { ...diagnosis.rows!, source, rows: diagnosis.rows!.rows.slice(0, 1) };
    return listChangedPlanFacts(approved, getStoredFacts(approved), { observation, diagnosis: { ...diagnosis, rows } });
  };
  expect(listChanges('live').map(({ was }) => was.of)).toEqual(['rows']);
  expect(listChanges('disk')).toEqual([]);
});

describe('a member that was declared dead', () => {
  const recovered = (m2: State): ClusterObservation => withDeclared(buildRecovered(m2), ['m2', 'm3']);

  test.each([[[]], [['m1']]])('is left out of a restart of %j, whether it is fenced or silent', (members) => {
    const result = plan(recovered(STOPPED), members);
    expect(listStages(result)).toEqual(reloads('m1'));
    expect(requirePlan(result).operation?.skipped).toEqual(['m2', 'm3']);
  });

  test('keeps survivors from starting while only one of them has the rewritten log', () => {
    const source: State = { daemon: 'stopped', facts: { raft: buildRaft('voter') } };
    const observation = withDeclared(observe([source, STOPPED, UNREACHED, UNREACHED]), ['m3', 'm4']);
    expect(listReasons(plan(observation))).toEqual(['restart-recovery-unfinished']);
    expect(listReasons(plan(observation, ['m1']))).toEqual(['restart-recovery-unfinished']);
  });

  test.each([STOPPED, NOT_READY])('is not started, even by name (%#)', (state) => {
    expect(listStages(plan(recovered(state), ['m2']))).toEqual(['inventory-mismatch']);
  });
});

describe('the operation that recover plans', () => {
  const find = (observation: ClusterObservation) => findFirstStepOperation(diagnose(observation, RELEASES).remediation);

  test('is a start of the stopped members', () => {
    expect(find(observe([ONLINE, STOPPED, ONLINE]))).toEqual(request(['m2']));
  });

  test('does not exist for version skew or a healthy cluster', () => {
    expect(find(stoppedAll())).toBeNull();
    expect(find(observe([ONLINE, ONLINE, ONLINE]))).toBeNull();
  });
});

describe('a cluster that is down', () => {
  const planStart = (facts: Partial<MemberFacts>) =>
    requirePlan(
      planOperation(aPlanInput(observe([1, 2, 3].map(() => ({ ...STOPPED, build: '5.21.3', facts })))), request()),
    );

  test('is verified by the live rows, because a dump can predate a member that has joined again', () => {
    expect(planStart({}).baseline.targets.map(({ rowId }) => rowId)).toEqual([0, 0, 0]);
  });

  test.for([{ healingThresholdS: 60 }, { healingThresholdS: null }, null])(
    'is kept from healing, even if a dump has the settings %j',
    (settings) => {
      expect(planStart({ settings }).stages[0].steps.map(({ call }) => call.kind)).toEqual(
        Array(3).fill('defer-healing'),
      );
    },
  );
});
