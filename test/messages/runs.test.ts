/** Run messages that no other test produces. */
import { expect, test } from 'vitest';
import { requireRunId } from '../../src/domain/common/ids.ts';
import type { RunEvent } from '../../src/domain/timeline/event-payloads.ts';
import { formatRunEvents, formatRunFacts } from '../../src/messages/runs/run.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const run = requireRunId('r4k2x9a');

test('the next step ends the full message and is left out of the card text', () => {
  const says: readonly RunEvent[] = [{ code: 'nothing-changed' }, { code: 'decide', run, canBeDone: null }];
  const next = `/lxd resume ${run} retry, or /lxd abort ${run}`;
  expect(formatRunEvents(says, SNAP_LXD)).toBe(`Nothing was changed. Next: ${next}`);
  expect(formatRunFacts(says, SNAP_LXD)).toBe('Nothing was changed.');
});

test('a user\'s reason that starts with "Next:" is left unchanged', () => {
  const text = 'Next: the backup';
  expect(formatRunFacts([{ code: 'reason', text }], SNAP_LXD)).toBe(text);
});

test('missing fields of a lock file are shown as question marks', () => {
  const says = {
    code: 'held-by',
    member: 'm1' as never,
    installation: null,
    run: null,
    by: null,
    until: null,
  } as const;
  expect(formatRunEvents([says], SNAP_LXD)).toMatch(
    /installation \? for its run \? \(requested by \?\) until an unknown time/,
  );
});

test('an event code from a newer Lockstep version is shown as is, and the other events are formatted', () => {
  expect(formatRunEvents([{ code: 'of-tomorrow' } as never, { code: 'nothing-changed' }], SNAP_LXD)).toBe(
    '(of-tomorrow) Nothing was changed.',
  );
});
