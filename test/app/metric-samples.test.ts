/** The metric samples that are recorded for a probe and for a step. */
import { afterEach, expect, test } from 'vitest';
import { toProbeSample, toStepSample } from '../../src/app/problems/metric-samples.ts';
import { buildObservation } from '../support/observation/observation.ts';
import { createWorld } from './world.ts';
import { computeMemberStates } from '../../src/app/problems/member-states.ts';
import { advanceBy } from '../support/decisions/problem-record.ts';

const HEALTHY = { members: [{ name: 'm1' }, { name: 'm2' }, { name: 'm3' }] };
const UNREACHABLE = {
  members: [{ name: 'm1' }, { name: 'm2' }, { name: 'm3', reach: { kind: 'unreachable', text: '' } }],
};
const worlds = [];

afterEach(async () => {
  for (const world of worlds.splice(0)) await world.close();
});

function computeSample(spec) {
  const observation = buildObservation(spec);
  const { record, diagnosis } = advanceBy(observation);
  return toProbeSample(observation, record, computeMemberStates(observation, diagnosis));
}

test('a cluster counts as healthy if every member is online and there is no version skew', () => {
  expect(computeSample(HEALTHY)).toMatchObject({ isHealthy: true, isComplete: true });
  expect(computeSample({ ...HEALTHY, rows: 9999 })).toMatchObject({ isHealthy: false, isComplete: true });
  expect(computeSample(UNREACHABLE)).toMatchObject({ isHealthy: false, isComplete: false });
});

test('the finding for a healthy cluster is not counted as a finding', () => {
  expect(computeSample(HEALTHY).findings.map(({ kind }) => kind)).not.toContain('in-step');
  expect(computeSample(UNREACHABLE).findings.map(({ kind }) => kind)).toContain('member-unreachable');
});

test('a probe that a user requests is counted', async () => {
  const samples = [];
  const world = createWorld({ observation: buildObservation(HEALTHY) });
  worlds.push(world);
  Object.assign(world.deps, {
    metrics: { recordProbe: (sample) => samples.push(sample), recordStep: () => undefined },
  });
  await world.type('alice', 'status prod');
  expect(samples.map(({ cluster, members }) => [cluster, members.length])).toEqual([['prod', 3]]);
});

test('a finished step is counted with its kind and duration, unless it was marked as done manually', () => {
  const step = { id: '2-back-up', member: 'm1', state: 'done', startedAt: 1000, endedAt: 4000 };
  const run = { steps: [{ ...step, member: 'm2', endedAt: null }, step] };
  const change = { step: '2-back-up', member: 'm1' };
  expect(toStepSample(run, change)).toEqual({ kind: 'back-up', state: 'done', tookMs: 3000 });
  expect(toStepSample(run, { ...change, member: 'm2' })).toBeNull();
  expect(toStepSample(run, { ...change, takenBy: 'bob' })).toBeNull();
});
