/**
 * The bundled release table always lags behind LXD. A newer release is evaluated by its version number and its measured
 * binary.
 */
import { expect, test } from 'vitest';
import { checkVersionChange } from '../../src/domain/diagnosis/version-change/check-version-change.ts';
import { listLtsSeriesBetween, findTrack } from '../../src/domain/observation/release.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { releaseTable as releases } from '../../src/lxd/data/index.ts';
import { BUILDS } from '../support/observation/builds.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { getPlannedRefusalCodes, planAndFormat, requirePlan } from '../support/decisions/planning.ts';
import { stagedMemberSpec } from '../support/observation/staged.ts';

const retaining = (build, kept) => ({
  build,
  kept: [kept],
  facts: { keptVersions: { [BUILDS[kept].revision]: BUILDS[kept].version } },
});
const buildCluster = (member, overrides = {}, spec = {}) =>
  buildObservation({ members: threeMemberSpecs(member, overrides), ...spec });
const check = (observation, to, published?) =>
  checkVersionChange(observation, diagnose(observation, releases), releases, to, published);

test.each([
  ['5.21.10', { series: '5.21', lts: true, hasFix: true }],
  ['6.9', { series: '6', lts: false }],
  ['6.10.0', { series: '6', lts: true, hasFix: true }],
  ['7.1', { series: '7', lts: false, hasFix: true }],
])('determines the track of %s', (version, track) => {
  expect(findTrack(releases, version)).toMatchObject(track);
});

test('finds LTS series 6 between 5.21 and a later series', () => {
  expect([listLtsSeriesBetween(releases, '5.21', '7'), listLtsSeriesBetween(releases, '5.21', '6')]).toEqual([
    ['6'],
    [],
  ]);
});

test.each([
  ['6.6', '6.10.2', 78],
  ['5.21.5', '5.21.10', 73],
])('recover aligns a %s cluster with one member that auto-refreshed to %s', (from, to, databaseSchema) => {
  const observation = buildCluster({ build: from }, { m1: { build: to, daemon: 'waiting' } }, { databaseSchema });
  for (const request of [{}, { strategy: 'align-revision', to }]) {
    const { stages } = requirePlan(planAndFormat(observation, { releases, ...request }));
    const refreshed = stages.flatMap(({ steps }) => steps).filter(({ call }) => call.kind === 'refresh');
    expect(refreshed.map(({ member, call }) => [member, call.revision])).toEqual(
      ['m2', 'm3'].map((name) => [name, BUILDS[to].revision]),
    );
  }
});

test('a planned downgrade finds an unlisted release that the members retain', () => {
  const request = { releases, strategy: 'planned-downgrade', to: '5.21.9' };
  expect(getPlannedRefusalCodes(planAndFormat(buildCluster(retaining('5.21.10', '5.21.9')), request))).toEqual([]);
});

test('upgrade can downgrade within the LTS releases of series 6, but not below them', () => {
  const downgradeCodes = (to) =>
    getPlannedRefusalCodes(
      planAndFormat(buildCluster({ build: '6.10.2', ...stagedMemberSpec(to) }), { releases, strategy: 'upgrade' }),
    );
  expect(downgradeCodes('6.10.1')).toEqual([]);
  expect(downgradeCodes('6.6')).toContain('crossing-tracks');
});

test('check reads the API extension count from the release table or a retained binary', () => {
  const observation = buildCluster(retaining('5.21.10', '5.21.9'));
  expect(check(observation, '5.21.7')).toMatchObject({ verdict: 'safe', count: 442 });
  expect(check(observation, '5.21.9')).toMatchObject({ verdict: 'safe', count: 450 });
  expect(check(observation, '42900')).toMatchObject({ verdict: 'safe', count: 450 });
});

test.each([
  ['5.21.5', '5.21.11', 'safe'],
  ['5.21.10', '5.21.8', 'safe'],
  ['6.6', '6.10.3', 'safe'],
  ['5.21.5', '6.10.3', 'unknown'],
  ['6.10.2', '5.21.11', 'unsafe'],
])('check from %s to the published %s, which no member has, returns %s without a count', (build, to, verdict) => {
  expect(check(buildCluster({ build }), to, [`${to}-abcdef0`])).toMatchObject({ verdict, count: null });
  expect(check(buildCluster({ build }), to, []).verdict).toBe('unknown');
});
