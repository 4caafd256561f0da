/** Nearness of words. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { suggest } from '../../src/app/parser/suggest.ts';
import { unknownCommandProblem } from '../../src/app/parser/unknown-command.ts';
import { editDistance } from '../../src/domain/common/edit-distance.ts';
import { unprefixedCommand } from '../../src/domain/common/rich-text.ts';

describe('distance', () => {
  test.each([
    ['', '', 0],
    ['status', 'status', 0],
    ['statsu', 'status', 1],
    ['satus', 'status', 1],
    ['kitten', 'sitting', 3],
    ['abc', '', 3],
  ])('%j to %j is %i', (a, b, far) => {
    expect(editDistance(a, b)).toBe(far);
  });

  test('is the same both ways, and at most the longer length', () => {
    fc.assert(
      fc.property(fc.string({ maxLength: 12 }), fc.string({ maxLength: 12 }), (a, b) => {
        expect(editDistance(a, b)).toBe(editDistance(b, a));
        expect(editDistance(a, b)).toBeLessThanOrEqual(Math.max(a.length, b.length));
      }),
    );
  });
});

describe('a word that names no command', () => {
  test.each([
    ['why', 'explain'],
    ['Why?', 'explain'],
    ['fix', 'recover'],
    ['stop', 'abort'],
    ['statsu', 'status'],
    ['thanks', 'help'],
  ])('%j leads to %s', (word, next) => {
    expect(unknownCommandProblem(word, COMMANDS)).toMatchObject({
      code: 'unknown-command',
      next: unprefixedCommand(next),
    });
  });

  test('is meant by one command alone, and is none', () => {
    const words = COMMANDS.flatMap(({ suggestFor }) => suggestFor ?? []);
    expect(new Set(words).size).toBe(words.length);
    expect(words.filter((word) => COMMANDS.some(({ name }) => name === word))).toEqual([]);
  });
});

describe('suggest', () => {
  const names = ['status', 'explain', 'recover', 'reject', 'runs'];

  test.each([
    ['statsu', 'status'],
    ['stat', 'status'],
    ['exp', 'explain'],
    ['run', 'runs'],
    ['xyzzy', null],
    ['re', null],
    ['', null],
  ])('%j means %j', (word, name) => {
    expect(suggest(word, names)).toBe(name);
  });
});
