import fc from 'fast-check';
import { expect, test } from 'vitest';
import { LATE_THRESHOLD_MS, getRecordingDelayMs, orderTimeline } from '../../src/domain/timeline/timeline-order.ts';
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';
import { anEntry, T0 } from '../support/contract/store-fixtures.ts';

/** Generates entries in recording order, including late entries, simultaneous entries and corrections. */
const RECORDED = fc
  .array(fc.record({ ago: fc.integer({ min: 0, max: 5 }), corrects: fc.option(fc.nat({ max: 12 })) }), {
    maxLength: 12,
  })
  .map((all) => all.map(({ ago, corrects }, index) => buildEntry(index + 1, ago * LATE_THRESHOLD_MS, corrects)));

function buildEntry(sequence: number, ago: number, corrects: number | null): TimelineEntry {
  const recordedAt = T0 + sequence * 10;
  return {
    ...anEntry(`entry ${sequence}`, { happenedAt: recordedAt - ago }),
    sequence,
    recordedAt,
    hash: String(sequence),
    previousHash: String(sequence - 1),
    ...(corrects === null ? {} : { corrects }),
  };
}

test('produces the same order without duplicates for any shuffle of duplicated entries', () => {
  fc.assert(
    fc.property(
      RECORDED.chain((recorded) =>
        fc.tuple(
          fc.constant(recorded),
          fc.shuffledSubarray([...recorded, ...recorded], {
            minLength: recorded.length * 2,
            maxLength: recorded.length * 2,
          }),
        ),
      ),
      ([recorded, shuffled]) => {
        const ordered = orderTimeline(shuffled);
        expect(ordered).toEqual(orderTimeline(recorded));
        expect(ordered.map(({ entry }) => entry.sequence).sort((a, b) => a - b)).toEqual(
          recorded.map(({ sequence }) => sequence),
        );
      },
    ),
  );
});

test('sorts by event time and then by sequence number, and removing an entry does not reorder the others', () => {
  fc.assert(
    fc.property(RECORDED, fc.nat(), (recorded, omitted) => {
      const ordered = orderTimeline(recorded).map(({ entry }) => entry);
      for (const [index, entry] of ordered.entries()) {
        const next = ordered[index + 1];
        if (next === undefined) continue;
        expect(entry.happenedAt).toBeLessThanOrEqual(next.happenedAt);
        if (entry.happenedAt === next.happenedAt) expect(entry.sequence).toBeLessThan(next.sequence);
      }
      const without = recorded.filter((_, index) => index !== omitted % Math.max(1, recorded.length));
      const remaining = new Set(without.map(({ sequence }) => sequence));
      expect(orderTimeline(without).map(({ entry }) => entry)).toEqual(
        ordered.filter(({ sequence }) => remaining.has(sequence)),
      );
    }),
  );
});

test('links a correction to the original entry, and ignores a correction of a later entry', () => {
  const ordered = orderTimeline([
    buildEntry(1, 0, 3),
    buildEntry(2, 0, null),
    buildEntry(3, 0, 2),
    buildEntry(4, 0, 2),
  ]);
  expect(ordered.map(({ correctedBy }) => correctedBy)).toEqual([[], [3, 4], [], []]);
});

test('reports how late a late entry was recorded', () => {
  expect(getRecordingDelayMs({ happenedAt: T0, recordedAt: T0 + LATE_THRESHOLD_MS })).toBe(LATE_THRESHOLD_MS);
  expect(getRecordingDelayMs({ happenedAt: T0, recordedAt: T0 + LATE_THRESHOLD_MS - 1 })).toBeNull();
});
