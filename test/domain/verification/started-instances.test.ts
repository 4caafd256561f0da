/** Tests the report of instances that started during a run. */
import { expect, test } from 'vitest';
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import type { Baseline } from '../../../src/domain/plan/baseline.ts';
import { listStartedInstances } from '../../../src/domain/verification/started-instances.ts';
import { formatAutoStarted } from '../../../src/messages/runs/verification.ts';
import { buildFinalObservation } from '../../support/decisions/verification.ts';
import { UNREACHABLE } from '../../support/observation/observation.ts';
import { downgradedAll, planAndFormat, requirePlan } from '../../support/decisions/planning.ts';
import { SNAP_LXD } from '../../../src/domain/observation/packaging.ts';

type Running = readonly (readonly [pid: number, name: string])[];

function instances(list: Running) {
  return { facts: { instances: { running: list.map(([pid, name]) => ({ pid, name })) } } };
}

function buildBaseline(byMember: Readonly<Record<string, Running>> = {}): Baseline {
  const members = Object.fromEntries(Object.entries(byMember).map(([name, list]) => [name, instances(list)]));
  return requirePlan(planAndFormat(downgradedAll(members))).baseline;
}

function running(byMember: Readonly<Record<string, Running>>): ClusterObservation {
  return buildFinalObservation(
    Object.fromEntries(Object.entries(byMember).map(([name, list]) => [name, instances(list)])),
  );
}

function formatStartedSince(baseline: Baseline, observation: ClusterObservation, plan = {}): string {
  return formatAutoStarted(
    listStartedInstances({ baseline, instancesStopped: 0, stages: [], ...plan }, observation),
    SNAP_LXD,
  );
}

const numbered = (count: number): Running => Array.from({ length: count }, (_, index) => [index + 1, `c${index + 1}`]);

test('reports nothing if no instance started', () => {
  expect(formatStartedSince(buildBaseline(), buildFinalObservation())).toBe('');
  const web: Running = [[7, 'web']];
  expect(formatStartedSince(buildBaseline({ m1: web }), running({ m1: web }))).toBe('');
  expect(formatStartedSince(buildBaseline({ m1: web }), buildFinalObservation())).toBe('');
});

test('names a started instance and its member', () => {
  const observation = running({
    m1: [
      [7, 'web'],
      [8, 'db'],
    ],
  });
  expect(formatStartedSince(buildBaseline({ m1: [[7, 'web']] }), observation)).toMatch(/ 1 instance [^:]*: m1: db\.$/);
});

test.for([
  ['restarted', { instancesStopped: 1 }],
  ['migrated live', { stages: [{ steps: [{ call: { kind: 'evacuate' } }] }] }],
])('does not call an instance new that the run has %s', ([, plan]) => {
  expect(formatStartedSince(buildBaseline({ m1: [[7, 'web']] }), running({ m2: [[8, 'web']] }), plan)).toBe('');
});

test('treats the same PID on another member as a different process', () => {
  expect(formatStartedSince(buildBaseline({ m1: [[7, 'web']] }), running({ m2: [[7, 'db']] }))).toMatch(
    / 1 instance [^:]*: m2: db\.$/,
  );
});

test('counts instances across members and skips members that are unreachable or could not be read', () => {
  const observation = running({
    m1: [
      [7, 'web'],
      [8, 'db'],
    ],
    m3: [[9, 'ci']],
  });
  expect(formatStartedSince(buildBaseline(), observation)).toMatch(/ 3 instances [^:]*: m1: web, db; m3: ci\.$/);
  const partial = buildFinalObservation({
    m1: instances([[7, 'web']]),
    m2: { reach: UNREACHABLE },
    m3: { facts: { instances: null } },
  });
  expect(formatStartedSince(buildBaseline(), partial)).toMatch(/ 1 instance [^:]*: m1: web\.$/);
});

test('takes no instance for new on a member whose earlier instances are unknown', () => {
  expect(formatStartedSince({ ...buildBaseline(), instances: [] }, running({ m1: [[7, 'web']] }))).toBe('');
});

test('shows ten names per member and counts the rest', () => {
  const ten = numbered(10)
    .map(([, name]) => name)
    .join(', ');
  expect(formatStartedSince(buildBaseline(), running({ m1: numbered(10) }))).toMatch(
    new RegExp(` 10 instances [^:]*: m1: ${ten}\\.$`),
  );
  expect(formatStartedSince(buildBaseline(), running({ m1: numbered(13) }))).toMatch(
    new RegExp(` 13 instances [^:]*: m1: ${ten} and 3 more\\.$`),
  );
});

test('truncates a name to the maximum length that LXD allows', () => {
  const observation = running({ m1: [[7, 'x'.repeat(64)]] });
  expect(formatStartedSince(buildBaseline(), observation)).toContain(`m1: ${'x'.repeat(63)}.`);
});
