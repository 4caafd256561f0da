/** What is kept as JSON beside a run comes back whole. Damage is passed over where it only informs, and stops what rests on it. */
import { expect, test } from 'vitest';
import { findRecommendation } from '../../src/app/run/recommendation.ts';
import { loadRunStart } from '../../src/engine/admission/start-record.ts';

const holding = (text) => ({ getMeta: async () => text });
const baseline = {
  targets: [{ member: 'm1', rowId: 1, extensions: 387, schema: 73 }],
  databaseSchema: 73,
  instances: [{ member: 'm1', pids: [7] }],
  lxcfs: [
    { member: 'm1', pid: 5, serves: [7] },
    { member: 'm2', pid: null },
  ],
  changes: [{ member: 'm1', ids: ['12'] }],
};
const START = JSON.stringify({ baseline, heartbeats: { m1: 1 }, pids: { m1: null } });

test('the start of a run comes back as it was', async () => {
  expect(await loadRunStart(holding(START), { id: 'r1' })).toEqual(JSON.parse(START));
});

test.each([START.slice(0, -1), START.replace('387', '"387"'), START.replace('"instances"', '"x"')])(
  'no end is judged against a damaged start (%#)',
  async (text) => {
    await expect(loadRunStart(holding(text), { id: 'r1' })).rejects.toThrow('the start of r1 is damaged');
  },
);

test.each(['{', 'null', '{"recommended":true}'])(
  'a plan whose recommendation reads %s is shown without one',
  async (text) => {
    expect(await findRecommendation(holding(text), 'r1')).toEqual({ recommended: false, alternatives: [] });
  },
);

test('a strategy of a later Lockstep is left out of the other ways', async () => {
  const [known, later] = ['rollback', 'later'].map((strategy) => ({ strategy, possible: false, why: 'No.' }));
  const text = JSON.stringify({ recommended: true, alternatives: [later, known] });
  expect(await findRecommendation(holding(text), 'r1')).toEqual({ recommended: true, alternatives: [known] });
});
