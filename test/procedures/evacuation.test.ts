/** Tests what `evacuate`, `restore` and `reboot` plan and refuse. */
import { describe, expect, test } from 'vitest';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import { err, ok } from '../../src/domain/common/result.ts';
import type { MemberInstance } from '../../src/domain/observation/maintenance-facts.ts';
import type { MemberFacts } from '../../src/domain/observation/observation.ts';
import { getPackaging } from '../../src/domain/observation/packaging.ts';
import { checkStageGate } from '../../src/planner/plan-operation.ts';
import { listRefusalCodes, type PlannerResult } from '../../src/planner/planner-result.ts';
import { revalidatePlan } from '../../src/planner/revalidate.ts';
import { buildStepArguments } from '../../src/lxd/steps.ts';
import { buildDevice, buildInstance, buildWorkload } from '../support/observation/maintenance.ts';
import { aSnap, NO_LEFTOVERS } from '../support/observation/member-facts.ts';
import { NOW, UNREACHABLE } from '../support/observation/observation.ts';
import { requirePlan } from '../support/decisions/planning.ts';
import { getMessages, getRules } from '../../src/procedures/index.ts';
import { buildPlannerContext } from '../../src/procedures/shared/planner-context.ts';
import {
  buildInput,
  CURRENT_KERNEL,
  describeImpact,
  listReasons,
  listReboots,
  listStages,
  plan,
  withInstances,
} from './host-plans.ts';

const DISPLACED = {
  workload: ok(buildWorkload({ displaced: [{ project: 'default', name: 'web1', location: 'm3', wasRunning: true }] })),
};
const POOL_DOWN = { facts: { pools: [{ name: 'local', project: null, state: 'unavailable', error: null }] } };
const WITHOUT_VMS = {
  facts: { warnings: [{ type: 'vms-unsupported', isAcknowledged: true, message: 'KVM support is missing' }] },
};
const M3_DOWN = { m3: { reach: UNREACHABLE } };
const withOperation = (ageMs: number) => ({
  operations: ok([{ id: 'a', class: 'task', description: 'Backing up instance', createdAt: NOW - ageMs }]),
});

describe.each(['evacuate m2 --move-instances', 'reboot m2 --move-instances'])('%s', (line) => {
  test.each([
    ['an ephemeral instance', withInstances({ isEphemeral: true }), 'ephemeral'],
    ['a disk that crashes LXD', withInstances({ devices: [buildDevice({})] }), 'evacuation-crash'],
    [
      'an instance that would keep running',
      withInstances({ evacuateMode: 'live-migrate', architecture: 4 }),
      'no-live-target',
    ],
    ['a container that is to move live', withInstances({ evacuateMode: 'live-migrate' }), 'not-live'],
    [
      'a stateless virtual machine that is to move live',
      withInstances({ type: 'virtual-machine', evacuateMode: 'live-migrate' }),
      'not-live',
    ],
    ['an instance with a stored backup', withInstances({ backups: ['web1/daily'] }), 'has-backups'],
    [
      'a stopped instance with a stored backup',
      withInstances({ isRunning: false, backups: ['web1/daily'] }),
      'has-backups',
    ],
    ['a protected instance on LXD 5.0.2', withInstances({ isDeleteProtected: true }), 'delete-protected'],
    [
      'an ephemeral instance whose fate is unknown',
      withInstances({ type: 'virtual-machine', isStateful: true, isEphemeral: true, evacuateMode: 'novel' }),
      'ephemeral',
    ],
    ['a running instance that may not be started', withInstances({ isStartProtected: true }), 'start-protected'],
    ['an operation that may be stuck', withOperation(3 * 3_600_000), 'operations'],
    ['instances that could not be read', { workload: err('no answer') }, 'unknown'],
  ])('refuses %s', (_, m2, reason) => {
    expect(listReasons(plan(line, { hosts: { m2 } }))).toEqual([reason]);
  });

  test('is planned during a short operation, and its gate waits for that', () => {
    const state = { hosts: { m2: withOperation(2000) } };
    const result = plan(line, state);
    expect(describeImpact(result).warnings.join()).toMatch(/the run will wait: “Backing up instance”/);
    const { operation, stages } = requirePlan(result);
    const { gate } = stages.find((stage) => stage.gate !== undefined);
    expect(checkStageGate(buildInput(state), operation, gate, gate.member)).toMatchObject([
      { says: { blocker: { kind: 'operations' } } },
    ]);
  });

  test('accepts backups and protection on an instance that stays, and protection in a later LXD', () => {
    const staying = withInstances({ evacuateMode: 'stop', backups: ['web1/daily'], isDeleteProtected: true });
    expect(plan(line, { hosts: { m2: staying } }).kind).toBe('plan');
    const members = Object.fromEntries(['m1', 'm2', 'm3'].map((name) => [name, { build: '5.21.3' }]));
    expect(plan(line, { members, hosts: { m2: withInstances({ isDeleteProtected: true }) } }).kind).toBe('plan');
  });

  test("refuses if a possible target lacks an instance's pool", () => {
    expect(listReasons(plan(line, { members: { m3: POOL_DOWN }, hosts: { m2: withInstances({}) } }))).toEqual([
      'target-unavailable',
    ]);
  });

  test('refuses a virtual machine, and no container, if a possible target cannot run one', () => {
    const members = { m3: WITHOUT_VMS };
    const hosts = { m2: withInstances({ type: 'virtual-machine' }) };
    expect(plan(line, { members, hosts }).reasons).toMatchObject([
      { says: { blocker: { kind: 'target-without-vms', members: ['m3'], error: 'KVM support is missing' } } },
    ]);
    expect(plan(line, { members, hosts: { m2: withInstances({}) } }).kind).toBe('plan');
    expect(plan(line.replace('--move', '--stop'), { members, hosts }).kind).toBe('plan');
  });

  test('moves a virtual machine if the daemon would not choose the member that cannot run it', () => {
    const workload = withInstances({ type: 'virtual-machine' }).workload.value;
    const members = workload.members.map((one) => (one.name === 'm3' ? { ...one, scheduler: 'manual' } : one));
    const hosts = { m2: { workload: ok({ ...workload, members }) } };
    expect(plan(line, { members: { m3: WITHOUT_VMS }, hosts }).kind).toBe('plan');
  });

  test.each(['--move-instances', '--stop-instances'])(
    'refuses an empty member that LXD 5.21.4 would not evacuate, with %s',
    (option) => {
      const members = { m1: { build: '5.21.4' }, m2: { build: '5.21.4', ...POOL_DOWN }, m3: { build: '5.21.4' } };
      expect(listReasons(plan(line.replace('--move-instances', option), { members }))).toContain(
        'resources-unavailable',
      );
    },
  );

  test('refuses while an instance runs twice', () => {
    const running = { facts: { instances: { running: [{ pid: 7, name: 'web1' }] } } };
    expect(plan(line, { members: { m1: running, m3: running } }).reasons).toMatchObject([
      { says: { finding: { kind: 'instance-duplicated' } } },
    ]);
  });

  test('refuses to stop the instance that runs Lockstep', () => {
    const input = { ownHost: { hostname: 'web1', bootId: null } };
    expect(listStages(plan(line, { hosts: { m2: withInstances({}) }, input }))).toEqual(['runs-lockstep']);
  });

  test('refuses an evacuated member that still runs an instance', () => {
    expect(listReasons(plan(line, { evacuated: 'm2', hosts: { m2: withInstances({}) } }))).toEqual([
      'partly-evacuated',
    ]);
  });

  test('still starts if more instances run than the approver saw', () => {
    const approved = requirePlan(plan(line, { hosts: { m2: withInstances({}) } }));
    const input = buildInput({ hosts: { m2: withInstances({}, { name: 'new' }) }, input: { confirmStop: 1 } });
    expect(approved.instancesStopped).toBe(1);
    expect(revalidatePlan(approved, input)).toEqual({ kind: 'holds' });
  });
});

function buildEvacuateArguments(stages) {
  const { call } = stages.flatMap(({ steps }) => steps).find((step) => step.call.kind === 'evacuate');
  return buildStepArguments(call);
}

describe('evacuate', () => {
  test('predicts the fate of each instance, and counts those that are interrupted', () => {
    const vm = { name: 'vm', type: 'virtual-machine', isStateful: true } as const;
    const result = plan('evacuate m2 --move-instances', {
      hosts: { m2: withInstances({}, vm, { name: 'db', evacuateMode: 'stop' }) },
    });
    expect(listStages(result)).toEqual(['evacuate m2 if ok-to-evacuate']);
    expect(requirePlan(result).instancesStopped).toBe(2);
    expect(describeImpact(result).instances).toMatch(
      /^db: stopped until .* web1: stopped, copied .* vm: moved live\. The approval also covers/,
    );
  });

  test('works while another member is down, and warns against stopping the host', () => {
    const result = plan('evacuate m2', { members: M3_DOWN });
    expect(requirePlan(result).operation.skipped).toEqual(['m3']);
    expect(describeImpact(result).warnings).toEqual([expect.stringContaining('quorum needs 2')]);
  });

  test('needs quorum without the member on LXD 6.9, which takes its vote', () => {
    const api = { version: '6.9', extensions: [], serverName: 'm2', clustered: true, clusterAddress: null };
    expect(listReasons(plan('evacuate m2', { members: { ...M3_DOWN, m2: { facts: { api } } } }))).toEqual(['quorum']);
  });

  test.each([
    ['evacuated', { evacuated: 'm2' }, 'nothing-to-do'],
    ['stopped', { members: { m2: { daemon: 'stopped' } } }, 'recover-first'],
    ['unreachable', { members: { m2: { reach: UNREACHABLE } } }, 'member-unreachable'],
  ])('refuses a member that is %s', (_, state, code) => {
    expect(listStages(plan('evacuate m2', state))).toEqual([code]);
  });
});

describe('a disk without a pool, on a daemon that it crashes', () => {
  const withDisk = (pool: string, sourcePrefix: string | null) => {
    const devices = [buildDevice({ name: 'root', isRootDisk: true, pool }), buildDevice({ sourcePrefix })];
    const pools = [
      { name: 'local', driver: 'zfs' },
      { name: 'remote', driver: 'ceph' },
    ];
    return { hosts: { m2: { workload: ok(buildWorkload({ pools, instances: [buildInstance({ devices })] })) } } };
  };

  test.each([
    ['reboot m2', 'local', null],
    ['reboot m2', 'remote', null],
    ['reboot m2', 'local', 'cloud-init:'],
    ['reboot m2 --stop-instances', 'remote', 'cloud-init:'],
    ['evacuate m2', 'local', null],
  ])('%s is planned with a root disk on %s and the source prefix %s', (line, pool, prefix) => {
    expect(requirePlan(plan(line, withDisk(pool, prefix))).instancesStopped).toBe(1);
  });

  test.each([
    ['reboot m2 --move-instances', 'local', null],
    ['reboot m2', 'remote', 'cloud-init:'],
  ])('%s is refused with a root disk on %s and the source prefix %s', (line, pool, prefix) => {
    const result = plan(line, withDisk(pool, prefix));
    expect(listReasons(result)).toEqual(['evacuation-crash']);
    expect(result).toMatchObject({ next: { lockstep: { command: { options: { 'stop-instances': true } } } } });
  });
});

test('a blocker that is no finding leads to the same request again', () => {
  const result = plan('reboot m2', { hosts: { m2: withInstances({ isEphemeral: true }) } });
  expect(result).toMatchObject({
    next: { lockstep: { role: 'follows', command: { name: 'reboot', members: ['m2'] } } },
  });
});

describe('restore', () => {
  const RESTORE = ['await-peer m1 m3', 'restore m2 if ok-to-restore'];

  test('moves the instances back once the other members have reconnected', () => {
    const result = plan('restore m2', { evacuated: 'm2', hosts: { m2: DISPLACED } });
    expect(listStages(result)).toEqual(RESTORE);
    expect(requirePlan(result).instancesStopped).toBe(1);
  });

  test('first completes an evacuation that failed halfway', () => {
    expect(listStages(plan('restore m2', { hosts: { m2: DISPLACED } }))).toEqual([
      'evacuate m2 if ok-to-evacuate',
      ...RESTORE,
    ]);
  });

  test.for([
    ['deb-incus', '6.0.5', false],
    ['deb-incus', '6.0.6', true],
    ['deb-incus', '6.21', false],
    ['deb-incus', '6.22', true],
    ['snap-lxd', '5.0.13', false],
    ['snap-lxd', '5.0.14', true],
    ['snap-lxd', '5.21.11', false],
    ['snap-lxd', '5.21.12', true],
    ['snap-lxd', '6.10.4', false],
    ['snap-lxd', '7.0', true],
  ] as const)('%s %s restores a member in service at once: %s', ([packaging, version, isDirect]) => {
    const context = buildPlannerContext(buildInput({ hosts: { m2: DISPLACED }, input: { run: 'r000001' } }));
    const reached = context.reached.map((one) => ({
      ...one,
      facts: { ...one.facts, api: { ...one.facts.api, version } },
    }));
    const onVersion = { ...context, reached, pkg: getPackaging({ packaging }) };
    const request = { name: 'restore', members: [requireMemberName('m2')], options: {} } as const;
    const calls = getRules(request)
      .stages(onVersion, request)
      .map(({ members, paramsFor }) => paramsFor(members[0]));
    expect(calls.map(({ kind }) => kind)).toEqual([...(isDirect ? [] : ['evacuate']), 'await-peer', 'restore']);
    expect('isInService' in calls.at(-1)).toBe(isDirect);
    expect('evacuatesFirst' in getRules(request).details(onVersion, request)).toBe(!isDirect);
  });

  test.each([
    ['a member that is not evacuated', {}, 'not-evacuated'],
    [
      'an instance on a member that is down',
      { evacuated: 'm2', hosts: { m2: DISPLACED }, members: M3_DOWN },
      'instances-stranded',
    ],
    [
      'an instance that has become ephemeral',
      { evacuated: 'm2', hosts: { m2: DISPLACED, m3: withInstances({ isEphemeral: true }) } },
      'ephemeral',
    ],
    ['instances that could not be read', { evacuated: 'm2', hosts: { m2: { workload: err('no answer') } } }, 'unknown'],
  ])('refuses %s', (_, state, reason) => {
    expect(listReasons(plan('restore m2', state))).toEqual([reason]);
  });
});

describe('with a member that answers heartbeats but cannot be probed', () => {
  const state = { members: { m3: { reach: UNREACHABLE } }, hosts: { m2: withInstances({}) } };

  function listWarnings(line: string): readonly string[] {
    const planned = requirePlan(plan(line, state));
    return getMessages(planned.operation).describe(planned, planned.operation).warnings;
  }

  test('an evacuation warns that instances may move there, and does not claim that it is offline', () => {
    expect(listWarnings('evacuate m2 --move-instances')).toEqual([
      expect.stringContaining('misplace the disk'),
      expect.stringContaining('may move instances of m2 to m3, which could not be probed'),
      expect.stringContaining('m3 is offline, cut off or could not be probed'),
    ]);
  });

  test('an evacuation that moves nothing warns only about the quorum', () => {
    const result = plan('evacuate m2', { ...state, hosts: { m2: withInstances({ evacuateMode: 'stop' }) } });
    const { details } = requirePlan(result).operation;
    expect(details.notes).toBeUndefined();
    expect(details.hostBlockers).toMatchObject([{ kind: 'quorum' }]);
  });
});

describe('reboot', () => {
  const M2_STAGES = [
    'record-instances m2 if ok-to-stop',
    'evacuate m2 if ok-to-stop',
    'reboot m2 if ok-to-stop',
    'await-online m2',
    'await-peer m1 m3',
    'restore m2',
    'await-peer m1 m3',
    'settle m2',
    'compare-instances m2',
  ];

  test('asks the gate before the evacuation and again before the reboot', () => {
    expect(listStages(plan('reboot m2'))).toEqual(M2_STAGES);
  });

  test('takes the leader last, and keeps the approved order if the leader changes', () => {
    expect(listReboots(plan('reboot', { leader: 'm2' }))).toEqual(['m1', 'm3', 'm2']);
    expect(listReboots(plan('reboot m1 m3 m2'))).toEqual(['m3', 'm2', 'm1']);
    expect(revalidatePlan(requirePlan(plan('reboot')), buildInput({ leader: 'm3' })).kind).toBe('holds');
  });

  test('does not start if a host was rebooted since the approval', () => {
    const input = buildInput({ hosts: { m2: { bootId: 'f'.repeat(36) } } });
    expect(revalidatePlan(requirePlan(plan('reboot')), input).kind).toBe('changed');
  });

  test('with --needed, plans every host conditionally, and refuses an immediate run if none is due', () => {
    const due = { facts: { isRebootRequired: true } };
    const state = { facts: { kernels: CURRENT_KERNEL }, members: { m1: due, m3: due } };
    expect(plan('reboot --needed', state).plan.operation.details.hosts).toMatchObject([
      { member: 'm2', expected: 'no-reboot' },
      { member: 'm3', expected: 'reboot' },
      { member: 'm1', expected: 'reboot' },
    ]);
    expect(listStages(plan('reboot m2 --needed', state))).toEqual(['nothing-to-do']);
  });

  test('with --needed, never says that a host with unknown kernels needs no reboot', () => {
    const members = { m1: { facts: { isRebootRequired: true } }, m2: { facts: { kernels: CURRENT_KERNEL } } };
    const { action, warnings } = describeImpact(plan('reboot --needed', { members }));
    expect([action, warnings]).toEqual([
      expect.stringMatching(/Due now: m1\.$/),
      [expect.stringMatching(/cannot tell .* m3/)],
    ]);
    expect(plan('reboot m2 m3 --needed', { members })).toMatchObject({
      reasons: [{ code: 'unknown-version', says: { members: ['m3'] } }],
      next: { lockstep: { command: { name: 'reboot', members: ['m3'], options: {} } } },
    });
  });

  test('leaves a member evacuated that was evacuated before', () => {
    expect(listStages(plan('reboot m2', { evacuated: 'm2' }))).toEqual(['reboot m2 if ok-to-stop', 'await-online m2']);
  });

  test('warns of an instance that LXD returns only to another evacuated member', () => {
    const hosts = { m2: withInstances({}, { name: 'guest', origin: 'm3' }) };
    expect(describeImpact(plan('reboot m2 --move-instances', { evacuated: 'm3', hosts })).warnings).toEqual([
      expect.stringContaining('misplace the disk'),
      expect.stringMatching(/: guest\.$/),
    ]);
  });

  test('disables healing and holds refreshes for the whole run', () => {
    const settings = { offlineThresholdS: null, healingThresholdS: 60, shutdownTimeoutMin: null };
    const members = { m3: { facts: { snap: aSnap({ held: false }) } } };
    expect(listStages(plan('reboot m2', { facts: { settings }, members }))).toEqual([
      'healing-off m1',
      'hold-refreshes m3',
      ...M2_STAGES,
      'release-hold m3',
      'healing-back m1',
    ]);
  });

  test("uses the cluster's time limits, and skips a settle time of zero", () => {
    const { cluster } = buildInput({});
    const reboot = { returnTimeoutS: 300, settleS: 0, evacuationTimeoutS: 900 };
    const { stages } = requirePlan(plan('reboot m2', { input: { cluster: { ...cluster, reboot } } }));
    expect(stages.map(({ steps }) => steps[0].call.waitS)).toEqual([90, 900, 300, 300, 180, 900, 180, 300]);
  });

  test('announces the outage in a cluster of two', () => {
    expect(describeImpact(plan('reboot', { names: ['m1', 'm2'] })).downtime).toContain('API is down');
    expect(describeImpact(plan('reboot m2', { names: ['m1', 'm2'] })).downtime).toContain('None');
  });

  test.each([
    ['another member is unreachable', { members: M3_DOWN }, 'member-unreachable'],
    ['another member is stopped', { members: { m3: { daemon: 'stopped' } } }, 'recover-first'],
    [
      'a patch file would be applied',
      { facts: { leftovers: { ...NO_LEFTOVERS, patchGlobal: 'UPDATE' } } },
      'patch-left-over',
    ],
    ['the boot ID is unknown', { hosts: { m2: { bootId: null } } }, 'probe-incomplete'],
    [
      'Lockstep runs on the host',
      { hosts: { m2: { bootId: 'a' } }, input: { ownHost: { hostname: 'x', bootId: 'a' } } },
      'runs-lockstep',
    ],
  ])('refuses if %s', (_, state, code) => {
    expect(listStages(plan('reboot m2', state))).toEqual([code]);
  });
});

test('restore waits for the pool of its member, in the plan and before the step', () => {
  const state = { evacuated: 'm2', hosts: { m2: DISPLACED } };
  const { operation, stages } = requirePlan(plan('restore m2', state));
  const broken = { ...state, members: { m2: POOL_DOWN } };
  const reasons = [{ says: { finding: { kind: 'pool-unavailable' } } }];
  expect(plan('restore m2', broken).reasons).toMatchObject(reasons);
  expect(
    getRules(operation).checkGate(buildPlannerContext(buildInput(broken)), stages.at(-1).gate, operation, 'm2'),
  ).toMatchObject(reasons);
});

describe('what stands against a reboot but not an evacuation', () => {
  const ceph = {
    osds: [0],
    monitors: [],
    osdVerdict: { isOk: true },
    monitorVerdict: null,
    hasNoout: false,
    placementGroups: 33,
    cleanPlacementGroups: 20,
  };

  test.each([
    ['ceph-unclean', { ceph: ok(ceph) }],
    ['ceph-flags', { ceph: ok({ ...ceph, cleanPlacementGroups: 33, restartFlags: ['noup'] }) }],
    ['inhibitor', { inhibitors: ['apt'] }],
  ])('%s', (kind, m2) => {
    expect(listReasons(plan('reboot m2', { hosts: { m2 } }))).toEqual([kind]);
    expect(requirePlan(plan('evacuate m2', { hosts: { m2 } })).operation.details.hostBlockers).toMatchObject([
      { kind },
    ]);
  });
});

test('from LXD 6.9 on, a cluster of two can reboot only the member without a vote', () => {
  const state = { names: ['m1', 'm2'], members: { m1: { build: '6.10.1' }, m2: { build: '6.10.1' } } };
  expect(listReasons(plan('reboot', state))).toEqual(['only-voter-stays']);
  expect(listReboots(plan('reboot m2', state))).toEqual(['m2']);
});

const MICROCLOUD = {
  members: { m3: { facts: { companions: [{ name: 'microceph', version: '19.2.0', isHeld: false }] } } },
};

test("reboot warns that MicroCloud's other snaps can still refresh", () => {
  expect(describeImpact(plan('reboot m2', MICROCLOUD)).warnings).toEqual([
    expect.stringContaining('snap refresh --hold microceph'),
  ]);
});

test("hold covers MicroCloud's other snaps, even where LXD is held already", () => {
  const result = plan('hold', MICROCLOUD);
  expect(describeImpact(result).action).toContain('LXD and microceph');
  expect(result.plan.stages[0].steps.find(({ member }) => member === 'm3').call).toMatchObject({ also: ['microceph'] });
});

test("hold replaces an expiring hold on one of MicroCloud's other snaps", () => {
  const holding = (hold: object) => ({
    members: { m3: { facts: { companions: [{ name: 'microovn', version: '24.03', isHeld: true, ...hold }] } } },
  });
  expect(listStages(plan('hold', holding({})))).toEqual(['nothing-to-do']);
  expect(plan('hold', holding({ heldUntil: Date.UTC(2027, 0, 1) })).plan.stages[0].steps).toMatchObject([
    { member: 'm3', call: { also: ['microovn'] } },
  ]);
});

test.each([
  [{ backups: ['web1/daily'] }, 'has-backups'],
  [{ isDeleteProtected: true }, 'delete-protected'],
])('restore refuses to move an instance with %j, even with cluster.evacuate=stop', (change, reason) => {
  const hosts = { m2: DISPLACED, m3: withInstances({ evacuateMode: 'stop', origin: 'm2', ...change }) };
  expect(listReasons(plan('restore m2', { evacuated: 'm2', hosts }))).toEqual([reason]);
});

test('only reboot is refused for a member whose LXD would not start at boot', () => {
  const { unit } = buildInput({}).observation.members[1].facts;
  const members = { m2: { facts: { unit: { ...unit, startsAtBoot: false } } } };
  expect(listReasons(plan('reboot m2', { members }))).toEqual(['disabled-at-boot']);
  expect(plan('evacuate m2', { members }).kind).toBe('plan');
});

describe('a reboot of a member with a ZFS pool', () => {
  const pools = [{ name: 'local', project: null, state: 'created', error: null, driver: 'zfs' }];

  /** The newer kernel was installed that many days ago, and the host was booted two days ago. */
  function withKernels(running: boolean | undefined, newer: boolean | undefined, days = 1): Partial<MemberFacts> {
    const installed = [
      { version: '6.1.0-9-amd64', installedAt: 0, hasZfs: running },
      { version: '6.1.0-10-amd64', installedAt: NOW - days * 86_400_000, hasZfs: newer },
    ];
    return { pools, uptimeMs: 2 * 86_400_000, kernels: { running: '6.1.0-9-amd64', installed } };
  }

  test('is refused, and not advised, if the next kernel has no module', () => {
    const members = { m2: { facts: withKernels(true, false) } };
    expect(listReasons(plan('reboot --needed', { members }))).toEqual(['zfs-module-missing']);
    expect(plan('evacuate m2', { members }).kind).toBe('plan');
    const { findings, remediation } = buildInput({ members }).diagnosis;
    expect(findings).toMatchObject([{ kind: 'zfs-module-missing', severity: 'warning', members: ['m2'] }]);
    expect(remediation.flatMap(({ commands }) => commands.map(({ run }) => run.of))).toEqual([
      'install-packages',
      'build-modules',
    ]);
  });

  test('is refused if the next kernel has no module, and the pools could not be listed', () => {
    const withoutPools = (hasModule: boolean) => ({ m2: { facts: { ...withKernels(true, hasModule), pools: null } } });
    expect(listReasons(plan('reboot m2', { members: withoutPools(false) }))).toEqual(['unknown']);
    expect(plan('reboot m2', { members: withoutPools(true) }).kind).toBe('plan');
  });

  test.for([
    ['the next kernel has the module', withKernels(false, true), 0],
    ['its modules were not read', withKernels(true, undefined), 1],
    ['the last boot passed over a kernel without the module', withKernels(true, false, 3), 1],
  ] as const)('is planned if %s', ([, facts, warnings]) => {
    const shown = describeImpact(plan('reboot', { facts })).warnings;
    expect(shown.filter((text) => text.includes('next kernel of m1, m2 and m3'))).toHaveLength(warnings);
  });
});

test("reboot is refused if a package's version could not be read", () => {
  const facts = { install: 'package', packaging: 'deb-incus', snap: null };
  expect(listRefusalCodes(plan('reboot m2', { facts }))).toContain('probe-incomplete');
});

describe.for(['evacuate', 'reboot'])('%s --stop-instances', (name) => {
  const request = `${name} m2 --stop-instances`;

  test('sends the mode, and counts every running instance, even one that could move live', () => {
    const hosts = {
      m2: withInstances(
        {},
        { name: 'vm', type: 'virtual-machine', isStateful: true },
        { name: 'off', isRunning: false },
      ),
    };
    const result = plan(request, { hosts });
    const { stages, instancesStopped } = requirePlan(result);
    expect(buildEvacuateArguments(stages)).toMatchObject({ stop: 'all' });
    expect([instancesStopped, describeImpact(result).instances]).toEqual([
      2,
      expect.stringMatching(/^2 instances will be stopped/),
    ]);
    expect(revalidatePlan(requirePlan(result), buildInput({ hosts })).kind).toBe('holds');
  });

  test.for([{ backups: ['web/backup0'] }, { evacuateMode: 'live-migrate' }])(
    'is offered for an instance with %o',
    (fields) => {
      expect(plan(`${name} m2 --move-instances`, { hosts: { m2: withInstances(fields) } })).toMatchObject({
        next: { lockstep: { command: { name, members: ['m2'], options: { 'stop-instances': true } } } },
      });
    },
  );

  test('is neither offered nor planned for an ephemeral instance', () => {
    const hosts = { m2: withInstances({ isEphemeral: true }) };
    expect(JSON.stringify(plan(`${name} m2`, { hosts }))).not.toContain('stop-instances');
    expect(listStages(plan(request, { hosts }))).toEqual(['not-ok-to-stop']);
  });
});

describe('local disks', () => {
  const POOLS = [
    { name: 'local', driver: 'zfs' },
    { name: 'remote', driver: 'ceph' },
  ];
  const ON_CEPH = { devices: [buildDevice({ name: 'root', isRootDisk: true, pool: 'remote' })] };
  const LIVE = { name: 'vm', type: 'virtual-machine', isStateful: true } as const;
  const hosting = (...instances: readonly Partial<MemberInstance>[]) => ({
    workload: ok(buildWorkload({ pools: POOLS, instances: instances.map(buildInstance) })),
  });
  const BOTH_KINDS = { hosts: { m2: hosting({}, { name: 'db', ...ON_CEPH }, { ...LIVE, ...ON_CEPH }) } };

  function describeEvacuation(result: PlannerResult) {
    const { stages, operation } = requirePlan(result);
    const { fates } = operation.details.hosts?.[0] ?? operation.details;
    const { stop } = buildEvacuateArguments(stages);
    return { stop, ...Object.fromEntries(fates.map(({ name, fate }) => [name, fate.kind])) };
  }

  test.for([
    ['reboot m2', { stop: 'local', web1: 'stopped', db: 'migrated', vm: 'live-migrated' }],
    ['evacuate m2 --stop-local', { stop: 'local', web1: 'stopped', db: 'migrated', vm: 'live-migrated' }],
    ['reboot m2 --stop-instances', { stop: 'all', web1: 'stopped', db: 'stopped', vm: 'stopped' }],
    ['reboot m2 --move-instances', { stop: undefined, web1: 'migrated', db: 'migrated', vm: 'live-migrated' }],
  ] as const)('%s on a member with both kinds of storage', ([line, expected]) => {
    expect(describeEvacuation(plan(line, BOTH_KINDS))).toEqual(expected);
  });

  test('a reboot moves no instance that is not running', () => {
    const hosts = { m2: hosting({ isRunning: false }) };
    expect(describeEvacuation(plan('reboot m2', { hosts }))).toMatchObject({ web1: 'unaffected' });
  });

  test.for([
    ['only local ones', { hosts: { m2: hosting({}) } }, ['stop-instances', 'move-instances']],
    ['one that is not running', { hosts: { m2: hosting({ isRunning: false }) } }, ['stop-instances', 'move-instances']],
    ['both kinds', BOTH_KINDS, ['stop-local', 'move-instances']],
  ] as const)('evacuate asks what to do with %s', ([, state, choices]) => {
    expect(plan('evacuate m2', state).reasons).toMatchObject([
      { code: 'choice-required', says: { instances: [{ name: 'web1' }], choices } },
    ]);
  });

  test('evacuate asks nothing if no local instance could move, and still copies no disk', () => {
    const hosts = { m2: hosting({ evacuateMode: 'stop' }, { name: 'db', ...ON_CEPH }) };
    expect(describeEvacuation(plan('evacuate m2', { hosts }))).toEqual({
      stop: 'local',
      web1: 'stopped',
      db: 'migrated',
    });
  });

  test.for(['evacuate', 'reboot'])('%s never stops a live migration silently, also not at its gate', (name) => {
    const state = { hosts: { m2: hosting(LIVE) } };
    const asked = [{ code: 'choice-required', says: { instances: [{ name: 'vm' }] } }];
    expect(plan(`${name} m2`, state).reasons).toMatchObject(asked);
    const { operation, stages } = requirePlan(plan(`${name} m2`));
    expect(checkStageGate(buildInput(state), operation, stages[0].gate, 'm2')).toMatchObject(asked);
    expect(describeEvacuation(plan(`${name} m2 --stop-local`, state))).toMatchObject({ vm: 'stopped' });
  });

  test('a restore copies one back only on request, and a reboot leaves that to a restore', () => {
    const hosts = { m2: DISPLACED, m3: hosting({ origin: 'm2' }) };
    const next = { lockstep: { command: { name: 'restore', members: ['m2'], options: { 'move-instances': true } } } };
    expect(plan('restore m2', { evacuated: 'm2', hosts })).toMatchObject({
      reasons: [{ code: 'choice-required' }],
      next,
    });
    expect(plan('reboot m2', { hosts })).toMatchObject({ reasons: [{ says: { of: 'copies-back' } }], next });
    expect(plan('restore m2 --move-instances', { evacuated: 'm2', hosts }).kind).toBe('plan');
    const shared = { m2: DISPLACED, m3: hosting({ origin: 'm2', ...ON_CEPH }) };
    expect(plan('restore m2', { evacuated: 'm2', hosts: shared }).kind).toBe('plan');
  });
});

test.for(['restore m2', 'evacuate m2', 'reboot m2'])('%s waits for an evacuation that is still running', (line) => {
  const evacuation = { id: 'a', class: 'task', description: 'Evacuating cluster member', createdAt: NOW, isMove: true };
  const hosts = { m2: { ...withInstances({}), operations: ok([evacuation]) } };
  expect(plan(line, { evacuated: 'm2', hosts })).toMatchObject({
    reasons: [{ code: 'evacuation-running' }],
    next: { lockstep: { role: 'follows', command: { name: line.split(' ')[0] } } },
  });
});
