import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { canonicalJson, sha256 } from '../../src/domain/common/canonical-json.ts';
import {
  toCanonicalEntry,
  computeEntryHash,
  GENESIS_HASH,
  verifyChain,
  type UnhashedEntry,
} from '../../src/domain/timeline/timeline-chain.ts';
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';

function buildChain(texts: readonly string[]): TimelineEntry[] {
  let previousHash = GENESIS_HASH;
  return texts.map((text, index) => {
    const entry: UnhashedEntry = {
      sequence: index + 1,
      happenedAt: 1000 + index,
      recordedAt: 2000 + index,
      kind: 'note',
      cluster: null,
      run: null,
      incident: null,
      member: null,
      actor: 'lockstep',
      text,
      evidence: null,
    };
    const hash = computeEntryHash(previousHash, entry);
    const chained = { ...entry, previousHash, hash };
    previousHash = hash;
    return chained;
  });
}

describe('the timeline hash chain', () => {
  test('is intact when it is unmodified or empty', () => {
    const chain = buildChain(['a', 'b', 'c']);
    expect(verifyChain(chain)).toEqual({ kind: 'intact', entries: 3, head: chain[2]!.hash });
    expect(verifyChain([])).toEqual({ kind: 'intact', entries: 0, head: GENESIS_HASH });
  });

  test.each([
    ['text', 'changed'],
    ['actor', 'somebody else'],
    ['happenedAt', 7],
    ['recordedAt', 7],
    ['evidence', 'planted'],
    ['kind', 'approval-given'],
  ])('detects a changed %s', (field, value) => {
    const chain = buildChain(['a', 'b', 'c']);
    const changed = chain.map((entry, index) => (index === 1 ? { ...entry, [field]: value } : entry));
    expect(verifyChain(changed)).toEqual({ kind: 'broken', sequence: 2, reason: 'hash' });
  });

  test('detects a removed entry and an entry whose hash was recomputed', () => {
    const chain = buildChain(['a', 'b', 'c']);
    expect(verifyChain([chain[0]!, chain[2]!])).toEqual({ kind: 'broken', sequence: 2, reason: 'gap' });
    const forged = { ...chain[1]!, text: 'forged' };
    const rehashed = { ...forged, hash: computeEntryHash(forged.previousHash, forged) };
    expect(verifyChain([chain[0]!, rehashed, chain[2]!])).toEqual({
      kind: 'broken',
      sequence: 3,
      reason: 'previous-hash',
    });
  });

  test('hashes the canonical JSON of an entry, with or without optional fields', () => {
    const extras = fc.record(
      {
        since: fc.nat(),
        corrects: fc.nat(),
        members: fc.array(fc.string()),
        includes: fc.array(fc.nat()),
        says: fc.array(fc.record({ b: fc.string({ unit: 'binary' }), a: fc.option(fc.nat()) })),
        author: fc.string(),
        link: fc.string(),
      },
      { requiredKeys: [] },
    );
    const [plain] = buildChain(['a']);
    fc.assert(
      fc.property(extras, fc.string({ unit: 'binary' }), (optionalFields, text) => {
        const { hash: _, previousHash: __, ...entry } = { ...plain!, ...optionalFields, text } as TimelineEntry;
        const wellFormed = {
          ...entry,
          ...(entry.author === undefined ? {} : { author: entry.author.toWellFormed() }),
          ...(entry.link === undefined ? {} : { link: entry.link.toWellFormed() }),
        };
        expect(toCanonicalEntry(entry as UnhashedEntry)).toBe(canonicalJson(wellFormed));
      }),
    );
  });

  test('accepts a truncated tail, which only its other head shows', () => {
    const chain = buildChain(['a', 'b', 'c']);
    const truncated = chain.slice(0, 2);
    expect(verifyChain(truncated)).toEqual({ kind: 'intact', entries: 2, head: chain[1]!.hash });
  });
});

describe('canonical JSON', () => {
  test('does not depend on the order of keys', () => {
    expect(canonicalJson({ b: [1, { d: null, c: 'x' }], a: true })).toBe('{"a":true,"b":[1,{"c":"x","d":null}]}');
    expect(canonicalJson({ a: 1, b: undefined })).toBe(canonicalJson({ a: 1 }));
  });

  test('is valid JSON, so that other programs can check the hash', () => {
    const value = { text: 'é "quoted" \u2028 line', list: [[], {}], n: -0.5 };
    expect(JSON.parse(canonicalJson(value))).toEqual(value);
    expect(sha256('abc')).toBe('ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad');
  });

  test('rejects values that JSON cannot represent', () => {
    expect(() => canonicalJson({ n: Number.NaN })).toThrow();
    expect(() => canonicalJson({ f: () => 1 })).toThrow();
  });
});
