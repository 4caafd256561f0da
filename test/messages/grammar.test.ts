/** The small pieces that every sentence is made of. */
import { expect, test } from 'vitest';
import { quoteOutput, joinSentences, inflect } from '../../src/messages/grammar.ts';

test('a verb is in the right number', () => {
  expect([0, 1, 2].map((count) => inflect(count, 'runs', 'run'))).toEqual(['run', 'runs', 'run']);
});

test('a sentence that is not there leaves no gap', () => {
  expect(joinSentences('One.', null, 'Two.')).toBe('One. Two.');
});

test('a long line is quoted by its beginning, with a sign that it was cut', () => {
  expect(quoteOutput('x'.repeat(160))).toBe(`“${'x'.repeat(160)}”`);
  expect(quoteOutput('x'.repeat(161))).toBe(`“${'x'.repeat(159)}…”`);
});
