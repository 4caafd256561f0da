/** An upgrade: which steps in which order, and what stands against it before anybody approves. */
import { describe, expect, test } from 'vitest';
import type { ClusterObservation, StagedFacts } from '../../../src/domain/facts/observation.ts';
import type { PlanInput } from '../../../src/domain/planner/index.ts';
import { BUILDS, type BuildName } from '../../support/builds.ts';
import { NOW, observationOf, three, UNREACHABLE } from '../../support/observation.ts';
import type { MemberSpec, ObservationSpec } from '../../support/observation-spec.ts';
import { codesOf, plan, requirePlan, type Told } from '../../support/planning.ts';
import { staged } from '../../support/staged.ts';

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

const ALL = 'm1 m2 m3';
const BEFORE = [`back-up ${ALL}`, `check-staged ${ALL}`];
const AFTER = [`await-ready ${ALL}`, `tidy-upgrade ${ALL}`];

describe('the order', () => {
  test('one member alone, then all others at once, with everything prepared before', () => {
    expect(stagesOf(asked(ready('5.21.3', '5.21.4')))).toEqual([
      ...BEFORE,
      `prepare-upgrade ${ALL}`,
      'install-staged m1',
      'check-upgraded m1',
      'install-staged m2 m3',
      ...AFTER,
    ]);
  });

  test('the first is not the one that leads the database', () => {
    const entry = (name: string) => ({ name, url: null, status: 'Online', message: '' });
    const clusterList = [{ ...entry('m1'), isLeader: true as const }, entry('m2'), entry('m3')];
    const { facts } = staged('5.21.4');
    const seen = ready('5.21.3', '5.21.4', { m3: { facts: { ...facts, clusterList } } });
    expect(stagesOf(asked(seen))).toContain('install-staged m2');
    expect(stagesOf(asked(seen))).toContain('install-staged m1 m3');
    const approved = requirePlan(asked(ready('5.21.3', '5.21.4')));
    expect(stagesOf(asked(seen, { approved }))).toContain('install-staged m1');
  });

  test('who has it already is not asked again, and then nobody goes alone', () => {
    const m1: Member = { build: '5.21.4', daemon: 'waiting' };
    expect(stagesOf(asked(ready('5.21.3', '5.21.4', { m1 })))).toContain('install-staged m2 m3');
  });

  test('down inside an LTS track, held from then on; the rows are corrected where that LXD would fail', () => {
    const stages = stagesOf(asked(ready('5.21.4', '5.21.2', { m1: { facts: { ...staged('5.21.2').facts } } })));
    expect(stages.filter((stage) => /install|patch|refreshed/.test(stage))).toEqual([
      `install-staged ${ALL}`,
      `check-refreshed ${ALL}`,
      'write-patch m1',
      'await-patch-consumed m1',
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

test('the plan says what was measured on the files that lie there, so that the approval covers it', () => {
  const told = requirePlan(asked(ready('5.21.3', '6.6'), { channel: '6/stable' }));
  expect(told.upgrade).toEqual({
    from: ['5.21.3-75def3c'],
    version: '6.6-4c5d6e7',
    builds: [{ architecture: 'x86_64', revision: '38700', sha256: '38700'.padEnd(64, '0') }],
    extensions: { before: 402, after: 448 },
    schema: { before: 73, after: 78 },
    channel: '6/stable',
  });
  expect(told.baseline.databaseSchema).toBe(78);
  expect(told.outage).toContain('about 20 to 60 s');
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
