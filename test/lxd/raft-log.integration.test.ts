/** Runs `read-raft-log` on generated files. `test/suites/qualification/raft-log.qualification.test.ts` compares it with the real dqlite. */
import fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { compareRaftPositions, type RaftLog } from '../../src/domain/observation/raft-log.ts';
import { buildCall } from '../../src/lxd/call.ts';
import { parseFrame } from '../../src/lxd/parse/frame.ts';
import { parseRaftLog } from '../../src/lxd/parse/raft-log.ts';
import { FakeMemberRoot, LXD_DATABASE_DIR } from '../support/member/member-root.ts';
import { encodeSegment, formatSegmentName } from '../support/member/raft-segment.ts';

const RUNS = Number(process.env['PROPERTY_RUNS'] ?? 40);
const GLOBAL = `${LXD_DATABASE_DIR}/global`;
const root = new FakeMemberRoot();
afterAll(() => root.dispose());

type Files = Record<string, Uint8Array | string>;

function run(files: Files): Uint8Array {
  root.remove(GLOBAL);
  for (const [name, content] of Object.entries({ metadata1: 'x', ...files })) root.put(`${GLOBAL}/${name}`, content);
  return root.call(buildCall('read-raft-log', { nonce: 'n' })).stdout;
}

function parse(output: Uint8Array): RaftLog {
  const frame = parseFrame(output, 'n');
  if (!frame.ok) throw new Error(frame.error.text);
  return parseRaftLog(frame.value.parts);
}

const read = (files: Files) => parse(run(files));
const entry = (term: number, text = 'payload.') => ({ term, payload: Buffer.from(text) });
const closed = (first: number, ...terms: number[]) => ({
  [formatSegmentName(first, first + terms.length - 1)]: encodeSegment(terms.map((term) => [entry(term)])),
});
const snapshot = (term: number, index: number) => ({
  [`snapshot-${term}-${index}-9`]: 'data',
  [`snapshot-${term}-${index}-9.meta`]: 'meta',
});
const open = (...terms: number[]) => encodeSegment([terms.map((term) => entry(term))], 64);

test.each<[string, Files, RaftLog]>([
  ['no files', {}, { kind: 'empty' }],
  ['only unused open segments', { 'open-1': Buffer.alloc(64), 'open-2': '' }, { kind: 'empty' }],
  ['closed segments', { ...closed(1, 1, 1), ...closed(3, 2) }, { kind: 'intact', term: 2, index: 3 }],
  [
    'an entry that a quorum recovery has appended',
    { ...closed(1, 1, 4), ...closed(3, 1) },
    { kind: 'intact', term: 4, index: 3 },
  ],
  [
    'open segments in numeric order',
    { ...closed(1, 1), 'open-10': open(4), 'open-9': open(2, 3), 'open-11': Buffer.alloc(64) },
    { kind: 'intact', term: 4, index: 4 },
  ],
  [
    'an open segment after a snapshot',
    { ...snapshot(3, 50), 'open-1': open(4) },
    { kind: 'intact', term: 4, index: 51 },
  ],
  ['a snapshot beyond the segments', { ...snapshot(3, 50), ...closed(1, 1) }, { kind: 'intact', term: 3, index: 50 }],
  [
    'a stale segment before the snapshot',
    { ...snapshot(3, 50), [formatSegmentName(1, 2)]: 'garbage', ...closed(50, 3, 5) },
    { kind: 'intact', term: 5, index: 51 },
  ],
  [
    'a missing segment',
    { ...closed(1, 1), ...closed(3, 2) },
    { kind: 'damaged', file: formatSegmentName(3, 3), damage: 'gap' },
  ],
  [
    'a snapshot without its data',
    { 'snapshot-3-50-9.meta': 'meta', ...closed(51, 3) },
    { kind: 'damaged', file: formatSegmentName(51, 51), damage: 'gap' },
  ],
  [
    'a segment that was cut between batches',
    { [formatSegmentName(1, 2)]: encodeSegment([[entry(1)]]) },
    { kind: 'damaged', file: formatSegmentName(1, 2), damage: 'entry-count' },
  ],
])('reads %s', (_name, files, expected) => {
  expect(read(files)).toEqual(expected);
});

test('a missing database directory is unknown, not empty', () => {
  root.remove(GLOBAL);
  expect(parse(root.call(buildCall('read-raft-log', { nonce: 'n' })).stdout).kind).toBe('unknown');
});

test('prints no payload, even if a wrong entry count makes it look like headers', () => {
  const segment = encodeSegment([[entry(1, 'SECRET..'.repeat(8))]]);
  segment.writeUInt32LE(3, 16);
  const output = run({ [formatSegmentName(1, 1)]: segment });
  expect(Buffer.from(output).toString()).not.toContain(String(Buffer.from('SECR').readUInt32LE()));
  expect(parse(output).kind).toBe('damaged');
});

test('a higher term outranks a longer log', () => {
  expect(compareRaftPositions({ term: 3, index: 5 }, { term: 2, index: 90 })).toBeGreaterThan(0);
  expect(compareRaftPositions({ term: 3, index: 5 }, { term: 3, index: 6 })).toBeLessThan(0);
});

const payloads = fc.nat(6).chain((words) => fc.uint8Array({ minLength: words * 8, maxLength: words * 8 }));
const entries = fc.record({ term: fc.integer({ min: 1, max: 2 ** 32 - 1 }), payload: payloads });
const batches = fc.array(fc.array(entries, { minLength: 1, maxLength: 3 }), { minLength: 1, maxLength: 4 });
const logs = fc.record({ older: batches, newer: batches, unusedWords: fc.nat(5) }).map((log) => ({
  entries: [...log.older, ...log.newer].flat(),
  files: {
    [formatSegmentName(1, log.older.flat().length)]: encodeSegment(log.older),
    'open-1': encodeSegment(log.newer, log.unusedWords * 8),
  },
}));

test('finds the last index and the highest term of any log', () => {
  const property = fc.property(logs, (log) => {
    const highestTerm = Math.max(...log.entries.map(({ term }) => term));
    expect(read(log.files)).toEqual({ kind: 'intact', term: highestTerm, index: log.entries.length });
  });
  fc.assert(property, { numRuns: RUNS });
});

test('refuses a log in which any byte was changed', () => {
  const property = fc.property(logs, fc.nat(1), fc.nat(), fc.integer({ min: 1, max: 255 }), (log, which, at, mask) => {
    const [file, original] = Object.entries(log.files)[which];
    const changed = Buffer.from(original);
    changed[at % changed.length] ^= mask;
    expect(read({ ...log.files, [file]: changed })).toMatchObject({ kind: 'damaged', file });
  });
  fc.assert(property, { numRuns: RUNS * 3 });
});

test('refuses a closed segment that was truncated anywhere', () => {
  const property = fc.property(logs, fc.nat(), (log, at) => {
    const [file, original] = Object.entries(log.files)[0];
    const cut = original.subarray(0, at % original.length);
    expect(read({ ...log.files, [file]: cut })).toMatchObject({ kind: 'damaged', file });
  });
  fc.assert(property, { numRuns: RUNS });
});
