/**
 * Finds the last entry of a raft log from the output of `read-raft-log`, as dqlite does when it loads the log. Every
 * byte of every segment in use is verified: the batches' own checksums must add up to the checksum of the whole file.
 *
 * This is stricter than dqlite, which silently drops a corrupt batch of an open segment and everything after it. The
 * content of snapshots is not verified.
 */
import type { RaftLog, RaftPosition } from '../../domain/observation/raft-log.ts';
import { clipText, splitLines } from './bytes.ts';
import { getPartText, type ProbeParts } from './part.ts';
import { appendPiece, appendWords, toCksum } from './raft-crc.ts';

interface Segment {
  readonly name: string;
  readonly cksum: number;
  readonly size: number;
  /** The numbers of the `format` line, followed by those of each `batch` line. */
  readonly lines: (readonly number[])[];
}

interface ClosedSegment extends Segment {
  readonly first: number;
  readonly last: number;
}

interface Listing {
  readonly segments: readonly Segment[];
  readonly snapshots: readonly RaftPosition[];
}

const DISK_FORMAT = 1;
const WORDS_PER_ENTRY = 4;
const BYTES_PER_WORD = 4;

export function parseRaftLog(parts: ProbeParts): RaftLog {
  const text = getPartText(parts, 'raft-log');
  if (!text.ok) return { kind: 'unknown', text: text.error.text };
  const listing = parseListing(text.value);
  return typeof listing === 'string' ? { kind: 'unknown', text: clipText(listing) } : findLastEntry(listing);
}

/** Returns the first unexpected line instead, if there is one. */
function parseListing(text: string): Listing | string {
  const segments: Segment[] = [];
  const snapshots: RaftPosition[] = [];
  for (const line of splitLines(text)) {
    const snapshot = /^snapshot snapshot-(\d{1,15})-(\d{1,15})-\d+$/.exec(line);
    const [, name, cksum, size] = /^segment (open-\d{1,15}|\d{16}-\d{16}) (\d{1,10}) (\d{1,12})$/.exec(line) ?? [];
    const [word, ...fields] = line.split(' ');
    const lines = segments.at(-1)?.lines;
    if (snapshot !== null) snapshots.push({ term: Number(snapshot[1]), index: Number(snapshot[2]) });
    else if (name !== undefined) segments.push({ name, cksum: Number(cksum), size: Number(size), lines: [] });
    else if (word === (lines?.length === 0 ? 'format' : 'batch') && lines !== undefined && fields.every(isWord))
      lines.push(fields.map(Number));
    else return line;
  }
  return { segments, snapshots };
}

function isWord(field: string): boolean {
  return /^\d{1,10}$/.test(field) && Number(field) < 2 ** 32;
}

function findLastEntry({ segments, snapshots }: Listing): RaftLog {
  const snapshot = snapshots.toSorted((a, b) => a.term - b.term || a.index - b.index).at(-1) ?? { term: 0, index: 0 };
  const closed = selectClosedSegments(segments);
  const [oldest] = closed;
  if (oldest !== undefined && oldest.first > snapshot.index + 1)
    return { kind: 'damaged', file: oldest.name, damage: 'gap' };
  const open = segments
    .filter(({ name }) => name.startsWith('open-'))
    .toSorted((a, b) => Number(a.name.slice('open-'.length)) - Number(b.name.slice('open-'.length)));
  let last: RaftPosition = oldest === undefined ? snapshot : { term: snapshot.term, index: oldest.first - 1 };
  for (const segment of [...closed, ...open]) {
    const terms = readTerms(segment);
    if (terms === null) return { kind: 'damaged', file: segment.name, damage: 'corrupt' };
    last = { term: terms.reduce((a, b) => Math.max(a, b), last.term), index: last.index + terms.length };
    if ('last' in segment && segment.last !== last.index)
      return { kind: 'damaged', file: segment.name, damage: 'entry-count' };
  }
  if (last.index < snapshot.index) last = snapshot;
  return last.index === 0 ? { kind: 'empty' } : { kind: 'intact', ...last };
}

/** Returns the newest closed segments without a gap between them. dqlite ignores older ones. */
function selectClosedSegments(segments: readonly Segment[]): readonly ClosedSegment[] {
  const closed = segments
    .filter(({ name }) => !name.startsWith('open-'))
    .map((segment) => ({ ...segment, first: Number(segment.name.slice(0, 16)), last: Number(segment.name.slice(17)) }))
    .toSorted((a, b) => a.first - b.first);
  return closed.slice(closed.findLastIndex(({ first }, at) => closed[at - 1]?.last !== first - 1));
}

/** Returns the term of each entry, or null if the segment is corrupt. Only an open segment may end in zeros. */
function readTerms({ name, cksum, size, lines }: Segment): readonly number[] | null {
  const isOpen = name.startsWith('open-');
  const [format = [], ...batches] = lines;
  const isUnused = isOpen && batches.length === 0 && format.every((word) => word === 0);
  if (!isUnused && (format[0] !== DISK_FORMAT || format[1] !== 0)) return null;
  const terms: number[] = [];
  let crc = appendWords(0, format);
  let length = format.length * BYTES_PER_WORD;
  for (const [headerCrc = 0, dataCrc = 0, ...entryWords] of batches) {
    const header = [entryWords.length / WORDS_PER_ENTRY, 0, ...entryWords];
    if (appendWords(0, header) !== headerCrc) return null;
    let dataLength = 0;
    for (let at = 0; at < entryWords.length; at += WORDS_PER_ENTRY) {
      terms.push(entryWords[at] ?? 0);
      dataLength += entryWords[at + WORDS_PER_ENTRY - 1] ?? 0;
    }
    crc = appendPiece(appendWords(crc, [headerCrc, dataCrc, ...header]), dataCrc, dataLength);
    length += (2 + header.length) * BYTES_PER_WORD + dataLength;
  }
  if (length > size || (length < size && !isOpen)) return null;
  return toCksum(appendPiece(crc, 0, size - length), size) === cksum ? terms : null;
}
