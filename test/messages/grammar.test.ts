/** The grammar helpers from which messages are built. */
import { expect, test } from 'vitest';
import { quoteOutput, joinSentences, inflect } from '../../src/text/grammar.ts';

test('a verb agrees with its count', () => {
  expect([0, 1, 2].map((count) => inflect(count, 'runs', 'run'))).toEqual(['run', 'runs', 'run']);
});

test('an omitted sentence leaves no extra space', () => {
  expect(joinSentences('One.', null, 'Two.')).toBe('One. Two.');
});

test('a long quotation loses its middle', () => {
  expect(quoteOutput('x'.repeat(160))).toBe(`“${'x'.repeat(160)}”`);
  expect(quoteOutput('x'.repeat(161))).toBe(`“${'x'.repeat(64)} … ${'x'.repeat(93)}”`);
});
