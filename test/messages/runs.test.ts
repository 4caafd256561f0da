/** What is told of a run, where no run in a test comes to say it. */
import { expect, test } from 'vitest';
import { requireRunId } from '../../src/domain/common/ids.ts';
import type { RunEvent } from '../../src/domain/message-params/run.ts';
import { formatRunEvents, formatRunEventsForCard } from '../../src/messages/runs/run.ts';

const run = requireRunId('r4k2x9a');

test('what to do next comes last, or has a place of its own', () => {
  const says: readonly RunEvent[] = [{ code: 'nothing-changed' }, { code: 'decide', run, canBeDone: null }];
  const next = `/lxd resume ${run} retry, or /lxd abort ${run}`;
  expect(formatRunEvents(says)).toBe(`Nothing was changed. Next: ${next}`);
  expect(formatRunEventsForCard(says)).toBe('Nothing was changed.');
});

test('a person’s reason that sounds like it stays what it is', () => {
  const text = 'Next: the backup';
  expect(formatRunEventsForCard([{ code: 'reason', text }])).toBe(text);
});

test('a marker that says little is told with question marks', () => {
  const says = {
    code: 'held-by',
    member: 'm1' as never,
    installation: null,
    run: null,
    by: null,
    until: null,
  } as const;
  expect(formatRunEvents([says])).toMatch(/installation \? for its run \? \(asked for by \?\) until an unknown time/);
});

test('a code of a later Lockstep is shown as it is, and the rest is read', () => {
  expect(formatRunEvents([{ code: 'of-tomorrow' } as never, { code: 'nothing-changed' }])).toBe(
    '(of-tomorrow) Nothing was changed.',
  );
});
