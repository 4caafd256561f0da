import { expect, test } from 'vitest';
import { shorten } from '../../src/messages/story/lines.ts';

const PADDING = 'x'.repeat(60);

test('a long sentence is cut at a colon, but not inside parentheses', () => {
  expect(shorten(`The disk of the database is full: ${PADDING}`)).toBe('The disk of the database is full');
  const split = `Split cluster: 2 groups each have a leader (m1: m1 and m2; m3: ${PADDING})`;
  expect(shorten(split)).toBe(split);
});
