/** The small pieces that every sentence is made of. */
import { expect, test } from 'vitest';
import { quoteWords, sentences, verb } from '../../src/messages/grammar.ts';

test('a verb is in the right number', () => {
  expect([0, 1, 2].map((count) => verb(count, 'runs', 'run'))).toEqual(['run', 'runs', 'run']);
});

test('a sentence that is not there leaves no gap', () => {
  expect(sentences('One.', null, 'Two.')).toBe('One. Two.');
});

test('a long line is quoted by its beginning, with a sign that it was cut', () => {
  expect(quoteWords('x'.repeat(160))).toBe(`“${'x'.repeat(160)}”`);
  expect(quoteWords('x'.repeat(161))).toBe(`“${'x'.repeat(159)}…”`);
});
