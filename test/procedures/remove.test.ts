/** Tests what `remove` plans, refuses and verifies. */
import { describe, expect, test } from 'vitest';
import { sha256 } from '../../src/domain/common/canonical-json.ts';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import { err } from '../../src/domain/common/result.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { MAX_MEMBER_RECORDS } from '../../src/domain/observation/removal-facts.ts';
import { listUnmetConditions, getMessages } from '../../src/procedures/index.ts';
import { checkStageGate, planOperation } from '../../src/planner/plan-operation.ts';
import type { PlannerResult } from '../../src/planner/planner-result.ts';
import { revalidatePlan } from '../../src/planner/revalidate.ts';
import { approveLabel, confirmDeadPrompt } from '../../src/messages/answers/buttons.ts';
import { formatConfirmDeadRequired } from '../../src/messages/answers/decisions.ts';
import { PLAN_CARD } from '../../src/messages/cards/plan.ts';
import { formatCommandNote } from '../../src/messages/plans/stages.ts';
import { formatRefusalReason } from '../../src/messages/refusals/index.ts';
import {
  buildRaft,
  buildRecovered,
  buildSecondCluster,
  LONG_SILENT,
  SILENT,
  withDeclared,
} from '../support/observation/dead-members.ts';
import { aSnap, NO_LXD } from '../support/observation/member-facts.ts';
import type { MemberSpec, ObservationSpec } from '../support/observation/observation-spec.ts';
import { buildObservation, FOREIGN_LOCK, threeMemberSpecs } from '../support/observation/observation.ts';
import { aPlanInput, requirePlan } from '../support/decisions/planning.ts';
import {
  buildRemovalAnswers,
  buildRemovalFacts,
  instanceEntries,
  memberEntry,
  parseRemovalText,
  recordEntry,
  type RemovalSpec,
} from '../support/observation/removal.ts';
import {
  buildClusterList,
  buildHealthyHistory,
  buildStartOf,
  recordProbes,
} from '../support/decisions/verification.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

type Host = Omit<MemberSpec, 'name'>;

const NO_INSTANCES = { running: [] };
const STOPPED_UNIT = { activeState: 'inactive', subState: 'dead', result: null, restarts: 0 };

function stopped(unitFileState: string, facts: Host['facts'] = {}): Host {
  const unit = { ...STOPPED_UNIT, restartsLater: 0, unitFileState };
  return { daemon: 'stopped', facts: { unit, instances: NO_INSTANCES, ...facts } };
}

function observe(m3: Host = SILENT, survivors: Host = {}, spec: Partial<ObservationSpec> = {}): ClusterObservation {
  const facts = { raft: buildRaft('voter', 'voter', 'voter'), ...survivors.facts };
  const members = [
    { name: 'm1', ...survivors, facts },
    { name: 'm2', ...survivors, facts },
    { name: 'm3', ...m3 },
  ];
  return buildObservation({ members, row: { m3: LONG_SILENT }, ...spec });
}

function withoutM3(observation: ClusterObservation): ClusterObservation {
  return { ...observation, configured: observation.configured.slice(0, 2), members: observation.members.slice(0, 2) };
}

interface State extends RemovalSpec {
  readonly observation?: ClusterObservation;
  readonly input?: object;
}

function buildInput({ observation = observe(), input, ...spec }: State) {
  return aPlanInput(observation, { maintenance: buildRemovalAnswers(spec), ...input });
}

function plan(state: State = {}, member = 'm3', options = {}): PlannerResult {
  return planOperation(buildInput(state), { name: 'remove', members: [requireMemberName(member)], options });
}

function listStages(result: PlannerResult): readonly string[] {
  return requirePlan(result).stages.map(({ steps, gate }) =>
    [steps[0].call.kind, ...steps.map(({ member }) => member), ...(gate === undefined ? [] : ['gated'])].join(' '),
  );
}

function findCalls(result: PlannerResult, kind: string) {
  const steps = requirePlan(result).stages.flatMap((stage) => stage.steps);
  return steps.filter(({ call }) => call.kind === kind).map(({ member, call }) => ({ member, ...call }));
}

function listReasons(result: { kind: string; reasons?: readonly { says }[] }): readonly string[] {
  return (result.reasons ?? []).map(({ says }) => {
    expect(formatRefusalReason(says, SNAP_LXD)).not.toContain('undefined');
    return 'sign' in says ? says.sign.kind : says.of;
  });
}

function getDetails(result: PlannerResult) {
  return requirePlan(result).operation.details;
}

const MIXED = [
  ...instanceEntries(1, 'db', { driver: '' }),
  recordEntry('instance-snapshot', 'db/snap0', { owner: 1 }),
  ...instanceEntries(2, 'web', { project: 'shop' }),
  recordEntry('instance-snapshot', 'web/snap0', { owner: 2, project: 'shop' }),
  recordEntry('instance-backup', 'web/backup0', { owner: 2, project: 'shop' }),
  ...instanceEntries(3, 'idle', { power: 0 }),
  ...instanceEntries(4, 'files', { volume: 1 }),
  recordEntry('volume', 'data', { place: 'local' }),
  recordEntry('image', 'ab'.repeat(32), { place: 'golden' }),
];

describe('a pending row', () => {
  const STANDALONE: Host = { facts: { clustered: false, nodes: null, raft: [] } };
  const OUTSIDE_RAFT: Host = { facts: { raft: buildRaft('voter', 'voter') } };
  const failed = { row: { m3: { ...LONG_SILENT, state: 'pending' } } } as const;
  const observation = observe(STANDALONE, OUTSIDE_RAFT, failed);

  test.for([
    ['runs a standalone daemon', observation],
    ['is standalone again, but left a raft entry', observe(STANDALONE, {}, failed)],
    ['is not configured', withoutM3(observation)],
    ['got into the raft configuration and is off', observe(SILENT, {}, failed)],
  ])('is deleted if its host %s', ([, observed]) => {
    const result = plan({ observation: observed });
    expect(listStages(result)).toEqual(['dump-database m1', 'delete-pending-row m1 gated', 'remove-raft-entry m1 m2']);
    expect(findCalls(result, 'delete-pending-row')).toMatchObject([{ rowId: 3 }]);
  });

  test.for<readonly [string, State, string]>([
    [
      'its join is recent',
      { observation: observe(SILENT, {}, { row: { m3: { state: 'pending' } } }) },
      'removal-pending',
    ],
    ['it owns records', { observation, entries: MIXED }, 'pending-has-records'],
    [
      'its host is a raft node that answers',
      { observation: withoutM3(observe(SILENT, {}, failed)), port: 'answers' },
      'port',
    ],
    [
      'its running host is clustered',
      { observation: observe({ daemon: 'waiting' }, OUTSIDE_RAFT, failed) },
      'lxd-running',
    ],
    ['only a plain probe was made', { observation, input: { maintenance: undefined } }, 'removal-not-read'],
  ])('stays if %s', ([, state, reason]) => {
    expect(listReasons(plan(state))).toEqual([reason]);
  });

  test('is approved without calling its member dead', () => {
    const planned = requirePlan(plan({ observation }));
    const texts = [
      approveLabel(planned),
      confirmDeadPrompt({ id: 'r1', plan: planned }).label,
      formatConfirmDeadRequired(planned, null),
      PLAN_CARD.typeNames(planned),
    ];
    expect(texts.join()).not.toContain('dead');
  });

  test('closes the gate once its join has finished', () => {
    const { operation, stages } = requirePlan(plan({ observation }));
    const checkGate = (state: State) =>
      listReasons({
        kind: 'refusal',
        reasons: checkStageGate(buildInput(state), operation, stages[1].gate, requireMemberName('m1')),
      });
    expect(checkGate({ observation })).toEqual([]);
    expect(checkGate({})).toEqual(['member-rejoined']);
  });
});

describe('the plan', () => {
  test('dumps the database, rescues, removes and cleans up, and locks only the survivors', () => {
    const result = plan({ entries: MIXED });
    expect(listStages(result)).toEqual([
      'dump-database m1',
      'rescue-instances m1 m2 gated',
      'remove-member m1 gated',
      'remove-raft-entry m1 m2',
    ]);
    expect(requirePlan(result).operation.skipped).toEqual(['m3']);
    expect(findCalls(result, 'rescue-instances')).toMatchObject([
      { member: 'm1', rowId: 3, instances: [2, 4], start: [2], withBackups: [2] },
      { member: 'm2', rowId: 3, instances: [3], start: [], withBackups: [] },
    ]);
  });

  test('explains the IDs and the time limit in the command of a rescue', () => {
    const planned = requirePlan(plan({ entries: MIXED }));
    const [ofM1, ofM2] = planned.stages[1].steps;
    expect(formatCommandNote(planned, ofM1, 3_600_000)).toMatch(
      /m3 is node 3, \S+ is instance 2 and files is instance 4\. The timeout limits only this call.* 3600 s\.$/,
    );
    expect(formatCommandNote(planned, ofM2, ofM2.timeoutMs)).toMatch(/m3 is node 3 and \S+ is instance 3\.$/);
  });

  test('lists what is lost, which includes the backups of a rescued instance but not its snapshots', () => {
    const result = plan({ entries: MIXED });
    expect(getDetails(result).lost).toEqual([
      { kind: 'instance', names: ['db'] },
      { kind: 'volume', names: ['data (local)'] },
      { kind: 'image', names: ['abababababab (golden)'] },
      { kind: 'instance-snapshot', names: ['db/snap0'] },
      { kind: 'instance-backup', names: ['shop/web/backup0'] },
    ]);
    const left = MIXED.filter((entry) => /^record:[a-z-]+:[01]:/.test(entry)).toSorted();
    expect(findCalls(result, 'remove-member')).toMatchObject([{ recordsSha256: sha256(left.join('\n')) }]);
  });

  test.for<readonly [string, State, string]>([
    ['another architecture', { entries: instanceEntries(1, 'web', { architecture: 4 }) }, 'no-target'],
    ['a project in another group', { entries: instanceEntries(1, 'web', { groups: 'gpu' }) }, 'no-target'],
    ['a driver that LXD 5.0 cannot move', { entries: instanceEntries(1, 'web', { driver: 'powerflex' }) }, 'old-lxd'],
  ])('says why an instance with %s is lost', ([, state, why]) => {
    expect(getDetails(plan(state))).toMatchObject({
      rescued: [],
      abandoned: [{ name: 'web', why }],
      lost: [{ kind: 'instance', names: ['web'] }],
    });
  });

  test.for([
    ['a container', 0, ['m1'], 'm1'],
    ['a virtual machine', 1, ['m1'], 'm2'],
    ['a virtual machine', 1, ['m1', 'm2'], 'm1'],
  ] as const)('moves %s (type %i), if %j cannot run virtual machines, to %s', ([, type, unfit, to]) => {
    const observation = structuredClone(observe(SILENT));
    for (const { member, facts } of observation.members)
      if (unfit.includes(member)) facts.warnings = [{ type: 'vms-unsupported', message: 'KVM support is missing' }];
    const entries = instanceEntries(1, 'web', { type });
    expect(getDetails(plan({ observation, entries })).rescued).toMatchObject([{ name: 'web', to }]);
  });

  test('moves an instance on any shared storage with LXD 5.21.3, but not to an evacuated member', () => {
    const row = { m1: { state: 'evacuated' }, m3: LONG_SILENT } as const;
    const observation = observe(SILENT, { build: '5.21.3' }, { row });
    const entries = instanceEntries(1, 'web', { driver: 'powerflex' });
    expect(getDetails(plan({ observation, entries })).rescued).toMatchObject([{ name: 'web', to: 'm2' }]);
  });

  test.for(['lvmcluster', 'linstor', 'truenas'])('moves an instance on %s with Incus', (driver) => {
    const observation = observe(SILENT, { facts: { packaging: 'deb-incus' } });
    const details = getDetails(plan({ observation, entries: instanceEntries(1, 'web', { driver }) }));
    expect(details).toMatchObject({ rescued: [{ name: 'web' }], abandoned: [], lost: [] });
  });

  test('with --no-rescue, lists the shared instances as lost', () => {
    const result = plan({ entries: MIXED }, 'm3', { 'no-rescue': true });
    expect(findCalls(result, 'rescue-instances')).toEqual([]);
    expect(getDetails(result).lost[0].names).toEqual(['db', 'files', 'idle', 'shop/web']);
  });

  test('has a short card and a file with every name if there are thousands', () => {
    const names = Array.from({ length: 5000 }, (_, index) => `vm${index}`);
    const planned = requirePlan(
      plan({ entries: names.flatMap((name, i) => instanceEntries(i + 1, name, { driver: '' })) }),
    );
    const messages = getMessages(planned.operation);
    const { details = [], ...card } = messages.describe(planned, planned.operation);
    expect(card.consequences.lost).toContain('5000 instances');
    expect(JSON.stringify(card).length).toBeLessThan(1000);
    expect(details.join().length).toBeLessThan(1000);
    const listed = messages.attachment(planned, planned.operation).text.match(/vm\d+/g);
    expect(listed.toSorted()).toEqual(names.toSorted());
  });

  test.for<readonly [string, State, string]>([
    ['does not answer', {}, 'silent'],
    ['rejects connections', { port: 'refused' }, 'rejecting'],
    ['is not configured', { observation: withoutM3(observe()) }, 'unconfigured'],
    ['has LXD disabled', { observation: observe(stopped('disabled')), port: 'refused' }, 'fenced'],
    [
      'has the snap disabled',
      { observation: observe(stopped('static', { snap: aSnap({ disabled: true }) })) },
      'fenced',
    ],
    ['has no LXD', { observation: observe({ daemon: 'stopped', facts: { ...NO_LXD, install: 'absent' } }) }, 'fenced'],
  ])('is made for a host that %s', ([, state, host]) => {
    expect(getDetails(plan(state)).host).toBe(host);
  });

  test('is made for each dead member in turn after a quorum recovery', () => {
    const first = plan({ observation: withDeclared(buildRecovered(), ['m2', 'm3']) });
    expect(listStages(first)).toEqual(['dump-database m1', 'remove-member m1 gated', 'remove-raft-entry m1']);
    expect(requirePlan(first).operation.skipped).toEqual(['m2', 'm3']);
    const observation = withDeclared(buildRecovered(SILENT, SILENT, { m2: null, m3: LONG_SILENT }), ['m2', 'm3']);
    expect(requirePlan(plan({ observation }))).toMatchObject({ staleEntries: ['m2'], operation: { skipped: ['m3'] } });
  });
});

describe('a raft entry without a row', () => {
  function observeOrphan(name: string, address = '10.0.0.3:8443'): ClusterObservation {
    const raft = [...buildRaft('voter', 'voter'), { id: 3, name, address, role: 'voter' } as const];
    return observe(SILENT, { facts: { raft } }, { row: { m3: null } });
  }

  test.for([
    ['m3', 'm3'],
    ['', '10.0.0.3'],
  ])('named "%s" is removed as %s', ([name = '', typed]) => {
    const result = plan({ observation: observeOrphan(name), ageS: null }, typed);
    expect(listStages(result)).toEqual(['dump-database m1', 'remove-raft-entry m1 m2 gated']);
    expect(findCalls(result, 'remove-raft-entry')[0]).toMatchObject({ address: '10.0.0.3:8443' });
  });

  test('is removed if only the leader knows it', () => {
    const { members, ...rest } = observeOrphan('m3');
    const follower = { ...members[0], facts: { ...members[0].facts, raft: buildRaft('voter', 'voter') } };
    const maintenance = [
      { member: 'm1', removal: parseRemovalText('microcloud:0') },
      { member: 'm2', removal: buildRemovalFacts({ ageS: null }) },
    ];
    const result = plan({ observation: { ...rest, members: members.with(0, follower) }, input: { maintenance } });
    expect(listStages(result)).toEqual(['dump-database m1', 'remove-raft-entry m1 m2 gated']);
  });

  test("is removed under the spelling in LXD's database", () => {
    const removal = parseRemovalText('port:silent:[FD00:0::3]:8443\nmicrocloud:0');
    const maintenance = ['m1', 'm2'].map((member) => ({ member, removal }));
    const result = plan({ observation: observeOrphan('m3', '[fd00::3]:8443'), input: { maintenance } });
    expect(findCalls(result, 'remove-raft-entry')[0]).toMatchObject({ address: '[FD00:0::3]:8443' });
  });

  test('is refused while its port answers', () => {
    expect(listReasons(plan({ observation: observeOrphan('m3'), ageS: null, port: 'answers' }))).toEqual(['port']);
  });

  test('is named in the refusal if it cannot be matched to the member', () => {
    expect(plan({ observation: observeOrphan('', '[fd00::3]:8443'), ageS: null })).toMatchObject({
      reasons: [{ code: 'nothing-to-do', says: { orphans: ['raft-3'] } }],
    });
  });
});

const RUNNING = { running: [{ pid: 9, name: 'web' }] };
const SIGNS_OF_LIFE: readonly (readonly [string, State, string])[] = [
  ['it is online', { observation: buildObservation({ members: threeMemberSpecs({}) }) }, 'online'],
  ['its LXD waits', { observation: observe({ daemon: 'waiting' }) }, 'lxd-running'],
  ['its LXD is stopped but enabled', { observation: observe(stopped('enabled')) }, 'lxd-enabled'],
  ['it runs an instance', { observation: observe(stopped('disabled', { instances: RUNNING })) }, 'instances'],
  ['its instances are unknown', { observation: observe(stopped('disabled', { instances: null })) }, 'unread'],
  ['its login fails', { observation: observe({ reach: { kind: 'auth-failed', text: '' } }) }, 'ssh-answers'],
  ['it is overloaded', { observation: observe({ reach: { kind: 'slow', text: '' } }) }, 'ssh-answers'],
  ['its probe hangs', { observation: observe({ reach: { kind: 'timed-out', text: '' } }) }, 'ssh-answers'],
  ['its heartbeat is as old as the threshold', { ageS: 20 }, 'heartbeat'],
  [
    'its port answers one survivor',
    { input: { maintenance: buildRemovalAnswers({}, buildRemovalFacts({ port: 'answers' })) } },
    'port',
  ],
  ['its port cannot be tested', { port: 'unknown' }, 'port-untested'],
  ['a survivor does not report', { input: { maintenance: buildRemovalAnswers({}, err('EOF')) } }, 'removal-unread'],
  ['no member has a heartbeat', { members: [memberEntry('m1', { ageS: 99 })] }, 'heartbeats-stalled'],
];

describe('refusals', () => {
  test.for(SIGNS_OF_LIFE)('neither the plan nor the gate passes while %s', ([, state, reason]) => {
    expect(listReasons(plan(state))).toEqual([reason]);
    const { operation, stages } = requirePlan(plan());
    const reasons = checkStageGate(buildInput(state), operation, stages[1].gate, requireMemberName('m1'));
    expect(listReasons({ kind: 'refusal', reasons })).toEqual([reason]);
  });

  const tooMany = Array.from({ length: MAX_MEMBER_RECORDS + 1 }, (_, index) => recordEntry('volume', `v${index}`));
  test.for<readonly [string, State, string]>([
    ['no leader', { observation: observe(SILENT, { daemon: 'waiting' }) }, 'removal-needs-leader'],
    ['a second cluster', { observation: withDeclared(buildSecondCluster(), ['m2', 'm3']) }, 'finding'],
    ['a foreign lock', { observation: observe(SILENT, { facts: { marker: FOREIGN_LOCK } }) }, 'held'],
    [
      'a full disk',
      { observation: observe(SILENT, { facts: { disk: { databaseBytes: 9, freeBytes: 9 } } }) },
      'disk-low',
    ],
    [
      'an sshd that is booting',
      { observation: observe({ reach: { ...SILENT.reach, sign: 'host-key' } }) },
      'ssh-answers',
    ],
    ['too many records', { entries: tooMany }, 'too-many-records'],
    ['only a plain probe', { input: { maintenance: undefined } }, 'removal-not-read'],
  ])('with %s', ([, state, reason]) => {
    expect(listReasons(plan(state))).toEqual([reason]);
  });

  test('of a name that the cluster does not have', () => {
    expect(listReasons(plan({}, 'm9'))).toEqual(['nothing-to-remove']);
  });

  test('of a mistyped name gives the closest one, and leads to the list of members', () => {
    expect(plan({}, 'm33')).toMatchObject({
      reasons: [{ code: 'nothing-to-do', says: { closest: 'm3' } }],
      next: { lockstep: { command: { name: 'status' } }, text: expect.stringContaining('No member was removed') },
    });
  });

  test('of a name that is equally close to several members proposes none', () => {
    expect(plan({}, 'm9').reasons[0].says).not.toHaveProperty('closest');
  });

  test('of a member that is configured under another name and runs instances', () => {
    const observation = observe(stopped('disabled', { instances: RUNNING }));
    const members = observation.members.map((one, i) => (i === 2 ? { ...one, member: requireMemberName('old') } : one));
    expect(listReasons(plan({ observation: { ...observation, members } }))).toEqual(['instances']);
  });
});

describe('an approved plan', () => {
  const approved = requirePlan(plan({ entries: MIXED }));
  const revalidate = (state: State) => revalidatePlan(approved, buildInput(state));

  test('keeps its targets when the numbers of instances change', () => {
    const members = [memberEntry('m1', { instances: 50 }), memberEntry('m2')];
    expect(revalidate({ entries: MIXED, members })).toEqual({ kind: 'holds' });
  });

  test.for([
    ['a volume', recordEntry('volume', 'new')],
    ['a backup of a rescued instance', recordEntry('instance-backup', 'new', { owner: 2 })],
  ])('does not start if %s would be lost too', ([, entry = '']) => {
    expect(revalidate({ entries: [...MIXED, entry] })).toMatchObject({
      what: { says: { of: 'losses-changed', added: ['new'], gone: [] } },
    });
  });

  test('does not start if another instance would have to be moved', () => {
    expect(revalidate({ entries: [...MIXED, ...instanceEntries(9, 'new')] }).kind).toBe('changed');
  });

  test('does not remove a new member with the same name', () => {
    const input = buildInput({ observation: observe(SILENT, {}, { row: { m3: { id: 9, ...LONG_SILENT } } }) });
    const reasons = checkStageGate(input, approved.operation, approved.stages[1].gate, requireMemberName('m1'));
    expect(listReasons({ kind: 'refusal', reasons })).toEqual(['member-rejoined']);
  });

  function verify(facts: Host['facts'] = {}, row: ObservationSpec['row'] = { m3: null }): readonly string[] {
    const before = observe().members[0].facts.instances.running;
    const instances = { running: [...before, { pid: 77, name: 'shop_web' }] };
    const own = { raft: buildRaft('voter', 'spare'), clusterList: buildClusterList(), instances, ...facts };
    const [m1] = observe(SILENT, { facts: own }, { row }).members;
    const others = observe(SILENT, { facts: { ...own, instances: NO_INSTANCES, ...facts } }, { row });
    const { observation, diagnosis } = aPlanInput({ ...others, members: others.members.with(0, m1) });
    const baseline = { ...approved.baseline, instances: [{ member: 'm1', pids: [77] }] };
    const input = { plan: { ...approved, baseline }, observation, diagnosis };
    const unmet = listUnmetConditions({
      ...input,
      history: buildHealthyHistory({ start: buildStartOf({ baseline }) }),
      instanceRecord: recordProbes(buildStartOf({ baseline }), observation),
    });
    return unmet.map((one) => (one.code === 'operation' ? `${one.says.of} ${one.member}` : one.code));
  }

  test('is verified once no survivor lists the member and the instances run', () => {
    expect(verify()).toEqual([]);
    expect(verify({}, {})).toEqual(['still-listed m1', 'still-listed m2']);
    expect(verify({ raft: buildRaft('voter', 'voter', 'spare') })).toEqual(['still-listed m1', 'still-listed m2']);
    expect(verify({ instances: NO_INSTANCES })).toEqual(['instances-ended']);
  });

  test('is not verified while an instance runs on two survivors', () => {
    expect(verify({ instances: { running: [{ pid: 77, name: 'shop_web' }] } })).toEqual(['finding null']);
  });
});

describe('a rescue', () => {
  const entries = instanceEntries(7, 'web');
  const refusing: readonly State[] = [
    { port: 'refused' },
    { observation: observe({ reach: { ...SILENT.reach, sign: 'refused' } }) },
    { observation: observe({ reach: { ...SILENT.reach, sign: 'accepted' } }) },
  ];

  test.for(refusing)('starts nothing while the host reacts to connections (%#)', (state) => {
    expect(findCalls(plan({ ...state, entries }), 'rescue-instances')).toMatchObject([
      { instances: [7], start: [], host: 'rejecting' },
    ]);
    const { operation, stages } = requirePlan(plan({ entries }));
    expect(checkStageGate(buildInput({ ...state, entries }), operation, stages[1].gate, 'm1')).toMatchObject([
      { says: { of: 'removal-host-answers' } },
    ]);
  });

  test('starts the instances of a fenced host', () => {
    const state = { observation: observe(stopped('disabled')), port: 'refused', entries };
    expect(findCalls(plan(state), 'rescue-instances')).toMatchObject([{ start: [7], host: 'fenced' }]);
  });

  test('on a MicroCloud comes before the command that deletes the records', () => {
    const { stages, operation } = requirePlan(
      plan({ microcloud: 1, entries: [...entries, ...instanceEntries(8, 'db', { driver: '' })] }),
    );
    expect(stages.map(({ steps }) => steps[0].call.kind)).toEqual(['dump-database', 'rescue-instances']);
    expect(getMessages(operation).result(operation, [], SNAP_LXD)).toMatch(
      /web.*sudo \/snap\/bin\/microcloud remove m3 --force.*records of 1 instance/,
    );
  });
});

test.each([
  ['an OVN network', { isOvn: true }, {}, true],
  ['only a bridge', {}, {}, false],
  ['MicroCloud', { isOvn: true }, { microcloud: 1 }, false],
] as const)('the result names the OVN chassis only if it is left to the operator: %s', (_, type, spec, isNamed) => {
  const networks = [{ name: 'net', project: 'default', state: 'created', error: null, ...type }] as const;
  const { operation } = requirePlan(plan({ ...spec, observation: observe(SILENT, { facts: { networks } }) }));
  expect(/chassis-del \$c' - m3/.test(getMessages(operation).result(operation, [], SNAP_LXD))).toBe(isNamed);
});

test.for<readonly [string, State]>([
  ['the leader is gone', { observation: observe(stopped('disabled'), { facts: { nodes: null } }) }],
  ['heartbeats have stalled', { members: ['m1', 'm2', 'm3'].map((name) => memberEntry(name, { ageS: 40 })) }],
])('admission waits if %s for a moment, also beside a fenced member', ([, hiccup]) => {
  const fenced = { observation: observe(stopped('disabled')), port: 'refused' };
  expect(revalidatePlan(requirePlan(plan(fenced)), buildInput({ ...fenced, ...hiccup }))).toMatchObject({
    kind: 'changed',
    mayBeTransient: true,
  });
});
