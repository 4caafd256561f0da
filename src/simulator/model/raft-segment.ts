/** Reads and writes the segments of a raft log in dqlite's format (canonical/dqlite, `src/raft/uv_segment.c`). */

export interface RaftEntry {
  readonly term: number;
  /** Its length must be a multiple of 8. */
  readonly payload: Uint8Array;
  /** Defaults to `command`. */
  readonly type?: 'command' | 'configuration';
}

export interface DecodedSegment {
  /** The entries before the first batch that cannot be read. */
  readonly entries: readonly RaftEntry[];
  /** dqlite's description of that batch, or null if there is none. */
  readonly error: string | null;
}

const FORMAT = Buffer.from([1, 0, 0, 0, 0, 0, 0, 0]);
const CHECKSUMS_BYTES = 8;
const COUNT_BYTES = 8;
const HEADER_BYTES = 16;
const TYPE_CODES = { command: 1, configuration: 3 } as const;

const CRC_TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte << 24;
  for (let bit = 0; bit < 8; bit += 1) crc = crc < 0 ? (crc << 1) ^ 0x04c11db7 : crc << 1;
  return crc;
});

function computeCrc(bytes: Uint8Array): number {
  let crc = 0;
  for (const byte of bytes) crc = (crc << 8) ^ (CRC_TABLE[(crc >>> 24) ^ byte] ?? 0);
  return crc >>> 0;
}

export function encodeBatch(entries: readonly RaftEntry[]): Buffer {
  const header = Buffer.alloc(COUNT_BYTES + HEADER_BYTES * entries.length);
  header.writeUInt32LE(entries.length);
  for (const [index, { term, payload, type = 'command' }] of entries.entries()) {
    const at = COUNT_BYTES + HEADER_BYTES * index;
    header.writeUInt32LE(term, at);
    header.writeUInt8(TYPE_CODES[type], at + 8);
    header.writeUInt32LE(payload.length, at + 12);
  }
  const data = Buffer.concat(entries.map(({ payload }) => payload));
  const checksums = Buffer.alloc(CHECKSUMS_BYTES);
  checksums.writeUInt32LE(computeCrc(header));
  checksums.writeUInt32LE(computeCrc(data), 4);
  return Buffer.concat([checksums, header, data]);
}

/** `unusedBytes` is the preallocated rest of an open segment. */
export function encodeSegment(batches: readonly (readonly RaftEntry[])[], unusedBytes = 0): Buffer {
  return Buffer.concat([FORMAT, ...batches.map(encodeBatch), Buffer.alloc(unusedBytes)]);
}

export function formatSegmentName(first: number, last: number): string {
  return [first, last].map((index) => String(index).padStart(16, '0')).join('-');
}

export function decodeSegment(file: Buffer): DecodedSegment {
  const entries: RaftEntry[] = [];
  if (file.length === 0) return { entries, error: 'file is empty' };
  if (!file.subarray(0, FORMAT.length).equals(FORMAT)) return { entries, error: 'unexpected format version' };
  for (let at = FORMAT.length, number = 1; at < file.length; number += 1) {
    const batch = decodeBatch(file.subarray(at));
    if (typeof batch === 'string') {
      return { entries, error: `entries batch ${String(number)} starting at byte ${String(at)}: ${batch}` };
    }
    entries.push(...batch.entries);
    at += batch.length;
  }
  return { entries, error: null };
}

/** Returns an error instead if the bytes do not start with an intact batch. */
function decodeBatch(bytes: Buffer): { readonly entries: readonly RaftEntry[]; readonly length: number } | string {
  const formatShortRead = (part: string, from: number, to: number): string =>
    `read ${part}: short read: ${String(bytes.length - from)} bytes instead of ${String(to - from)}`;
  const headersAt = CHECKSUMS_BYTES + COUNT_BYTES;
  if (bytes.length < headersAt) return formatShortRead('preamble', 0, headersAt);
  const count = bytes.readUInt32LE(CHECKSUMS_BYTES);
  if (count === 0) return 'entries count in preamble is zero';
  const dataAt = headersAt + HEADER_BYTES * count;
  if (bytes.length < dataAt) return formatShortRead('header', headersAt, dataAt);
  if (computeCrc(bytes.subarray(CHECKSUMS_BYTES, dataAt)) !== bytes.readUInt32LE(0)) return 'header checksum mismatch';
  const entries: RaftEntry[] = [];
  let length = dataAt;
  for (let at = headersAt; at < dataAt; at += HEADER_BYTES) {
    const size = bytes.readUInt32LE(at + 12);
    const type = bytes.readUInt8(at + 8) === TYPE_CODES.configuration ? 'configuration' : 'command';
    entries.push({ term: bytes.readUInt32LE(at), type, payload: bytes.subarray(length, length + size) });
    length += size;
  }
  if (bytes.length < length) return formatShortRead('data', dataAt, length);
  if (computeCrc(bytes.subarray(dataAt, length)) !== bytes.readUInt32LE(4)) return 'data checksum mismatch';
  return { entries, length };
}
