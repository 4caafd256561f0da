/** Tests the escaping of remote text for display, so that it can neither move the cursor nor hide characters. */
import { describe, expect, test } from 'vitest';
import { toVisibleLine, toVisibleLines } from '../../src/domain/common/escape-text.ts';

/** Builds a string from code points, so that this file does not have to contain invisible characters. */
function chars(...codePoints: readonly number[]): string {
  return String.fromCodePoint(...codePoints);
}

describe('single-line escaping', () => {
  test('leaves printable text unchanged', () => {
    const plain = chars(...Array.from({ length: 0x7f - 0x20 }, (_, index) => 0x20 + index));
    expect(toVisibleLine(plain)).toBe(plain);
    expect(toVisibleLine('')).toBe('');
    expect(toVisibleLine('schöner Tag, ok ✓')).toBe('schöner Tag, ok ✓');
  });

  test('marks line breaks and replaces tabs with spaces', () => {
    expect(toVisibleLine('a\nb\r\nc\td\te')).toBe('a ⏎ b ⏎ c d e');
  });

  test('shows control characters as Unicode control pictures', () => {
    expect(toVisibleLine(`a${chars(0)}b${chars(0x1b)}[31m${chars(0x7f)}\r!`)).toBe('a␀b␛[31m␡␍!');
    expect(toVisibleLine(`${chars(0x1f)}${chars(0x1f)}`)).toBe('␟␟');
  });

  test.each([0x80, 0x9f, 0xad, 0x61c, 0x180e, 0x200b, 0x200f, 0x2028, 0x202e, 0x2060, 0x206f, 0xfeff, 0xfffb, 0xe0041])(
    'shows code point %d in U+ notation',
    (codePoint) => {
      const number = codePoint.toString(16).toUpperCase().padStart(4, '0');
      expect(toVisibleLine(`x${chars(codePoint, codePoint)}y`)).toBe(`x<U+${number}><U+${number}>y`);
    },
  );

  test('keeps the joiners and marks that a writing system or emoji needs', () => {
    const flag = '\u{1f3f4}\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}';
    for (const text of [
      'moved the cable 🤷‍♂️ 👨‍💻',
      'دیسک پر می‌شود',
      'हिन्दी क्‍ष',
      'שלום\u200f!',
      'Speicher\u00adplatz',
      flag,
    ]) {
      expect(toVisibleLine(text)).toBe(text);
    }
    expect(toVisibleLine('pr\u200dod')).toBe('pr<U+200D>od');
  });

  test('replaces a lone surrogate', () => {
    expect(toVisibleLine('a\ud800b')).toBe(`a${chars(0xfffd)}b`);
  });
});

describe('multi-line escaping', () => {
  test('splits only on LF and CRLF', () => {
    expect(toVisibleLines('a\nb\r\nc\rd\n')).toEqual(['a', 'b', 'c␍d', '']);
  });

  test('expands tabs to eight-column tab stops', () => {
    expect(toVisibleLines('\tx\na\tx\n1234567\tx\n12345678\tx')).toEqual([
      '        x',
      'a       x',
      '1234567 x',
      '12345678        x',
    ]);
  });

  test('escapes control and invisible characters', () => {
    expect(toVisibleLines(`a${chars(0x1b)}b${chars(0x202e)}`)).toEqual(['a␛b<U+202E>']);
  });
});
