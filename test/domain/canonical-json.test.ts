/** Tests the canonical JSON serialization that hashes are computed from. */
import { describe, expect, test } from 'vitest';
import { canonicalJson, sha256 } from '../../src/domain/common/canonical-json.ts';

describe('canonical JSON', () => {
  test('sorts keys at every depth and contains no whitespace', () => {
    expect(canonicalJson({ b: [{ d: 1, c: true }], a: { z: null, y: 'x"' } })).toBe(
      '{"a":{"y":"x\\"","z":null},"b":[{"c":true,"d":1}]}',
    );
  });

  test('omits undefined properties and writes undefined array elements as null', () => {
    expect(canonicalJson({ a: undefined, b: 0 })).toBe('{"b":0}');
    expect(canonicalJson([undefined, null, false])).toBe('[null,null,false]');
    expect(canonicalJson([])).toBe('[]');
    expect(canonicalJson({})).toBe('{}');
  });

  test('serializes primitives as JSON.stringify does', () => {
    expect([null, true, false, 'ü\n', 1.5, -0].map(canonicalJson)).toEqual([
      'null',
      'true',
      'false',
      '"ü\\n"',
      '1.5',
      '0',
    ]);
  });

  test('throws for values that JSON would silently change', () => {
    expect(() => canonicalJson(Number.NaN)).toThrow('non-finite number');
    expect(() => canonicalJson({ a: Number.POSITIVE_INFINITY })).toThrow('non-finite number');
    expect(() => canonicalJson(undefined)).toThrow('type undefined');
    expect(() => canonicalJson(1n)).toThrow('type bigint');
    expect(() => canonicalJson(() => 1)).toThrow('type function');
  });
});

test('sha256 hashes the UTF-8 text and returns lowercase hex', () => {
  expect(sha256('abc')).toBe('ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad');
  expect(sha256('ü')).toBe('607474ca475a9724d7360aba71a56d5df77e61350e3f724cfa1f46e857e2d85f');
});
