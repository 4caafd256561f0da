/** What is counted of a look and of a step. */
import { afterEach, expect, test } from 'vitest';
import { toProbeSample, toStepSample } from '../../src/app/status/figures.ts';
import { diagnose } from '../../src/domain/diagnosis/index.ts';
import { observationOf } from '../support/observation.ts';
import { RELEASES } from '../support/releases.ts';
import { createWorld } from './world.ts';

const HEALTHY = { members: [{ name: 'm1' }, { name: 'm2' }, { name: 'm3' }] };
const UNREACHED = {
  members: [{ name: 'm1' }, { name: 'm2' }, { name: 'm3', reach: { kind: 'unreachable', text: '' } }],
};
const worlds = [];

afterEach(async () => {
  for (const world of worlds.splice(0)) await world.close();
});

function figuresOf(spec) {
  const observation = observationOf(spec);
  return toProbeSample(observation, diagnose(observation, RELEASES));
}

test('a cluster is in step when every member serves and nothing is found that puts it out', () => {
  expect(figuresOf(HEALTHY)).toMatchObject({ isInStep: true, isComplete: true });
  expect(figuresOf({ ...HEALTHY, rows: 9999 })).toMatchObject({ isInStep: false, isComplete: true });
  expect(figuresOf(UNREACHED)).toMatchObject({ isInStep: false, isComplete: false });
});

test('that all is well is no finding', () => {
  expect(figuresOf(HEALTHY).findings.map(({ kind }) => kind)).not.toContain('in-step');
  expect(figuresOf(UNREACHED).findings.map(({ kind }) => kind)).toContain('member-unreachable');
});

test('a look that somebody asks for is counted', async () => {
  const looks = [];
  const world = createWorld({ observation: observationOf(HEALTHY) });
  worlds.push(world);
  Object.assign(world.deps, { metrics: { recordProbe: (look) => looks.push(look), recordStep: () => undefined } });
  await world.type('alice', 'status prod');
  expect(looks.map(({ cluster, members }) => [cluster, members.length])).toEqual([['prod', 3]]);
});

test('a step counts with its kind and the time that it took, and a person’s word does not', () => {
  const step = { id: '2-back-up', member: 'm1', state: 'done', startedAt: 1000, endedAt: 4000 };
  const run = { steps: [{ ...step, member: 'm2', endedAt: null }, step] };
  const change = { step: '2-back-up', member: 'm1' };
  expect(toStepSample(run, change)).toEqual({ kind: 'back-up', state: 'done', tookMs: 3000 });
  expect(toStepSample(run, { ...change, member: 'm2' })).toBeNull();
  expect(toStepSample(run, { ...change, takenBy: 'bob' })).toBeNull();
});
