/** What an older Lockstep stored as text: read as values, and shown as it was. */
import { describe, expect, test } from 'vitest';
import {
  parseLegacyExplanation,
  parseLegacyFindingKey,
  parseLegacyStepNote,
} from '../../src/domain/timeline/older-texts.ts';
import { formatTimelineEntry, formatRunEvents } from '../../src/messages/runs/run.ts';
import { anEntry } from '../contract/store-fixtures.ts';
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';

const PAUSED = '"Write the guarded patch" on m1 is unknown (3-write-patch): no connection.';
const WAY = '/lxd resume ra527iz retry, /lxd resume ra527iz done, or /lxd abort ra527iz';

function entryOf(kind: TimelineEntry['kind'], text: string): TimelineEntry {
  return { ...anEntry(text), kind, run: 'ra527iz' as never, sequence: 1, recordedAt: 0, hash: '', previousHash: '' };
}

describe('a note', () => {
  test('that a member answered has its values again', () => {
    const values = { bytes: '10', consistent: 'yes' };
    expect(parseLegacyStepNote('done bytes=10 consistent=yes')).toEqual({ code: 'answer', status: 'done', values });
  });

  test.each(['done', 'Looked: done', 'exit code 7', 'the database could not be packed (reason=tar)'])(
    'of another kind stays as it is: %s',
    (text) => {
      expect(parseLegacyStepNote(text)).toEqual({ code: 'text', text });
    },
  );
});

describe('an explanation', () => {
  test('has what to do next apart, and reads as before', () => {
    const says = parseLegacyExplanation(`${PAUSED} Next: ${WAY}`, 'paused');
    expect(says).toEqual([
      { code: 'text', text: PAUSED },
      { code: 'way-text', text: WAY },
    ]);
    expect(formatRunEvents(says)).toBe(`${PAUSED} Next: ${WAY}`);
  });

  test('of a rejection is a person’s reason, whatever it says', () => {
    const text = 'Not today. Next: ask me tomorrow';
    expect(parseLegacyExplanation(text, 'rejected')).toEqual([{ code: 'reason', text }]);
  });
});

describe('an entry', () => {
  test('has what to do next apart where its end was one of a run', () => {
    expect(formatTimelineEntry(entryOf('run-paused', `It is paused. ${PAUSED} Next: ${WAY}`))).toEqual({
      told: `It is paused. ${PAUSED}`,
      next: WAY,
    });
    expect(formatTimelineEntry(entryOf('note', 'Next: lunch'))).toEqual({ told: 'Next: lunch', next: null });
  });
});

test('a finding’s key names its kind and the members that are still known', () => {
  const names = ['m1', 'm2', 'm3'] as never[];
  expect(parseLegacyFindingKey('stale-counter@m1,m3,m9', names)).toEqual({
    kind: 'stale-counter',
    members: ['m1', 'm3'],
  });
  expect(parseLegacyFindingKey('of-yesterday@m1', names)).toEqual({ kind: null, members: ['m1'] });
});
