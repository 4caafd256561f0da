/** The alerts that monitoring sends even during a run, and how it treats dead members and stale entries. */
import { expect, test } from 'vitest';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { assessDiagnosis } from '../../../src/domain/watch/assessment.ts';
import { decideNotifications } from '../../../src/domain/watch/decide.ts';
import type { WatchConditions } from '../../../src/domain/watch/pass.ts';
import { INITIAL_WATCH_STATE } from '../../../src/domain/watch/watch-state.ts';
import { buildRecovered, buildSecondCluster, SILENT, withDeclared } from '../../support/observation/dead-members.ts';
import { buildObservation, NOW, threeMemberSpecs } from '../../support/observation/observation.ts';
import { RELEASES } from '../../support/observation/releases.ts';
import { play, times, formatKey } from './support.ts';
import { advanceBy } from '../../support/decisions/problem-record.ts';
import { EMPTY_RECORD } from '../../../src/domain/problems/record.ts';

const DEAD = ['m2', 'm3'];
const QUIET = withDeclared(buildRecovered(), DEAD);
const RETURNED = withDeclared(buildRecovered({ daemon: 'waiting' }), DEAD);

const WHOLE_CLUSTER = { members: new Map(['m1', ...DEAD].map((member) => [member, 'host'])), changesVersions: false };

function watch(observations: readonly ClusterObservation[], conditions: Partial<WatchConditions> = {}) {
  let state = INITIAL_WATCH_STATE;
  let record = EMPTY_RECORD;
  const sent = observations.flatMap((observation, index) => {
    const at = NOW + index * 60_000;
    const change = advanceBy({ ...observation, endedAt: at }, record);
    record = change.record;
    const assessment = assessDiagnosis(change.diagnosis, at, conditions.awaitsRun ? WHOLE_CLUSTER : null);
    const decision = decideNotifications(state, record, assessment, { incident: null, ...conditions });
    state = decision.state;
    return decision.notifications.flatMap((one) => (one.alerts ?? one.warnings)?.map(formatKey) ?? one.kind);
  });
  return { sent, state };
}

test('LXD on a dead member is reported during a run, and the stopped survivor is not', () => {
  const members = threeMemberSpecs({}, { m1: { daemon: 'stopped' }, m2: { daemon: 'waiting' }, m3: SILENT });
  const observation = withDeclared(buildObservation({ members }), DEAD, { isRunOpen: true });
  expect(watch([observation, observation, observation], { awaitsRun: true }).sent).toEqual(['dead-member-running@m2']);
});

test('a split is reported during a run, even if no member was declared dead', () => {
  const split = buildSecondCluster();
  expect(watch([split, split], { awaitsRun: true }).sent).toEqual(['cluster-split@m1,m2,m3']);
});

test('a mute also holds during a run', () => {
  expect(watch([RETURNED, RETURNED], { awaitsRun: true, isMuted: true }).sent).toEqual([]);
});

test('a member that returns a second time is reported again', () => {
  expect(watch([RETURNED, RETURNED, RETURNED, QUIET, RETURNED, RETURNED]).sent).toEqual([
    'dead-member-running@m2',
    'dead-member-running@m2',
  ]);
});

test('stale entries do not hold back the all-clear', () => {
  const removed = withDeclared(buildRecovered(SILENT, SILENT, { m2: null, m3: null }), DEAD, { isRemoved: true });
  expect(watch([RETURNED, RETURNED, removed, removed]).sent).toEqual(['dead-member-running@m2', 'over']);
});

test('a probe that is incomplete on a member that works is reported only after the run', () => {
  const facts = { unit: null, failedParts: [{ part: 'unit', reason: 'timeout', text: '' }] };
  const triage = diagnose(buildObservation({ members: threeMemberSpecs({}, { m3: { facts } }) }), RELEASES);
  const listKinds = (scope) => {
    const { out, warnings } = assessDiagnosis(triage, NOW, scope);
    return [...out, ...warnings].map(({ kind }) => kind);
  };
  expect(listKinds({ members: new Map([['m2', 'instances']]), changesVersions: false })).toEqual([]);
  expect(listKinds(null)).toEqual(['probe-incomplete']);
});

test.for([
  { repaired: ['m2', 'm3'], said: [] },
  { repaired: ['m3'], said: ['3: back m2'] },
])('while a run repairs $repaired, monitoring says $said about the return of m2', ({ repaired, said }) => {
  const assess = (overrides, scope) =>
    assessDiagnosis(diagnose(buildObservation({ members: threeMemberSpecs({}, overrides) }), RELEASES), NOW, scope);
  const stopped = { daemon: 'stopped' };
  const scope = { members: new Map(repaired.map((member) => [member, 'daemon'])), changesVersions: false };
  const during = { ...assess({ m3: stopped }, scope), awaitsRun: true, holdsIncident: true, hidden: ['m3'] };
  const played = play([...times(2, assess({ m2: stopped, m3: stopped }, null)), ...times(2, during)]);
  expect(played.said).toEqual([expect.stringMatching(/^1: mention /), ...said]);
});
