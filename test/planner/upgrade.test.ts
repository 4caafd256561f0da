/** Tests the upgrade strategy: the order of its steps and the preconditions that are checked before approval. */
import { describe, expect, test } from 'vitest';
import type { ClusterObservation, SnapChange, StagedFacts } from '../../src/domain/observation/observation.ts';
import { type PlanInput, planRecovery } from '../../src/planner/index.ts';
import { BUILDS, type BuildName } from '../support/observation/builds.ts';
import { NOW, buildObservation, threeMemberSpecs, UNREACHABLE } from '../support/observation/observation.ts';
import type { MemberSpec, ObservationSpec } from '../support/observation/observation-spec.ts';
import {
  getPlannedRefusalCodes,
  aPlanInput,
  planAndFormat,
  requirePlan,
  type FormattedAnswer,
} from '../support/decisions/planning.ts';
import { NO_DATABASE } from '../support/decisions/fault-table.ts';
import { withTestedLinks } from '../support/observation/links.ts';
import { buildRaft } from '../support/observation/maintenance.ts';
import { stagedMemberSpec } from '../support/observation/staged.ts';
import {
  countWaitingBatches,
  expectedDowntime,
  measuredDowntime,
  measuredWait,
  predictDowntime,
  predictWait,
} from '../../src/domain/run/downtime.ts';
import { failedStart, journal } from '../support/observation/member-logs.ts';

type Member = Omit<MemberSpec, 'name'>;

/** Builds a cluster in which all members are online on `from` and have `to` staged. */
function stagedCluster(
  from: BuildName,
  to: BuildName,
  overrides: Readonly<Record<string, Member>> = {},
  spec: Partial<ObservationSpec> = {},
): ClusterObservation {
  return buildObservation({ members: threeMemberSpecs({ build: from, ...stagedMemberSpec(to) }, overrides), ...spec });
}

const planUpgrade = (observation: ClusterObservation, options: Partial<PlanInput> = {}): FormattedAnswer =>
  planAndFormat(observation, { strategy: 'upgrade', ...options });

/** Returns one line per stage with its step type and members, such as `install-staged m1`. */
function listStages(result: FormattedAnswer): readonly string[] {
  return requirePlan(result).stages.map(
    ({ steps }) => `${steps[0]?.call.kind} ${steps.map(({ member }) => member).join(' ')}`,
  );
}

const listBatches = (result) => listStages(result).flatMap((stage) => /^install-staged (.*)/.exec(stage)?.[1] ?? []);

/** Returns the upgrade plan as it is stored, with message params instead of formatted text. */
const storedPlan = (observation) => requirePlan(planRecovery(aPlanInput(observation, { strategy: 'upgrade' })));

const ALL = 'm1 m2 m3';
const BEFORE = [`back-up ${ALL}`, `check-staged ${ALL}`, `record-instances ${ALL}`];
const AFTER = [`await-ready ${ALL}`, `check-resources ${ALL}`, `compare-instances ${ALL}`, `tidy-upgrade ${ALL}`];

describe('upgrade order', () => {
  test('prepares all members first, then upgrades three voters one at a time and checks each before the next', () => {
    expect(listStages(planUpgrade(stagedCluster('5.21.3', '5.21.4')))).toEqual([
      ...BEFORE,
      `prepare-upgrade ${ALL}`,
      'install-staged m1',
      'check-upgraded m1',
      'check-staged m2 m3',
      'install-staged m2',
      'check-upgraded m2',
      'install-staged m3',
      ...AFTER,
    ]);
  });

  test('upgrades the leader second to last, and keeps the approved order if the leader changes', () => {
    const entry = (name: string) => ({ name, url: null, status: 'Online' });
    const clusterList = [{ ...entry('m1'), isLeader: true as const }, entry('m2'), entry('m3')];
    const { facts } = stagedMemberSpec('5.21.4');
    const observation = stagedCluster('5.21.3', '5.21.4', { m3: { facts: { ...facts, clusterList } } });
    expect(listBatches(planUpgrade(observation))).toEqual(['m2', 'm1', 'm3']);
    const approved = requirePlan(planUpgrade(stagedCluster('5.21.3', '5.21.4')));
    expect(listBatches(planUpgrade(observation, { approved }))).toEqual(['m1', 'm2', 'm3']);
  });

  test.each([
    ['vvvsp', ['m4', 'm5', 'm1', 'm2', 'm3']],
    ['vvvsspp', ['m4', 'm5 m6 m7', 'm1', 'm2', 'm3']],
    ['vvvvv', ['m1', 'm2 m3', 'm4', 'm5']],
    ['vs', ['m2', 'm1']],
  ])(
    'upgrades non-voters together, and no more voters at once than the quorum allows (roles %s)',
    (roles, expected) => {
      const ROLES = { v: 'voter', s: 'stand-by', p: 'spare' };
      const members = roles
        .split('')
        .map((_, at) => ({ name: `m${at + 1}`, build: '5.21.3', ...stagedMemberSpec('5.21.4') }));
      const observation = buildObservation({ members });
      const raft = observation.members.map(({ member, facts }, at) => {
        return { id: at + 1, name: member, address: facts.clusterAddress, role: ROLES[roles[at]] };
      });
      const withRoles = observation.members.map((one) => ({ ...one, facts: { ...one.facts, raft } }));
      expect(listBatches(planUpgrade({ ...observation, members: withRoles }))).toEqual(expected);
    },
  );

  test('skips a member that already has the target version', () => {
    const m1: Member = { build: '5.21.4', daemon: 'waiting' };
    expect(listBatches(planUpgrade(stagedCluster('5.21.3', '5.21.4', { m1 })))).toEqual(['m2', 'm3']);
  });

  test('downgrades within an LTS track, and corrects the recorded counts if the target release would fail to start', () => {
    const stages = listStages(
      planUpgrade(stagedCluster('5.21.4', '5.21.2', { m1: { facts: { ...stagedMemberSpec('5.21.2').facts } } })),
    );
    expect(stages.filter((stage) => /install|patch|refreshed/.test(stage))).toEqual([
      `install-staged ${ALL}`,
      `check-refreshed ${ALL}`,
      `write-patch ${ALL}`,
      `remove-patch ${ALL}`,
    ]);
    expect(listStages(planUpgrade(stagedCluster('5.21.5', '5.21.4')))).toContain('check-upgraded m1');
  });

  test('can revert a member that is waiting on the newer version', () => {
    const m1: Member = { build: '6.6', daemon: 'waiting' };
    expect(listStages(planUpgrade(stagedCluster('6.1', '6.1', { m1 }, { databaseSchema: 73 })))).toContain(
      'install-staged m1',
    );
  });
});

test("reverts a first member that crash-loops on the new version only if the other members' revision is requested", () => {
  const m1: Member = { build: '6.6', daemon: 'crash-looping' };
  const observation = stagedCluster('6.1', '6.1', { m1 }, { databaseSchema: 73 });
  expect(listStages(planUpgrade(observation, { to: BUILDS['6.1'].revision }))).toContain('install-staged m1');
  expect(getPlannedRefusalCodes(planUpgrade(observation))).toContain('recover-first');
  const before = buildObservation({ members: threeMemberSpecs({ build: '6.1' }, { m1 }), databaseSchema: 73 });
  expect(getPlannedRefusalCodes(planUpgrade(before, { to: BUILDS['6.1'].revision }))).toEqual(['not-staged']);
});

test('includes a cohort that an aborted upgrade has not restored yet', () => {
  const m2 = { facts: { ...stagedMemberSpec('5.21.4').facts, isCohortDue: true } };
  const { afterwards } = requirePlan(planUpgrade(stagedCluster('5.21.3', '5.21.4', { m2 }))).upgrade;
  expect(afterwards.map(({ inCohort }) => inCohort)).toEqual([false, true, false]);
});

test('includes the values measured on the staged files, so that the approval covers them', () => {
  const result = requirePlan(planUpgrade(stagedCluster('5.21.3', '6.6'), { channel: '6/stable' }));
  expect(result.upgrade).toEqual({
    from: ['5.21.3-75def3c'],
    version: '6.6-4c5d6e7',
    builds: [{ architecture: 'x86_64', revision: '38700', sha256: '38700'.padEnd(64, '0') }],
    extensions: { before: 402, after: 448 },
    schema: { before: 73, after: 78 },
    channel: '6/stable',
    hold: false,
    afterwards: ['m1', 'm2', 'm3'].map((member) => ({ member, channel: '6/stable', inCohort: false, held: true })),
  });
  expect(result.baseline.databaseSchema).toBe(78);
  expect(result.outage).toContain('up to 1 min');
  expect(result.irreversible.join(' ')).toContain('schema version 78');
  expect(result.rollback).toContain('/lxd upgrade prod --to 32455');
  expect(result.instances).toContain('keep running');
});

describe('upgrade preconditions', () => {
  const withStagedOnM2 = (other: Partial<StagedFacts>) =>
    stagedCluster('5.21.3', '5.21.4', { m2: stagedMemberSpec('5.21.4', other) });
  const m3 = (member: Member) => stagedCluster('5.21.3', '5.21.4', { m3: member });

  test.each<[string, ClusterObservation, readonly string[]]>([
    ['nothing is staged', buildObservation({ members: threeMemberSpecs({ build: '5.21.3' }) }), ['not-staged']],
    ['the snap is not staged on one member', m3({ facts: { staged: null } }), ['not-staged']],
    ['all members already have the version', stagedCluster('5.21.4', '5.21.4'), ['in-step']],
    ['the staged file differs on one member', withStagedOnM2({ sha256: 'f'.repeat(64) }), ['unknown-version']],
    ['the base snap is missing', withStagedOnM2({ hasBase: false }), ['base-missing']],
    ['snapd is too old', withStagedOnM2({ isSnapdTooOld: true }), ['snapd-too-old']],
    ['the certificate has expired', withStagedOnM2({ certificateUntil: NOW - 1 }), ['certificate-expired']],
    [
      'the target has an older schema',
      stagedCluster('6.6', '6.1', {}, { databaseSchema: 78 }),
      ['schema-newer', 'crossing-tracks'],
    ],
    ['the target skips a track', stagedCluster('5.0.5', '6.6'), ['crossing-tracks']],
    ['a non-LTS target is already installed', stagedCluster('6.6', '6.6', {}, {}), ['in-step']],
  ])('refuse an upgrade when %s', (_, observation, codes) => {
    expect(getPlannedRefusalCodes(planUpgrade(observation))).toEqual(codes);
  });

  test('detect an unreachable or stopped member before anything is staged', () => {
    const unreachable = buildObservation({
      members: threeMemberSpecs({ build: '5.21.3' }, { m3: { reach: UNREACHABLE } }),
    });
    expect(getPlannedRefusalCodes(planUpgrade(unreachable))).toContain('member-unreachable');
    const down = buildObservation({ members: threeMemberSpecs({ build: '5.21.3' }, { m3: { daemon: 'stopped' } }) });
    expect(getPlannedRefusalCodes(planUpgrade(down))).toContain('recover-first');
  });

  test('refuse local storage buckets for 6.8 and later', () => {
    const with68 = stagedMemberSpec('6.6', { version: '6.8-abc', localBuckets: 2 });
    expect(
      getPlannedRefusalCodes(planUpgrade(stagedCluster('6.1', '6.6', { m1: with68, m2: with68, m3: with68 }))),
    ).toEqual(['local-buckets']);
    const unread = stagedMemberSpec('6.6', { version: '6.8-abc', localBuckets: null });
    expect(
      getPlannedRefusalCodes(planUpgrade(stagedCluster('6.1', '6.6', { m1: unread, m2: unread, m3: unread }))),
    ).toEqual(['probe-incomplete']);
    const with67 = stagedMemberSpec('6.6', { version: '6.7-abc', localBuckets: 2 });
    expect(planUpgrade(stagedCluster('6.1', '6.6', { m1: with67, m2: with67, m3: with67 })).kind).toBe('plan');
  });

  test('refuse a staged version that differs from the requested one', () => {
    const observation = stagedCluster('5.21.3', '5.21.4');
    for (const to of ['38767', '5.21.4', '5.21.4-aee7e08'])
      expect(planUpgrade(observation, { to }).kind, to).toBe('plan');
    expect(getPlannedRefusalCodes(planUpgrade(observation, { to: '5.21.5' }))).toEqual(['not-staged']);
    expect(
      getPlannedRefusalCodes(
        planUpgrade(buildObservation({ members: threeMemberSpecs({ build: '5.21.3' }) }), { to: '32455' }),
      ),
    ).toEqual(['in-step']);
  });
});

test.each<[Partial<StagedFacts>, RegExp]>([
  [{ hasBase: false }, /^Install the required snap .* \/lxd status prod$/],
  [{ certificateUntil: NOW - 1 }, /the renew-certificate command\. .* \/lxd status prod$/],
])('gives a next step for the refusal caused by %j', (other, next) => {
  const result = planUpgrade(stagedCluster('5.21.3', '5.21.4', { m2: stagedMemberSpec('5.21.4', other) }));
  expect(result.kind === 'refusal' && result.refusal.next).toMatch(next);
});

test('does not list upgrade as an alternative recovery strategy', () => {
  const result = planAndFormat(stagedCluster('5.21.3', '5.21.4'));
  expect(result.alternatives.map(({ strategy }) => strategy)).not.toContain('upgrade');
});

describe('preflight checks of the staged snap', () => {
  const withStaged = (facts) =>
    buildObservation({ members: threeMemberSpecs({ build: '5.21.3', ...stagedMemberSpec('5.21.4', facts) }) });
  const ZFS = { tools: ['2.2', '2.3', '2.4'], module: '2.1.5-1ubuntu6', pools: 1, isExternal: false };
  /** Adds the named API extensions to every binary except the staged one, so that the upgrade would remove them. */
  const withRemovedExtensions = (observation, names) => ({
    ...observation,
    members: observation.members.map((one) => {
      const binaries = one.facts.binaries.map((binary) =>
        binary.revision === BUILDS['5.21.4'].revision ? binary : { ...binary, names: [...binary.names, ...names] },
      );
      return { ...one, facts: { ...one.facts, binaries } };
    }),
  });

  test.each([
    [{}, ['zfs-unsupported']],
    [{ module: null }, ['zfs-unsupported']],
    [{ pools: null }, ['probe-incomplete']],
    [{ module: '2.2.2-0ubuntu9' }, []],
    [{ isExternal: true }, []],
    [{ pools: 0 }, []],
  ])('check ZFS module 2.1 against tools for 2.2 and later, with %j: %j', (other, codes) => {
    expect(getPlannedRefusalCodes(planUpgrade(withStaged({ zfs: { ...ZFS, ...other } })))).toEqual(codes);
  });

  test('warn about an old kernel and MicroCloud', () => {
    const { warnings } = storedPlan(
      withStaged({ kernel: '5.15.0-91-generic', kernelWanted: '6.8', companions: ['microovn'] }),
    );
    expect(warnings.slice(0, 2)).toEqual([
      { code: 'kernel-old', members: ['m1', 'm2', 'm3'], wanted: '6.8' },
      { code: 'microcloud', snaps: ['microovn'] },
    ]);
    const newer = storedPlan(withStaged({ kernel: '6.14.0-15-generic', kernelWanted: '6.8' }));
    expect(newer.warnings.map(({ code }) => code)).not.toContain('kernel-old');
  });

  test('disable healing permanently and list it as removed if the new version lacks it', () => {
    const settings = { offlineThresholdS: null, healingThresholdS: 300, shutdownTimeoutMin: null };
    const { kept, facts } = stagedMemberSpec('5.21.4');
    const observation = buildObservation({
      members: threeMemberSpecs({ build: '5.21.3', kept, facts: { ...facts, settings } }),
    });
    expect(listStages(planUpgrade(observation)).filter((stage) => stage.startsWith('healing'))).toHaveLength(2);
    const lacking = withRemovedExtensions(observation, ['cluster_healing']);
    expect(listStages(planUpgrade(lacking)).filter((stage) => stage.startsWith('healing'))).toEqual(['healing-off m1']);
    expect(storedPlan(lacking).irreversible[0]).toEqual({ code: 'healing-removed' });
    expect(storedPlan(lacking).warnings.map(({ code }) => code)).not.toContain('healing');
  });

  test('list a removed API extension, and report a removed feature only if it is in use', () => {
    const listIrreversible = (uses) =>
      storedPlan(withRemovedExtensions(withStaged({ nvidiaRuntimeUses: uses }), ['nvidia_runtime'])).irreversible;
    const listed = { code: 'extensions-removed', names: ['nvidia_runtime'] };
    expect(listIrreversible(0)).toEqual([listed]);
    expect(listIrreversible(4)).toEqual([{ code: 'nvidia-removed', uses: 4 }, listed]);
  });
});

test('sets the refresh hold after the preparation, on members that have none', () => {
  const snap = { ...stagedCluster('5.21.3', '5.21.4').members[1].facts.snap, held: false };
  const observation = stagedCluster('5.21.3', '5.21.4', {
    m2: { facts: { ...stagedMemberSpec('5.21.4').facts, snap } },
  });
  expect(listStages(planUpgrade(observation, { hold: true })).slice(3, 5)).toEqual([
    `prepare-upgrade ${ALL}`,
    'hold-refreshes m2',
  ]);
  expect(listStages(planUpgrade(observation, { hold: false }))).not.toContain('hold-refreshes m2');
});

describe('downtime', () => {
  const buildPlan = (from, to, overrides = {}) => storedPlan(stagedCluster(from, to, overrides));
  const step = (id, member, startedAt, endedAt, values) => ({
    id,
    member,
    startedAt,
    endedAt,
    note: { code: 'answer', values },
  });
  /** Builds a finished run in which the last member stops at 41 s and m2 is the first to respond, at 49 s. */
  const buildRun = (
    planned,
    { lastInstall = { 'stopped-ms-ago': '7000' }, waitFrom = 48_000, waited = 'yes' } = {},
  ) => ({
    plan: planned,
    state: 'succeeded',
    steps: [
      step('4-install-staged', 'm1', 0, 8_000, { served: 'no' }),
      step('7-install-staged', 'm2', 20_000, 28_000, { 'stopped-ms-ago': '7000' }),
      step('9-install-staged', 'm3', 36_000, 48_000, lastInstall),
      ...[500, 9_000, 100].map((ago, at) =>
        step('10-await-ready', `m${at + 1}`, waitFrom, waitFrom + 10_000, { 'answered-ms-ago': `${ago}`, waited }),
      ),
    ],
  });

  test('is measured from the last stop to the first API response', () => {
    expect(measuredDowntime(buildRun(buildPlan('5.21.3', '5.21.4')))).toBe(8_000);
  });

  test('is taken from the last install step alone if that step saw the first API response', () => {
    const lastInstall = { 'stopped-ms-ago': '7000', 'answered-ms-ago': '500' };
    expect(
      measuredDowntime(buildRun(buildPlan('5.21.3', '5.21.4'), { lastInstall, waitFrom: 130_000, waited: 'no' })),
    ).toBe(6_500);
  });

  test('is not reported if a timestamp is missing or the readiness check started late', () => {
    const full = buildPlan('5.21.3', '5.21.4');
    expect(measuredDowntime(buildRun(full, { lastInstall: {} }))).toBeNull();
    expect(measuredDowntime(buildRun(full, { waitFrom: 130_000, waited: 'no' }))).toBeNull();
  });

  test('is part of the wait, which begins when the first member stops', () => {
    const run = buildRun(buildPlan('5.21.3', '5.21.4'));
    const withCanary = (values) => ({
      ...run,
      steps: run.steps.with(0, step('4-install-staged', 'm1', 0, 8_000, values)),
    });
    expect(countWaitingBatches(run.plan)).toBe(3);
    expect(measuredWait(withCanary({ 'stopped-ms-ago': '7000' }))).toBe(48_000);
    expect(measuredWait(withCanary({ served: 'no' }))).toBe(41_000);
    expect(measuredWait(withCanary({}))).toBeNull();
  });

  test('has no measured wait if all members change at once, if one was already waiting, or in a plan of 0.1', () => {
    const full = buildPlan('5.21.3', '5.21.4');
    const partial = buildPlan('5.21.3', '5.21.4', { m1: { build: '5.21.4', daemon: 'waiting' } });
    const plans = [buildPlan('5.21.4', '5.21.2'), partial, { ...full, outage: 'The API is down.' }];
    expect(plans.map(countWaitingBatches)).toEqual([0, 2, 0]);
    expect(plans.map((one) => measuredWait(buildRun(one)))).toEqual([null, null, null]);
  });

  test('the wait is not predicted from a run that was paused between two batches', () => {
    const full = buildPlan('5.21.3', '5.21.4');
    const run = buildRun(full);
    const paused = {
      ...run,
      steps: run.steps.with(0, step('4-install-staged', 'm1', -100_000, -92_000, { served: 'no' })),
    };
    expect(measuredWait(paused)).toBe(141_000);
    expect([predictWait(full, [paused, run]), predictWait(full, [paused])]).toEqual([41_000, null]);
  });

  test('is predicted only for full upgrades without a patch, and only from earlier runs of that kind', () => {
    const full = buildPlan('5.21.3', '5.21.4');
    const patched = buildPlan('5.21.4', '5.21.2');
    const partial = buildPlan('5.21.3', '5.21.4', { m1: { build: '5.21.4', daemon: 'waiting' } });
    const others = [buildRun(patched, { waitFrom: 90_000 }), buildRun(partial, { waitFrom: 60_000 })];
    expect([full, patched, partial].map(expectedDowntime)).toEqual(['restart', 'patch', 'partial']);
    expect(predictDowntime(full, [...others, buildRun(full)])).toBe(8_000);
    expect([predictDowntime(full, others), predictDowntime(patched, [buildRun(full)])]).toEqual([null, null]);
  });
});

describe('a cluster that is down because of its release', () => {
  function failing(
    changes: readonly SnapChange[],
    error = 'Failed to load certificates: bad type',
  ): ClusterObservation {
    const staged = stagedMemberSpec('5.21.4');
    const settings = { offlineThresholdS: null, healingThresholdS: 300, shutdownTimeoutMin: null };
    const facts = { ...staged.facts, log: journal(...failedStart(3, error)), changes, settings };
    return buildObservation({
      members: threeMemberSpecs({ ...staged, build: '5.21.3', daemon: 'crash-looping', facts }),
    });
  }
  const REFRESHED = [{ id: '7', status: 'Done', summary: 'Auto-refresh snap "lxd"', spawn: null }];

  test('is upgraded in one batch, without a change to healing that no member could make', () => {
    expect(listStages(planUpgrade(failing(REFRESHED)))).toEqual(
      [...BEFORE, `prepare-upgrade ${ALL}`, `install-staged ${ALL}`, ...AFTER].filter(
        (stage) => !stage.includes('-instances '),
      ),
    );
    expect(expectedDowntime(storedPlan(failing(REFRESHED)))).toBe('down');
    expect(storedPlan(failing(REFRESHED)).warnings).toContainEqual({ code: 'fix-unverified' });
  });

  test('is refused if the failure is not attributed to the release', () => {
    const inUse = 'Bind network address: listen tcp 10.0.0.1:8443: bind: address already in use';
    expect(getPlannedRefusalCodes(planUpgrade(failing([])))).toContain('recover-first');
    expect(getPlannedRefusalCodes(planUpgrade(failing(REFRESHED, inUse)))).toContain('recover-first');
  });
});

describe('the stop check', () => {
  const UNAVAILABLE_POOL = { name: 'local', project: null, driver: 'zfs', state: 'unavailable', error: null };
  const voters = { raft: buildRaft('voter', 'voter', 'voter') };
  const observe = (facts, from = '5.21.3', to = '5.21.4') => {
    const spec = (own) => ({ facts: { ...stagedMemberSpec(to).facts, ...voters, ...own } });
    return stagedCluster(from, to, { m1: spec({}), m2: spec({}), m3: spec(facts) });
  };

  test.for([
    ['a voter without a database', NO_DATABASE, 'member-unresponsive'],
    ['an unavailable pool', { pools: [UNAVAILABLE_POOL] }, 'pool-unavailable'],
  ])('refuses %s, as `check` does', ([, facts, kind]) => {
    const { reasons } = planRecovery(aPlanInput(observe(facts), { strategy: 'upgrade' }));
    expect(reasons).toMatchObject([{ code: 'not-ok-to-stop', says: { finding: { kind } } }]);
  });

  test('warns if the links were not tested', () => {
    expect(storedPlan(observe({})).warnings).toContainEqual({ code: 'links-untested', members: ['m1', 'm2', 'm3'] });
    expect(storedPlan(withTestedLinks(observe({}))).warnings.map(({ code }) => code)).not.toContain('links-untested');
  });
});
