/** Escaping removes every character that a terminal would interpret, and shows a visible replacement for each. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { toVisibleLine, toVisibleLines } from '../../src/chat/visible.ts';

// oxlint-disable-next-line no-control-regex -- matches the characters that must be escaped
const UNSAFE_CHARACTERS = /[\u0000-\u001f\u007f-\u009f\u200b\u202a-\u202e\u2060-\u2069\ufeff]/;

describe('escaping a single line', () => {
  test.each([
    ['plain text, ünïcode, 日本', 'plain text, ünïcode, 日本'],
    ['\u001b[31mred\u001b[0m', '␛[31mred␛[0m'],
    ['\u001b]0;title\u0007', '␛]0;title␇'],
    ['a\u0000b\u007f', 'a␀b␡'],
    ['two\nlines\r\nthree', 'two ⏎ lines ⏎ three'],
    ['over\rwritten', 'over␍written'],
    ['\u202egnp.exe', '<U+202E>gnp.exe'],
    ['zero\u200bwidth', 'zero<U+200B>width'],
    ['\u009b31m', '<U+009B>31m'],
    ['tag\u{e0041}', 'tag<U+E0041>'],
    ['lone \ud800 surrogate', 'lone \ufffd surrogate'],
  ])('shows %j as %j', (text, shown) => {
    expect(toVisibleLine(text)).toBe(shown);
  });

  test('leaves no control or invisible characters in arbitrary text', () => {
    fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 200 }), (text) => {
        expect(UNSAFE_CHARACTERS.test(toVisibleLine(text))).toBe(false);
        expect(toVisibleLines(text).every((line) => !UNSAFE_CHARACTERS.test(line))).toBe(true);
      }),
    );
  });
});

describe('escaping multiple lines', () => {
  test('keeps line breaks and expands tabs to spaces', () => {
    expect(toVisibleLines('a\tb\n\tc\r\nd')).toEqual(['a       b', '        c', 'd']);
  });
});
