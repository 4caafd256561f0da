/** The release table is always late. A release after its end is judged by its version number and by its measured binary. */
import { expect, test } from 'vitest';
import { checkVersionChange } from '../../../src/domain/diagnosis/check-move.ts';
import { diagnose } from '../../../src/domain/diagnosis/index.ts';
import { listLtsSeriesBetween, findTrack } from '../../../src/domain/observation/release.ts';
import { releaseTable as releases } from '../../../src/lxd/data/index.ts';
import { BUILDS } from '../../support/builds.ts';
import { observationOf, three } from '../../support/observation.ts';
import { codesOf, plan, requirePlan } from '../../support/planning.ts';
import { staged } from '../../support/staged.ts';

const keeping = (build, kept) => ({
  build,
  kept: [kept],
  facts: { keptVersions: { [BUILDS[kept].revision]: BUILDS[kept].version } },
});
const all = (member, each = {}, spec = {}) => observationOf({ members: three(member, each), ...spec });
const check = (seen, to, published) => checkVersionChange(seen, diagnose(seen, releases), releases, to, published);

test.each([
  ['5.21.10', { series: '5.21', lts: true, hasFix: true }],
  ['6.9', { series: '6', lts: false }],
  ['6.10.0', { series: '6', lts: true, hasFix: true }],
  ['7.1', { series: '7', lts: false, hasFix: true }],
])('the track of %s', (version, track) => {
  expect(findTrack(releases, version)).toMatchObject(track);
});

test('series 6 lies between 5.21 and a later one', () => {
  expect([listLtsSeriesBetween(releases, '5.21', '7'), listLtsSeriesBetween(releases, '5.21', '6')]).toEqual([
    ['6'],
    [],
  ]);
});

test.each([
  ['6.6', '6.10.2', 78],
  ['5.21.5', '5.21.10', 73],
])('recover aligns %s with one member that refreshed itself to %s', (from, to, databaseSchema) => {
  const seen = all({ build: from }, { m1: { build: to, daemon: 'waiting' } }, { databaseSchema });
  for (const asked of [{}, { strategy: 'align-revision', to }]) {
    const { stages } = requirePlan(plan(seen, { releases, ...asked }));
    const refreshed = stages.flatMap(({ steps }) => steps).filter(({ call }) => call.kind === 'refresh');
    expect(refreshed.map(({ member, call }) => [member, call.revision])).toEqual(
      ['m2', 'm3'].map((name) => [name, BUILDS[to].revision]),
    );
  }
});

test('a planned downgrade finds an unlisted release that members keep', () => {
  const asked = { releases, strategy: 'planned-downgrade', to: '5.21.9' };
  expect(codesOf(plan(all(keeping('5.21.10', '5.21.9')), asked))).toEqual([]);
});

test('upgrade goes lower inside the LTS releases of series 6, and not below them', () => {
  const down = (to) => codesOf(plan(all({ build: '6.10.2', ...staged(to) }), { releases, strategy: 'upgrade' }));
  expect(down('6.10.1')).toEqual([]);
  expect(down('6.6')).toContain('crossing-tracks');
});

test('check takes the counts from the table or from a kept binary', () => {
  const seen = all(keeping('5.21.10', '5.21.9'));
  expect(check(seen, '5.21.7')).toMatchObject({ verdict: 'safe', count: 442 });
  expect(check(seen, '5.21.9')).toMatchObject({ verdict: 'safe', count: 450 });
  expect(check(seen, '42900')).toMatchObject({ verdict: 'safe', count: 450 });
});

test.each([
  ['5.21.5', '5.21.11', 'safe'],
  ['5.21.10', '5.21.8', 'safe'],
  ['6.6', '6.10.3', 'safe'],
  ['5.21.5', '6.10.3', 'unknown'],
  ['6.10.2', '5.21.11', 'unsafe'],
])('check from %s to the published %s that no member has: %s, without a count', (build, to, verdict) => {
  expect(check(all({ build }), to, [`${to}-abcdef0`])).toMatchObject({ verdict, count: null });
  expect(check(all({ build }), to, []).verdict).toBe('unknown');
});
