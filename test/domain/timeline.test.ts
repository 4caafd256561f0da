/** Tests the optional fields of timeline entries, their display order and the formatting of entry numbers. */
import { describe, expect, test } from 'vitest';
import { requireMemberName } from '../../src/domain/common/ids.ts';
import { computeEntryHash, GENESIS_HASH, verifyChain } from '../../src/domain/timeline/timeline-chain.ts';
import { orderTimeline } from '../../src/domain/timeline/timeline-order.ts';
import {
  BREAK_GLASS_PREFIX,
  pickExtras,
  type TimelineEntry,
  type TimelineExtras,
} from '../../src/domain/timeline/timeline.ts';
import { anEntry } from '../support/records/timeline-entry.ts';
import { formatEntryNumbers } from '../../src/messages/entries.ts';

function entry(sequence: number, parts: Partial<TimelineEntry> = {}): TimelineEntry {
  return anEntry({ sequence, ...parts });
}

const EXTRAS: TimelineExtras = {
  since: 0,
  corrects: 3,
  state: 'stopped',
  finding: 'latent-skew',
  members: [],
  includes: [1],
  says: [{ code: 'warning' }],
  author: '',
  link: 'https://chat.example/1',
};

describe('optional entry fields', () => {
  test('are omitted instead of being set to undefined', () => {
    expect(Object.keys(pickExtras(entry(1)))).toEqual([]);
    for (const [key, value] of Object.entries(EXTRAS)) {
      expect(Object.entries(pickExtras({ [key]: value })), key).toEqual([[key, value]]);
    }
  });

  test('keep zeros, empty lists and empty strings', () => {
    expect(pickExtras({ ...entry(1), ...EXTRAS })).toStrictEqual(EXTRAS);
  });

  test.each(Object.entries(EXTRAS))('are covered by the hash: %s', (key, value) => {
    const plain = entry(1, { members: [requireMemberName('m1')] });
    expect(computeEntryHash(GENESIS_HASH, { ...plain, [key]: value })).not.toBe(computeEntryHash(GENESIS_HASH, plain));
  });

  test('have lone surrogates replaced in user-supplied text', () => {
    const broken = `x\ud800`;
    expect(pickExtras({ author: broken, link: broken })).toEqual({ author: 'x\ufffd', link: 'x\ufffd' });
  });
});

describe('the hash chain', () => {
  test('starts from 64 zeros, which is also the head of an empty chain', () => {
    expect(GENESIS_HASH).toBe('0000000000000000000000000000000000000000000000000000000000000000');
    expect(verifyChain([])).toEqual({ kind: 'intact', entries: 0, head: GENESIS_HASH });
  });
});

describe('the display order', () => {
  test('falls back to the sequence number for equal timestamps', () => {
    const ordered = orderTimeline([entry(3), entry(1), entry(2), entry(4, { happenedAt: 500 })]);
    expect(ordered.map(({ entry: { sequence } }) => sequence)).toEqual([4, 1, 2, 3]);
  });

  test('lists corrections in recording order, regardless of their event time', () => {
    const corrections = [entry(2, { happenedAt: 900, corrects: 1 }), entry(3, { happenedAt: 100, corrects: 1 })];
    const ordered = orderTimeline([entry(1), ...corrections]);
    expect(ordered.find(({ entry: { sequence } }) => sequence === 1)?.correctedBy).toEqual([2, 3]);
  });

  test('ignores an entry that corrects itself or a later entry', () => {
    const ordered = orderTimeline([entry(1, { corrects: 2 }), entry(2, { corrects: 2 })]);
    expect(ordered.map(({ correctedBy }) => correctedBy)).toEqual([[], []]);
  });
});

test.each([
  [[4], 'entry 4'],
  [[4, 5], 'entries 4…5'],
  [[4, 6], 'entries 4 and 6'],
  [[4, 5, 6, 7, 9], 'entries 4…7 and 9'],
  [[1, 3, 4, 6, 9, 10], 'entries 1, 3…4, 6 and 9…10'],
])('formats the entry numbers %j as "%s"', (numbers, expected) => {
  expect(formatEntryNumbers(numbers)).toBe(expected);
});

test('labels a break-glass approval in capitals', () => {
  expect(BREAK_GLASS_PREFIX).toBe('BREAK-GLASS');
});
