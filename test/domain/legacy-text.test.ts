/**
 * Tests records that older Lockstep versions stored as plain text. They are parsed into values and displayed unchanged.
 */
import { describe, expect, test } from 'vitest';
import {
  parseLegacyExplanation,
  parseLegacyFindingKey,
  parseLegacyStepNote,
} from '../../src/domain/run/legacy-timeline-text.ts';
import { formatTimelineEntry, formatRunEvents } from '../../src/messages/runs/run.ts';
import { anEntry } from '../support/contract/store-fixtures.ts';
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

const PAUSED = '"Write the guarded patch" on m1 is unknown (3-write-patch): no connection.';
const NEXT_STEP = '/lxd resume ra527iz retry, /lxd resume ra527iz done, or /lxd abort ra527iz';

function buildEntry(kind: TimelineEntry['kind'], text: string): TimelineEntry {
  return { ...anEntry(text), kind, run: 'ra527iz' as never, sequence: 1, recordedAt: 0, hash: '', previousHash: '' };
}

describe('a legacy step note', () => {
  test("is parsed into values if it contains a member's response", () => {
    const values = { bytes: '10', consistent: 'yes' };
    expect(parseLegacyStepNote('done bytes=10 consistent=yes')).toEqual({ code: 'answer', status: 'done', values });
  });

  test.each(['done', 'Looked: done', 'exit code 7', 'the database could not be packed (reason=tar)'])(
    'is otherwise kept as text: %s',
    (text) => {
      expect(parseLegacyStepNote(text)).toEqual({ code: 'text', text });
    },
  );
});

describe('a legacy run explanation', () => {
  test('is split into the text and the next step, and is displayed unchanged', () => {
    const events = parseLegacyExplanation(`${PAUSED} Next: ${NEXT_STEP}`, 'paused');
    expect(events).toEqual([
      { code: 'text', text: PAUSED },
      { code: 'way-text', text: NEXT_STEP },
    ]);
    expect(formatRunEvents(events, SNAP_LXD)).toBe(`${PAUSED} Next: ${NEXT_STEP}`);
  });

  test("is treated as the approver's reason for a rejected run, whatever it contains", () => {
    const text = 'Not today. Next: ask me tomorrow';
    expect(parseLegacyExplanation(text, 'rejected')).toEqual([{ code: 'reason', text }]);
  });
});

describe('a legacy timeline entry', () => {
  test('has its next step split off for a run entry, but not for a note', () => {
    expect(
      formatTimelineEntry(buildEntry('run-paused', `It is paused. ${PAUSED} Next: ${NEXT_STEP}`), SNAP_LXD),
    ).toEqual({
      sentences: `It is paused. ${PAUSED}`,
      next: NEXT_STEP,
    });
    expect(formatTimelineEntry(buildEntry('note', 'Next: lunch'), SNAP_LXD)).toEqual({
      sentences: 'Next: lunch',
      next: null,
    });
  });
});

test('parses a legacy finding key into its kind and the members that are still configured', () => {
  const names = ['m1', 'm2', 'm3'] as never[];
  expect(parseLegacyFindingKey('stale-counter@m1,m3,m9', names)).toEqual({
    kind: 'stale-counter',
    members: ['m1', 'm3'],
  });
  expect(parseLegacyFindingKey('of-yesterday@m1', names)).toEqual({ kind: null, members: ['m1'] });
});
