/** An upgrade: which steps in which order, and what stands against it before anybody approves. */
import { describe, expect, test } from 'vitest';
import type { ClusterObservation, StagedFacts } from '../../../src/domain/observation/observation.ts';
import { type PlanInput, planRecovery } from '../../../src/domain/planner/index.ts';
import { BUILDS, type BuildName } from '../../support/builds.ts';
import { NOW, observationOf, three, UNREACHABLE } from '../../support/observation.ts';
import type { MemberSpec, ObservationSpec } from '../../support/observation-spec.ts';
import { codesOf, inputOf, plan, requirePlan, type Told } from '../../support/planning.ts';
import { staged } from '../../support/staged.ts';
import { expectedDowntime, measuredDowntime, predictDowntime } from '../../../src/domain/run/downtime.ts';
import { STEP_TYPES } from '../../../src/lxd/steps/index.ts';

type Member = Omit<MemberSpec, 'name'>;

/** All serve with `from`, and `to` lies ready. */
function ready(
  from: BuildName,
  to: BuildName,
  each: Readonly<Record<string, Member>> = {},
  spec: Partial<ObservationSpec> = {},
): ClusterObservation {
  return observationOf({ members: three({ build: from, ...staged(to) }, each), ...spec });
}

const asked = (seen: ClusterObservation, options: Partial<PlanInput> = {}): Told =>
  plan(seen, { strategy: 'upgrade', ...options });

/** `install-staged m1` for each stage. */
function stagesOf(told: Told): readonly string[] {
  return requirePlan(told).stages.map(
    ({ steps }) => `${steps[0]?.call.kind} ${steps.map(({ member }) => member).join(' ')}`,
  );
}

const batchesOf = (told) => stagesOf(told).flatMap((stage) => /^install-staged (.*)/.exec(stage)?.[1] ?? []);

/** As it is stored, without sentences. */
const stored = (seen) => requirePlan(planRecovery(inputOf(seen, { strategy: 'upgrade' }), STEP_TYPES));

const ALL = 'm1 m2 m3';
const BEFORE = [`back-up ${ALL}`, `check-staged ${ALL}`];
const AFTER = [`await-ready ${ALL}`, `check-resources ${ALL}`, `tidy-upgrade ${ALL}`];

describe('the order', () => {
  test('three voters go one at a time, each checked before the next, with everything prepared before', () => {
    expect(stagesOf(asked(ready('5.21.3', '5.21.4')))).toEqual([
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

  test('the leader goes second to last, and an approved order stays when the leader changes', () => {
    const entry = (name: string) => ({ name, url: null, status: 'Online', message: '' });
    const clusterList = [{ ...entry('m1'), isLeader: true as const }, entry('m2'), entry('m3')];
    const { facts } = staged('5.21.4');
    const seen = ready('5.21.3', '5.21.4', { m3: { facts: { ...facts, clusterList } } });
    expect(batchesOf(asked(seen))).toEqual(['m2', 'm1', 'm3']);
    const approved = requirePlan(asked(ready('5.21.3', '5.21.4')));
    expect(batchesOf(asked(seen, { approved }))).toEqual(['m1', 'm2', 'm3']);
  });

  test.each([
    ['vvvsp', ['m4', 'm5', 'm1', 'm2', 'm3']],
    ['vvvsspp', ['m4', 'm5 m6 m7', 'm1', 'm2', 'm3']],
    ['vvvvv', ['m1', 'm2 m3', 'm4', 'm5']],
    ['vs', ['m2', 'm1']],
  ])('roles %s: non-voters together, and no more voters than the quorum can spare', (roles, expected) => {
    const ROLES = { v: 'voter', s: 'stand-by', p: 'spare' };
    const members = roles.split('').map((_, at) => ({ name: `m${at + 1}`, build: '5.21.3', ...staged('5.21.4') }));
    const seen = observationOf({ members });
    const raft = seen.members.map(({ member, facts }, at) => {
      return { id: at + 1, name: member, address: facts.clusterAddress, role: ROLES[roles[at]] };
    });
    const withRoles = seen.members.map((one) => ({ ...one, facts: { ...one.facts, raft } }));
    expect(batchesOf(asked({ ...seen, members: withRoles }))).toEqual(expected);
  });

  test('who has it already is not asked again', () => {
    const m1: Member = { build: '5.21.4', daemon: 'waiting' };
    expect(batchesOf(asked(ready('5.21.3', '5.21.4', { m1 })))).toEqual(['m2', 'm3']);
  });

  test('down inside an LTS track, held from then on; the rows are corrected where that LXD would fail', () => {
    const stages = stagesOf(asked(ready('5.21.4', '5.21.2', { m1: { facts: { ...staged('5.21.2').facts } } })));
    expect(stages.filter((stage) => /install|patch|refreshed/.test(stage))).toEqual([
      `install-staged ${ALL}`,
      `check-refreshed ${ALL}`,
      `write-patch ${ALL}`,
      `remove-patch ${ALL}`,
    ]);
    expect(stagesOf(asked(ready('5.21.5', '5.21.4')))).toContain('check-upgraded m1');
  });

  test('a member that waits for others with the new one can go back with them', () => {
    const m1: Member = { build: '6.6', daemon: 'waiting' };
    expect(stagesOf(asked(ready('6.1', '6.1', { m1 }, { databaseSchema: 73 })))).toContain('install-staged m1');
  });
});

test('a first member that fails with the new LXD goes back to that of the others, and nothing else is planned there', () => {
  const m1: Member = { build: '6.6', daemon: 'crash-looping' };
  const seen = ready('6.1', '6.1', { m1 }, { databaseSchema: 73 });
  expect(stagesOf(asked(seen, { to: BUILDS['6.1'].revision }))).toContain('install-staged m1');
  expect(codesOf(asked(seen))).toContain('recover-first');
  const before = observationOf({ members: three({ build: '6.1' }, { m1 }), databaseSchema: 73 });
  expect(codesOf(asked(before, { to: BUILDS['6.1'].revision }))).toEqual(['not-staged']);
});

test('the plan names a cohort that an aborted upgrade has yet to restore', () => {
  const m2 = { facts: { ...staged('5.21.4').facts, isCohortDue: true } };
  const { afterwards } = requirePlan(asked(ready('5.21.3', '5.21.4', { m2 }))).upgrade;
  expect(afterwards.map(({ inCohort }) => inCohort)).toEqual([false, true, false]);
});

test('the plan says what was measured on the files that lie there, so that the approval covers it', () => {
  const told = requirePlan(asked(ready('5.21.3', '6.6'), { channel: '6/stable' }));
  expect(told.upgrade).toEqual({
    from: ['5.21.3-75def3c'],
    version: '6.6-4c5d6e7',
    builds: [{ architecture: 'x86_64', revision: '38700', sha256: '38700'.padEnd(64, '0') }],
    extensions: { before: 402, after: 448 },
    schema: { before: 73, after: 78 },
    channel: '6/stable',
    hold: false,
    afterwards: ['m1', 'm2', 'm3'].map((member) => ({ member, channel: '6/stable', inCohort: false, held: true })),
  });
  expect(told.baseline.databaseSchema).toBe(78);
  expect(told.outage).toContain('20 to 60 s');
  expect(told.irreversible.join(' ')).toContain('schema 78');
  expect(told.rollback).toContain('/lxd upgrade prod --to 32455');
  expect(told.instances).toContain('keep running');
});

describe('what stands against it', () => {
  const with4 = (other: Partial<StagedFacts>) => ready('5.21.3', '5.21.4', { m2: staged('5.21.4', other) });
  const m3 = (member: Member) => ready('5.21.3', '5.21.4', { m3: member });

  test.each<[string, ClusterObservation, readonly string[]]>([
    ['nothing is staged', observationOf({ members: three({ build: '5.21.3' }) }), ['not-staged']],
    ['one lacks it', m3({ facts: { staged: null } }), ['not-staged']],
    ['all have it', ready('5.21.4', '5.21.4'), ['in-step']],
    ['another file on one of them', with4({ sha256: 'f'.repeat(64) }), ['unknown-version']],
    ['its base is missing', with4({ hasBase: false }), ['base-missing']],
    ['snapd is too old', with4({ isSnapdTooOld: true }), ['snapd-too-old']],
    ['the certificate has expired', with4({ certificateUntil: NOW - 1 }), ['certificate-expired']],
    ['it knows a lower schema', ready('6.6', '6.1', {}, { databaseSchema: 78 }), ['schema-newer', 'crossing-tracks']],
    ['it leaves a track out', ready('5.0.5', '6.6'), ['crossing-tracks']],
    ['it is lower outside an LTS track', ready('6.6', '6.6', {}, {}), ['in-step']],
  ])('%s', (_, seen, codes) => {
    expect(codesOf(asked(seen))).toEqual(codes);
  });

  test('a member that is off, or down, is known before anything is staged', () => {
    const off = observationOf({ members: three({ build: '5.21.3' }, { m3: { reach: UNREACHABLE } }) });
    expect(codesOf(asked(off))).toContain('member-unreachable');
    const down = observationOf({ members: three({ build: '5.21.3' }, { m3: { daemon: 'stopped' } }) });
    expect(codesOf(asked(down))).toContain('recover-first');
  });

  test('buckets on members’ disks, from 6.8 on', () => {
    const with68 = staged('6.6', { version: '6.8-abc', localBuckets: 2 });
    expect(codesOf(asked(ready('6.1', '6.6', { m1: with68, m2: with68, m3: with68 })))).toEqual(['local-buckets']);
    const unread = staged('6.6', { version: '6.8-abc', localBuckets: null });
    expect(codesOf(asked(ready('6.1', '6.6', { m1: unread, m2: unread, m3: unread })))).toEqual(['probe-incomplete']);
    const with67 = staged('6.6', { version: '6.7-abc', localBuckets: 2 });
    expect(asked(ready('6.1', '6.6', { m1: with67, m2: with67, m3: with67 })).kind).toBe('plan');
  });

  test('another version than the one that was asked for', () => {
    const seen = ready('5.21.3', '5.21.4');
    for (const to of ['38767', '5.21.4', '5.21.4-aee7e08']) expect(asked(seen, { to }).kind, to).toBe('plan');
    expect(codesOf(asked(seen, { to: '5.21.5' }))).toEqual(['not-staged']);
    expect(codesOf(asked(observationOf({ members: three({ build: '5.21.3' }) }), { to: '32455' }))).toEqual([
      'in-step',
    ]);
  });
});

test.each<[Partial<StagedFacts>, string]>([
  [{ hasBase: false }, 'Bring that snap onto these members. Then read it again: /lxd status prod'],
  [
    { certificateUntil: NOW - 1 },
    'Renew the certificate: lxc cluster update-certificate. Then read it again: /lxd status prod',
  ],
])('a refusal leads on: %j', (other, next) => {
  const told = asked(ready('5.21.3', '5.21.4', { m2: staged('5.21.4', other) }));
  expect(told.kind === 'refusal' && told.refusal.next).toBe(next);
});

test('it is no way out of trouble: nothing recommends it, nor names it beside the others', () => {
  const told = plan(ready('5.21.3', '5.21.4'));
  expect(told.alternatives.map(({ strategy }) => strategy)).not.toContain('upgrade');
});

describe('preflight from the staged snap', () => {
  const withStaged = (facts) => observationOf({ members: three({ build: '5.21.3', ...staged('5.21.4', facts) }) });
  const ZFS = { tools: ['2.2', '2.3', '2.4'], module: '2.1.5-1ubuntu6', pools: 1, isExternal: false };
  /** The installed LXD has these extensions, and the staged one does not. */
  const without = (seen, names) => ({
    ...seen,
    members: seen.members.map((one) => {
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
  ])('ZFS 2.1 against tools from 2.2 on, with %j: %j', (other, codes) => {
    expect(codesOf(asked(withStaged({ zfs: { ...ZFS, ...other } })))).toEqual(codes);
  });

  test('an old kernel and MicroCloud are warnings', () => {
    const { warnings } = stored(
      withStaged({ kernel: '5.15.0-91-generic', kernelWanted: '6.8', companions: ['microovn'] }),
    );
    expect(warnings.slice(0, 2)).toEqual([
      { code: 'kernel-old', members: ['m1', 'm2', 'm3'], wanted: '6.8' },
      { code: 'microcloud', snaps: ['microovn'] },
    ]);
    const newer = stored(withStaged({ kernel: '6.14.0-15-generic', kernelWanted: '6.8' }));
    expect(newer.warnings.map(({ code }) => code)).not.toContain('kernel-old');
  });

  test('healing that the new LXD lacks is turned off, not restored, and listed as lost', () => {
    const settings = { offlineThresholdS: null, healingThresholdS: 300, shutdownTimeoutMin: null };
    const { kept, facts } = staged('5.21.4');
    const seen = observationOf({ members: three({ build: '5.21.3', kept, facts: { ...facts, settings } }) });
    expect(stagesOf(asked(seen)).filter((stage) => stage.startsWith('healing'))).toHaveLength(2);
    const lacking = without(seen, ['cluster_healing']);
    expect(stagesOf(asked(lacking)).filter((stage) => stage.startsWith('healing'))).toEqual(['healing-off m1']);
    expect(stored(lacking).irreversible[0]).toEqual({ code: 'healing-removed' });
    expect(stored(lacking).warnings.map(({ code }) => code)).not.toContain('healing');
  });

  test('a lost extension is listed, and named as a lost feature only where it is in use', () => {
    const lastingOf = (uses) =>
      stored(without(withStaged({ nvidiaRuntimeUses: uses }), ['nvidia_runtime'])).irreversible;
    const listed = { code: 'extensions-removed', names: ['nvidia_runtime'] };
    expect(lastingOf(0)).toEqual([listed]);
    expect(lastingOf(4)).toEqual([{ code: 'nvidia-removed', uses: 4 }, listed]);
  });
});

test('the hold follows the preparation, on members without one of their own', () => {
  const snap = { ...ready('5.21.3', '5.21.4').members[1].facts.snap, held: false };
  const seen = ready('5.21.3', '5.21.4', { m2: { facts: { ...staged('5.21.4').facts, snap } } });
  expect(stagesOf(asked(seen, { hold: true })).slice(2, 4)).toEqual([`prepare-upgrade ${ALL}`, 'hold-refreshes m2']);
  expect(stagesOf(asked(seen, { hold: false }))).not.toContain('hold-refreshes m2');
});

describe('downtime', () => {
  const planOf = (...args) => stored(ready(...args));
  const step = (id, member, startedAt, endedAt, values) => ({
    id,
    member,
    startedAt,
    endedAt,
    note: { code: 'answer', values },
  });
  /** The last member stops at 41 s, and m2 is the first to answer, at 49 s. */
  const runOf = (planned, { lastInstall = { 'stopped-ms-ago': '7000' }, waitFrom = 48_000, waited = 'yes' } = {}) => ({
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

  test('is measured from the last stop to the first answer', () => {
    expect(measuredDowntime(runOf(planOf('5.21.3', '5.21.4')))).toBe(8_000);
  });

  test('is known from the last installation alone where that saw the first answer', () => {
    const lastInstall = { 'stopped-ms-ago': '7000', 'answered-ms-ago': '500' };
    expect(measuredDowntime(runOf(planOf('5.21.3', '5.21.4'), { lastInstall, waitFrom: 130_000, waited: 'no' }))).toBe(
      6_500,
    );
  });

  test('is not reported where a time is missing, or the wait began late', () => {
    const full = planOf('5.21.3', '5.21.4');
    expect(measuredDowntime(runOf(full, { lastInstall: {} }))).toBeNull();
    expect(measuredDowntime(runOf(full, { waitFrom: 130_000, waited: 'no' }))).toBeNull();
  });

  test('is predicted only for and from a full upgrade without a patch', () => {
    const full = planOf('5.21.3', '5.21.4');
    const patched = planOf('5.21.4', '5.21.2');
    const partial = planOf('5.21.3', '5.21.4', { m1: { build: '5.21.4', daemon: 'waiting' } });
    const others = [runOf(patched, { waitFrom: 90_000 }), runOf(partial, { waitFrom: 60_000 })];
    expect([full, patched, partial].map(expectedDowntime)).toEqual(['restart', 'patch', 'partial']);
    expect(predictDowntime(full, [...others, runOf(full)])).toBe(8_000);
    expect([predictDowntime(full, others), predictDowntime(patched, [runOf(full)])]).toEqual([null, null]);
  });
});
