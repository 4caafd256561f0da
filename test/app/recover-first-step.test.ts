/** Plain `recover` when the first step of the remediation list is a start that only a person can do. */
import { expect, onTestFinished, test } from 'vitest';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { createWorld, only } from './world.ts';

test('says what blocks the recovery, and not that a recovery must come first', async () => {
  const members = threeMemberSpecs({ build: '5.21.2', daemon: 'waiting' }, { m3: { daemon: 'stopped' } });
  const world = createWorld({ observation: buildObservation({ members, rows: 402, source: 'disk' }) });
  onTestFinished(() => world.close());

  const refusal = only(await world.type('alice', 'recover prod'), 'refusal');

  expect(refusal.reasons.map(({ code }) => code)).toEqual(['nobody-crash-loops']);
  expect(refusal.next).toMatch(/^Start LXD on m3/);
});
