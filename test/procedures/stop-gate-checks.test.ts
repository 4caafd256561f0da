/** Tests that `evacuate`, `restore` and `reboot` spare hosts that would not boot, frozen instances, and full pools. */
import { describe, expect, test } from 'vitest';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import { err, ok } from '../../src/domain/common/result.ts';
import { assessNextBoot } from '../../src/domain/diagnosis/shared/next-boot.ts';
import { listTightPools } from '../../src/domain/maintenance/stop-checks/space.ts';
import type { InstalledKernel } from '../../src/domain/observation/boot-facts.ts';
import type { MaintenanceFacts, MemberInstance } from '../../src/domain/observation/maintenance-facts.ts';
import type { MemberFacts } from '../../src/domain/observation/observation.ts';
import { checkStageGate, planOperation } from '../../src/planner/plan-operation.ts';
import type { Reason } from '../../src/procedures/shared/reasons.ts';
import { aPlanInput, requirePlan } from '../support/decisions/planning.ts';
import { withTestedLinks } from '../support/observation/links.ts';
import {
  buildDevice,
  buildInstance,
  buildMaintenance,
  buildWorkload,
  THREE_VOTERS,
} from '../support/observation/maintenance.ts';
import { buildObservation, NOW } from '../support/observation/observation.ts';

interface State {
  readonly evacuated?: string;
  readonly facts?: Readonly<Record<string, Partial<MemberFacts>>>;
  readonly hosts?: Readonly<Record<string, Partial<MaintenanceFacts>>>;
}

function buildInput({ evacuated, facts = {}, hosts }: State) {
  const observation = buildObservation({
    members: ['m1', 'm2', 'm3'].map((name) => ({ name, facts: { ...THREE_VOTERS.facts, ...facts[name] } })),
    row: evacuated === undefined ? {} : { [evacuated]: { state: 'evacuated' } },
  });
  return aPlanInput(withTestedLinks(observation), { maintenance: buildMaintenance(hosts), confirmStop: 'at-approval' });
}

function plan(line: string, state: State) {
  const [name, member, ...flags] = line.split(' ');
  const options = Object.fromEntries(flags.map((flag) => [flag.slice(2), true]));
  return planOperation(buildInput(state), { name, members: [requireMemberName(member)], options });
}

function toBlockers(reasons: readonly Reason[]): readonly object[] {
  return reasons.map(({ says }) => ('blocker' in says ? says.blocker : says));
}

function listBlockers(line: string, state: State): readonly object[] {
  const result = plan(line, state);
  return result.kind === 'plan' ? [] : toBlockers(result.reasons);
}

/** Plans in one state, and asks the gate before a step in another. */
function askGateBefore(step: string, line: string, approved: State, later: State): readonly object[] {
  const { operation, stages } = requirePlan(plan(line, approved));
  const { gate } = stages.find(({ steps }) => steps[0].call.kind === step);
  return toBlockers(checkStageGate(buildInput(later), operation, gate, gate.member));
}

function listAdvice(state: State): readonly string[] {
  const { remediation } = buildInput(state).diagnosis;
  const parts = remediation.flatMap((step) => [step, ...(step.choices ?? [])]);
  return parts.flatMap(({ commands }) => commands.map(({ run }) => run.of));
}

const onM2 = (facts: Partial<MemberFacts>): State => ({ facts: { m2: facts } });
const [OLD, NEW] = ['6.8.0-50-generic', '6.14.0-9-generic'];
const DAY_MS = 86_400_000;

/** The host runs the old kernel, and the new one was installed after its boot. */
function withKernels(
  old: Partial<InstalledKernel> | null,
  next: Partial<InstalledKernel>,
  more = {},
): Partial<MemberFacts> {
  const installed = [
    ...(old === null ? [] : [{ version: OLD, installedAt: 0, ...old }]),
    { version: NEW, installedAt: NOW - DAY_MS, ...next },
  ];
  return { uptimeMs: 2 * DAY_MS, kernels: { running: OLD, installed, ...more } };
}

function withUnfinished(name: string, { isHalfInstalled = false, isBusy = false } = {}): Partial<MemberFacts> {
  return { ...withKernels({}, {}), unfinishedPackages: { packages: [{ name, isHalfInstalled }], isBusy } };
}

const ZFS_POOL = { name: 'local', project: null, state: 'created', error: null, driver: 'zfs' };

function withZfs(zfsVersion: string | undefined, snap = {}): Partial<MemberFacts> {
  return {
    ...withKernels({ hasZfs: true, zfsVersion: '2.2.2' }, { hasZfs: true, zfsVersion }),
    pools: [ZFS_POOL],
    snapZfs: { tools: ['2.1', '2.2'], isExternal: false, supportsExternal: false, ...snap },
  };
}

describe('a host that would not come back', () => {
  const [PRESENT, MISSING] = [{ initrd: 'present' }, { initrd: 'missing' }] as const;
  const INITRD = ['initrd-missing', ['reconfigure-kernel']] as const;

  test.for([
    ['a half-configured kernel', withUnfinished(`linux-image-${NEW}`), 'packages-unfinished', ['configure-pending']],
    ['an unfinished boot loader', withUnfinished('grub-efi-amd64'), 'packages-unfinished', ['configure-pending']],
    [
      'a half-installed kernel',
      withUnfinished(`linux-image-${NEW}`, { isHalfInstalled: true }),
      'packages-unfinished',
      ['configure-pending', 'reinstall-packages'],
    ],
    ['no initrd', withKernels(PRESENT, MISSING), ...INITRD],
    ['an empty initrd', withKernels(MISSING, { initrd: 'empty' }), ...INITRD],
    ['no initrd, and the running kernel removed', withKernels(null, MISSING, { isBootedWithInitrd: true }), ...INITRD],
    ['no initrd for a kernel that was passed over', withKernels(PRESENT, { ...MISSING, installedAt: 1 }), ...INITRD],
    ['a ZFS module that is too new', withZfs('2.3.1-1ubuntu2'), 'zfs-tools-missing', ['remove-kernel']],
    [
      'such a module, and a snap with zfs.external',
      withZfs('2.3.1', { supportsExternal: true }),
      'zfs-tools-missing',
      ['remove-kernel', 'install-packages', 'use-host-zfs'],
    ],
  ] as const)('with %s, the reboot is refused, and the repair is advised instead', ([, facts, kind, advice]) => {
    const state = onM2(facts);
    expect(listBlockers('reboot m2', state)).toMatchObject([{ kind }]);
    expect(listBlockers('reboot m1', state)).toEqual([]);
    expect(listBlockers('evacuate m2', state)).toEqual([]);
    expect(buildInput(state).diagnosis.findings).toMatchObject([{ kind: 'reboot-unsafe', members: ['m2'] }]);
    expect(listAdvice(state)).toEqual(advice);
    expect(askGateBefore('reboot', 'reboot m2', {}, { ...state, evacuated: 'm2' })).toMatchObject([{ kind }]);
  });

  test.for([
    ['installing', withUnfinished('initramfs-tools', { isBusy: true })],
    ['packages', { unfinishedPackages: null }],
    ['zfs-version', withZfs(undefined)],
    ['pools', { ...withZfs('2.3.1'), pools: null }],
  ] as const)('the doubt "%s" does not pass', ([bootDoubt, facts]) => {
    expect(listBlockers('reboot m2', onM2(facts))).toMatchObject([{ kind: 'unknown', bootDoubt }]);
  });

  test.for([
    [{}, { kind: 'safe' }],
    [{ instances: null }, { kind: 'unknown', doubt: 'other-hosts' }],
    [{ pools: null }, { kind: 'unknown', doubt: 'other-hosts' }],
  ])('the host that already runs the next kernel must be readable: %j', ([facts, outlook]) => {
    const m3 = { ...withKernels({}, {}, { running: NEW }), ...facts };
    const { observation } = buildInput({ facts: { m2: withKernels({}, {}), m3 } });
    expect(assessNextBoot(observation, observation.members[1])).toEqual(outlook);
  });

  test('while apt installs a kernel, status neither warns nor advises the reboot', () => {
    const { findings } = buildInput(onM2(withUnfinished(`linux-image-${NEW}`, { isBusy: true }))).diagnosis;
    expect(findings.map(({ kind }) => kind)).toEqual(['in-step']);
  });

  test.for([
    ['an unfinished package that the boot does not need', withUnfinished('vim')],
    ['an initrd', withKernels(PRESENT, PRESENT)],
    ['kernels that boot without an initrd', withKernels(MISSING, MISSING)],
    ['no dpkg', withKernels({}, {})],
    ['no kernel in /boot', { unfinishedPackages: { packages: [], isBusy: false } }],
    ['ZFS tools for the module', withZfs('2.2.7')],
    ["the host's ZFS tools", withZfs('2.3.1', { isExternal: true })],
    ['no ZFS pool', { ...withZfs('2.3.1'), pools: [] }],
  ] as const)('a host with %s may reboot', ([, facts]) => {
    expect(listBlockers('reboot m2', onM2(facts))).toEqual([]);
  });

  test.for([
    [false, ['inspect']],
    [true, ['inspect', 'install-packages', 'use-host-zfs', 'reload']],
  ] as const)(
    "after such a boot, the host's ZFS tools are offered only to a snap that can use them: %s",
    ([supportsExternal, advice]) => {
      const pool = { ...ZFS_POOL, state: 'unavailable', error: "Required tool 'zpool' is missing" };
      const state = onM2({ pools: [pool], snapZfs: { tools: ['2.2'], isExternal: false, supportsExternal } });
      expect(listAdvice(state)).toEqual(advice);
      expect(buildInput(state).diagnosis.remediation[0].text).toMatch(/Boot the previous kernel, or upgrade LXD/);
    },
  );
});

const WEB1 = { project: 'default', name: 'web1' };

function withInstances(...instances: readonly Partial<MemberInstance>[]): Partial<MaintenanceFacts> {
  return { workload: ok(buildWorkload({ instances: instances.map(buildInstance) })) };
}

function withDisplaced(locations: Readonly<Record<string, string>>): Partial<MaintenanceFacts> {
  const displaced = Object.entries(locations).map(([name, location]) => ({
    ...WEB1,
    name,
    location,
    wasRunning: true,
  }));
  return { workload: ok(buildWorkload({ displaced })) };
}

describe('a frozen instance', () => {
  const FROZEN = { ...withInstances({}), frozen: ok([WEB1]) };

  test.for(['reboot m2', 'reboot m2 --move-instances', 'evacuate m2 --stop-instances', 'evacuate m2 --move-instances'])(
    'refuses %s',
    (line) => {
      expect(listBlockers(line, { hosts: { m2: FROZEN } })).toEqual([{ kind: 'frozen', instances: [WEB1] }]);
      expect(listBlockers(line, { hosts: { m3: FROZEN } })).toEqual([]);
    },
  );

  test('refuses only a restore that would move it', () => {
    const restore = (frozen: string) => {
      const m3 = { ...withInstances({ origin: 'm2' }, { name: 'db1' }), frozen: ok([{ ...WEB1, name: frozen }]) };
      return listBlockers('restore m2 --move-instances', {
        evacuated: 'm2',
        hosts: { m2: withDisplaced({ web1: 'm3' }), m3 },
      });
    };
    expect(restore('web1')).toEqual([{ kind: 'frozen', instances: [WEB1] }]);
    expect(restore('db1')).toEqual([]);
  });

  test('that a snapshot has frozen refuses no plan, and the gate waits for the snapshot', () => {
    const snapshot = { id: 'a', class: 'task', description: 'Snapshotting instance', createdAt: NOW, instance: 'web1' };
    const state = { hosts: { m2: { ...FROZEN, operations: ok([snapshot]) } } };
    expect(askGateBefore('evacuate', 'reboot m2', state, state)).toMatchObject([{ kind: 'operations' }]);
    expect(askGateBefore('evacuate', 'reboot m2', state, { hosts: { m2: FROZEN } })).toMatchObject([
      { kind: 'frozen' },
    ]);
  });

  test('is not ruled out by statuses that could not be read', () => {
    const m2 = { ...FROZEN, frozen: err('the command timed out') };
    expect(listBlockers('reboot m2', { hosts: { m2 } })).toMatchObject([{ kind: 'unknown', check: 'instances' }]);
  });
});

describe('the space for local volumes', () => {
  /** Every pool has 1000 GiB. */
  function withUsed(m1: number, m2: number, m3: number, driver = 'dir'): State['facts'] {
    const toFacts = (used: number): Partial<MemberFacts> => {
      const space = { totalBytes: 1000 * GIB, freeBytes: (1000 - used) * GIB };
      return { poolSpace: [{ name: 'local', driver, space, instances: [], instanceCount: 0 }] };
    };
    return { m1: toFacts(m1), m2: toFacts(m2), m3: toFacts(m3) };
  }

  function measured(sizes: Readonly<Record<string, number>>, freed?: number): Partial<MaintenanceFacts> {
    const volumes = Object.entries(sizes).map(([name, size]) => ({
      name,
      bytes: size * GIB,
      freedBytes: (freed ?? size) * GIB,
    }));
    return { volumeSizes: [{ pool: 'local', volumes }] };
  }

  const GIB = 1024 ** 3;
  const TWO = withInstances({}, { name: 'db1', isRunning: false });

  describe.for(['evacuate m2 --move-instances', 'reboot m2 --move-instances'])('%s', (line) => {
    const facts = withUsed(100, 890, 800);

    test('is refused if all that a target could receive exceeds its free space', () => {
      const decide = (db1: number) =>
        listBlockers(line, { facts, hosts: { m2: { ...TWO, ...measured({ web1: 150, db1 }) } } });
      expect(decide(50)).toEqual([]);
      expect(decide(51)).toEqual([
        {
          kind: 'no-space',
          pool: 'local',
          target: 'm3',
          neededBytes: 201 * GIB,
          freeBytes: 200 * GIB,
          isMeasured: true,
        },
      ]);
    });

    const withCustomVolume = withInstances({
      evacuateMode: 'migrate',
      devices: [buildDevice({ isRootDisk: true, pool: 'local' }), buildDevice({ pool: 'local' })],
    });

    test.for([TWO, { ...withCustomVolume, ...measured({ web1: 1 }) }])(
      'counts all that the pool uses unless every volume was measured',
      (m2) => {
        const hosts = { m2 };
        expect(listBlockers(line, { facts, hosts })).toMatchObject([
          { target: 'm3', neededBytes: 890 * GIB, isMeasured: false },
        ]);
        expect(listBlockers(line, { facts: withUsed(100, 200, 800), hosts })).toEqual([]);
      },
    );

    test('does not count an instance that stays, or one on shared storage', () => {
      const onCeph = buildInstance({ devices: [buildDevice({ isRootDisk: true, pool: 'remote' })] });
      const workload = buildWorkload({
        instances: [onCeph, buildInstance({ name: 'db1', evacuateMode: 'stop' })],
        pools: [
          { name: 'local', driver: 'dir' },
          { name: 'remote', driver: 'ceph' },
        ],
      });
      expect(listBlockers(line, { facts, hosts: { m2: { workload: ok(workload) } } })).toEqual([]);
    });

    test('is refused if clones would not fit when they return as full copies', () => {
      const hosts = { m2: { ...TWO, ...measured({ web1: 200, db1: 200 }, 10) } };
      expect(listBlockers(line, { facts: withUsed(0, 800, 0, 'zfs'), hosts })).toMatchObject([
        { kind: 'no-space', target: 'm2', freeBytes: 220 * GIB, isRestore: true },
      ]);
    });
  });

  test.for(['reboot m2', 'evacuate m2 --stop-instances'])('%s needs none', (line) => {
    expect(listBlockers(line, { facts: withUsed(890, 890, 890), hosts: { m2: TWO } })).toEqual([]);
  });

  test('a restore needs room for the instances from all members together, also within a reboot', () => {
    const hosts = {
      m1: { ...withInstances({ origin: 'm2' }), ...measured({ web1: 150 }) },
      m2: withDisplaced({ web1: 'm1', db1: 'm3' }),
      m3: { ...withInstances({ name: 'db1', origin: 'm2' }, { name: 'own' }), ...measured({ db1: 150, own: 500 }) },
    };
    const withHomeUsed = (used: number): State => ({ evacuated: 'm2', facts: withUsed(700, used, 700), hosts });
    const refusal = [{ kind: 'no-space', target: 'm2', neededBytes: 300 * GIB, isRestore: true }];
    expect(listBlockers('restore m2 --move-instances', withHomeUsed(700))).toEqual([]);
    expect(listBlockers('restore m2 --move-instances', withHomeUsed(701))).toMatchObject(refusal);
    expect(askGateBefore('restore', 'reboot m2 --move-instances', {}, withHomeUsed(700))).toEqual([]);
    expect(askGateBefore('restore', 'reboot m2 --move-instances', {}, withHomeUsed(701))).toMatchObject(refusal);
  });

  test.for([
    ['all of it fits everywhere', withUsed(300, 600, 300), 0],
    ['it does not fit on one member', withUsed(300, 600, 500), 1],
    ['its clones may not fit on their way back', withUsed(300, 600, 300, 'zfs'), 1],
  ] as const)('a pool is measured only if needed: %s', ([, facts, count]) => {
    const { observation, maintenance } = buildInput({ facts, hosts: { m2: TWO } });
    const tight = listTightPools(observation.members, maintenance, { evacuated: ['m2'], restored: [] });
    expect(tight).toEqual(Array(count).fill({ source: 'm2', pool: 'local' }));
  });
});
