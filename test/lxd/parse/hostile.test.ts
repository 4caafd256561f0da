import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { logPatterns, releaseTable } from '../../../src/lxd/data/index.ts';
import { parseFrame } from '../../../src/lxd/parse/frame.ts';
import { parseMember, type ParsedMember } from '../../../src/lxd/parse/member.ts';
import type { ProbePart } from '../../../src/lxd/parse/part.ts';

const SERVING = readFileSync(new URL('../../fixtures/probe/serving.frame', import.meta.url));

function parseParts(parts: ReadonlyMap<string, ProbePart>): ParsedMember {
  return parseMember(
    { memberMs: 0, elapsedMs: 0, parts },
    { sentAt: 0, receivedAt: 0, knownBinaries: new Map(), releases: releaseTable, patterns: logPatterns },
  );
}

function requireParts(): ReadonlyMap<string, ProbePart> {
  const frame = parseFrame(SERVING, 'n1');
  if (!frame.ok) throw new Error(frame.error.text);
  return frame.value.parts;
}

const NAMES = [
  ...new Set([
    ...requireParts().keys(),
    ...['unit-later', 'journal', 'global-text', 'local-text', 'patch', 'stat-db.bin', 'disk-nodes', 'disk-schema'],
    ...['disk-settings', 'disk-raft', 'disk-address', 'sqlite-db.bin', 'sqlite-local.db', 'waitready'],
  ]),
];

const bytes = fc.oneof(
  fc.uint8Array({ maxLength: 400 }),
  fc.string({ unit: 'binary', maxLength: 200 }).map((text) => new TextEncoder().encode(text)),
  fc
    .constantFrom(...requireParts().values())
    .chain((part) => fc.nat(part.bytes.length).map((end) => part.bytes.slice(0, end))),
);

describe('response from a hostile or broken member', () => {
  test('never throws and limits text length, whatever the parts contain', () => {
    fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.constantFrom(...NAMES), fc.constantFrom(0, 1, 2, 22, 28, 124, 127, 137), bytes), {
          maxLength: 12,
        }),
        (changes) => {
          const parts = new Map(requireParts());
          for (const [name, code, content] of changes) parts.set(name, { code, bytes: content });
          const { facts: parsedFacts } = parseParts(parts);
          expect(parsedFacts.failedParts.every(({ text }) => text.length <= 500)).toBe(true);
          expect(parsedFacts.log.every(({ text }) => text.length <= 500)).toBe(true);
        },
      ),
      { numRuns: 400 },
    );
  });

  test('rejects random bytes without throwing', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 2000 }), (response) => {
        expect(parseFrame(response, 'n1').ok).toBe(false);
      }),
    );
  });

  test('detects every truncation of a real response', () => {
    const start = SERVING.indexOf('lockstep-probe');
    fc.assert(
      fc.property(fc.integer({ min: start, max: SERVING.length - 2 }), (end) => {
        expect(parseFrame(SERVING.subarray(0, end), 'n1').ok).toBe(false);
      }),
    );
  });

  test('treats frame syntax inside a part as content', () => {
    const inner = 'end n1 1.0 2.0\npart snap 0 3\nxyz\n';
    const response = `lockstep-probe 1 n1 1795418285894000000\npart log 0 ${String(inner.length)}\n${inner}\nend n1 1.0 2.5\n`;
    const frame = parseFrame(new TextEncoder().encode(response), 'n1');
    expect(frame.ok && [...frame.value.parts.keys()]).toEqual(['log']);
    expect(frame.ok && frame.value.elapsedMs).toBe(1500);
    expect(frame.ok && frame.value.memberMs).toBe(1795418285894);
  });

  test("rejects a response with another probe's nonce", () => {
    expect(parseFrame(SERVING, 'n2')).toMatchObject({ ok: false, error: { kind: 'garbled' } });
  });

  test('skips a login banner before the response', () => {
    const response = Buffer.concat([Buffer.from('Welcome to m1!\n'.repeat(20)), SERVING]);
    expect(parseFrame(response, 'n1').ok).toBe(true);
  });

  test('reports failed parts for an empty response', () => {
    const { facts: parsedFacts } = parseParts(new Map());
    expect(parsedFacts).toMatchObject({
      install: 'absent',
      snap: null,
      ready: 'not-asked',
      nodes: null,
      leftovers: null,
    });
    expect(parsedFacts.failedParts.length).toBeGreaterThan(0);
  });

  test('keeps only the newest lines of each pattern in a large log', () => {
    const line = (second: number): string =>
      `time="2026-11-23T04:24:${String(second).padStart(2, '0')}Z" level=warning msg="Failed heartbeat"\n`;
    const text = Array.from({ length: 3000 }, (_, at) => line(at % 60)).join('');
    const { facts: parsedFacts } = parseParts(new Map([['log', { code: 0, bytes: new TextEncoder().encode(text) }]]));
    expect(parsedFacts.log.filter(({ pattern }) => pattern === 'heartbeat_failed')).toHaveLength(12);
    expect(parsedFacts.log.at(-1)?.at).toBe(Date.UTC(2026, 10, 23, 4, 24, 59));
  });
});
