import { expect, test } from 'vitest';
import { dropRepetitions } from '../../src/messages/story/repetitions.ts';

const NONE = { count: 0, names: [] };
const NO_IMPACT = { code: 'impact', down: NONE, duplicated: NONE, unknown: NONE, unmanaged: NONE };
const ENDED = { code: 'ended', as: 'succeeded' };

const ENTRIES = {
  skew: { kind: 'finding-appeared', finding: 'stale-counter', text: 'Skew' },
  full: { kind: 'finding-appeared', finding: 'disk-low', text: 'Full' },
  'opened. Skew.': { kind: 'incident-opened', says: [{ code: 'incident-opened', title: 'Skew' }] },
  online: { kind: 'member-state', state: 'serving' },
  'online long before': { kind: 'member-state', state: 'serving', happenedAt: -300_000 },
  'online elsewhere': { kind: 'member-state', state: 'serving', incident: 'i2' },
  cleared: { kind: 'finding-cleared', finding: 'stale-counter' },
  healthy: { kind: 'finding-appeared', finding: 'in-step' },
  unaffected: { kind: 'note', says: [NO_IMPACT] },
  'c1 down': { kind: 'note', says: [{ ...NO_IMPACT, down: { count: 1, names: ['c1'] } }] },
  succeeded: { kind: 'run-ended', says: [ENDED] },
  unverified: { kind: 'run-ended', says: [{ ...ENDED, as: 'accepted' }] },
  'still open': { kind: 'run-ended', says: [ENDED, { code: 'not-in-step' }] },
  mitigated: { kind: 'incident-mitigated' },
  'mitigated by Ada': { kind: 'incident-mitigated', actor: 'console:ada' },
};

function show(lines: readonly string[]): readonly string[] {
  const events = lines.map((line) => {
    const entry = { cluster: 'prod', incident: 'i1', actor: 'lockstep', happenedAt: 0, ...ENTRIES[line] };
    return { entry, at: entry.happenedAt, line };
  });
  return dropRepetitions(events).map(({ line }) => line);
}

test('names the cause once, and says once that it is repaired', () => {
  const story = ['skew', 'opened. Skew.', 'online', 'cleared', 'healthy', 'unaffected', 'succeeded', 'mitigated'];
  expect(show(story)).toEqual(['skew', 'opened', 'succeeded']);
});

test.each([
  ['skew', 'full', 'opened. Skew.'],
  ['online', 'cleared', 'unverified', 'mitigated'],
  ['online', 'cleared', 'still open', 'mitigated'],
  ['online', 'c1 down', 'succeeded'],
  ['online long before', 'succeeded', 'mitigated by Ada'],
  ['online elsewhere', 'succeeded', 'online'],
])('keeps what no other line says: %s, %s, %s', (...story) => {
  expect(show(story)).toEqual(story);
});
