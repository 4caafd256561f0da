/** Writes raft log segments in dqlite's format, independently of the code that reads them. */

export interface RaftEntry {
  readonly term: number;
  /** Its length must be a multiple of 8. */
  readonly payload: Uint8Array;
}

function computeCrc(bytes: Uint8Array): number {
  let crc = 0;
  for (const byte of bytes) {
    crc ^= byte << 24;
    for (let bit = 0; bit < 8; bit += 1) crc = crc < 0 ? (crc << 1) ^ 0x04c11db7 : crc << 1;
  }
  return crc >>> 0;
}

function encodeBatch(entries: readonly RaftEntry[]): Buffer {
  const header = Buffer.alloc(8 + 16 * entries.length);
  header.writeUInt32LE(entries.length);
  for (const [at, { term, payload }] of entries.entries()) {
    header.writeUInt32LE(term, 8 + 16 * at);
    header.writeUInt8(1, 16 + 16 * at);
    header.writeUInt32LE(payload.length, 20 + 16 * at);
  }
  const data = Buffer.concat(entries.map(({ payload }) => payload));
  const checksums = Buffer.alloc(8);
  checksums.writeUInt32LE(computeCrc(header));
  checksums.writeUInt32LE(computeCrc(data), 4);
  return Buffer.concat([checksums, header, data]);
}

/** `unusedBytes` is the preallocated rest of an open segment. */
export function encodeSegment(batches: readonly (readonly RaftEntry[])[], unusedBytes = 0): Buffer {
  return Buffer.concat([Buffer.from([1, 0, 0, 0, 0, 0, 0, 0]), ...batches.map(encodeBatch), Buffer.alloc(unusedBytes)]);
}

export function formatSegmentName(first: number, last: number): string {
  return [first, last].map((index) => String(index).padStart(16, '0')).join('-');
}
