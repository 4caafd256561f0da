/** Edit distance and "did you mean" suggestions. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { unknownCommandProblem } from '../../src/app/parser/parse.ts';
import { suggest } from '../../src/app/parser/suggest.ts';
import { editDistance } from '../../src/domain/common/edit-distance.ts';
import { unprefixedCommand } from '../../src/domain/common/rich-text.ts';

describe('edit distance', () => {
  test.each([
    ['', '', 0],
    ['status', 'status', 0],
    ['statsu', 'status', 1],
    ['satus', 'status', 1],
    ['kitten', 'sitting', 3],
    ['abc', '', 3],
  ])('from %j to %j is %i', (a, b, distance) => {
    expect(editDistance(a, b)).toBe(distance);
  });

  test('is symmetric and never exceeds the length of the longer string', () => {
    fc.assert(
      fc.property(fc.string({ maxLength: 12 }), fc.string({ maxLength: 12 }), (a, b) => {
        expect(editDistance(a, b)).toBe(editDistance(b, a));
        expect(editDistance(a, b)).toBeLessThanOrEqual(Math.max(a.length, b.length));
      }),
    );
  });
});

describe('an unknown command', () => {
  test.each([
    ['Explian?', 'explain'],
    ['statsu', 'status'],
    ['thanks', 'help'],
  ])('%j leads to the suggestion %s', (word, next) => {
    expect(unknownCommandProblem(word, COMMANDS)).toMatchObject({
      code: 'unknown-command',
      next: unprefixedCommand(next),
    });
  });

  test('is a synonym in at most one definition, and no synonym is a command name', () => {
    // Within one definition, a phrase may have a second meaning, whose order is then explicit.
    const synonyms = COMMANDS.flatMap((command) => [
      ...new Set((command.synonyms ?? []).map((each) => (typeof each === 'string' ? each : each[0]))),
    ]);
    expect(new Set(synonyms).size).toBe(synonyms.length);
    expect(synonyms.filter((word) => COMMANDS.some(({ name }) => name === word))).toEqual([]);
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
  ])('for %j returns %j', (word, name) => {
    expect(suggest(word, names)).toBe(name);
  });
});
