/**
 * Reading the JSON that is stored alongside a run. Corrupt data is ignored if it is only informational, and causes an
 * error if verification depends on it.
 */
import { expect, test } from 'vitest';
import { findRecommendation } from '../../src/app/run/recommendation.ts';
import { loadRunStart } from '../../src/engine/admission/start-record.ts';

const storeWith = (text) => ({ getMeta: () => text });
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
const START = JSON.stringify({
  baseline,
  heartbeats: { m1: 1 },
  pids: { m1: null },
  stops: { online: ['m1'], impaired: ['m3'] },
  bootIds: { m1: 'b1' },
  instances: [],
});

test('the stored start state of a run is read back unchanged', async () => {
  expect(loadRunStart(storeWith(START), { id: 'r1' })).toEqual(JSON.parse(START));
});

test('a start state without the newer fields still opens', async () => {
  const stored = { baseline, heartbeats: {}, pids: {} };
  expect(loadRunStart(storeWith(JSON.stringify(stored)), { id: 'r1' })).toEqual({
    ...stored,
    stops: { online: [], impaired: [] },
    bootIds: {},
    instances: [],
  });
});

test.each([START.slice(0, -1), START.replace('387', '"387"'), START.replace('"instances"', '"x"')])(
  'a corrupt start state throws instead of being used for verification (%#)',
  (text) => {
    expect(() => loadRunStart(storeWith(text), { id: 'r1' })).toThrow('start state of run r1 is corrupt');
  },
);

test.each(['{', 'null', '{"recommended":true}'])(
  'a stored recommendation of %s is treated as missing',
  async (text) => {
    expect(findRecommendation(storeWith(text), 'r1')).toEqual({ recommended: false, alternatives: [] });
  },
);

test('a strategy from a newer Lockstep version is omitted from the alternatives', async () => {
  const [known, unknown] = ['rollback', 'later'].map((strategy) => ({ strategy, possible: false, why: 'No.' }));
  const text = JSON.stringify({ recommended: true, alternatives: [unknown, known] });
  expect(findRecommendation(storeWith(text), 'r1')).toEqual({ recommended: true, alternatives: [known] });
});
