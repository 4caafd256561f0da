/** The data types of the SSH wire format (RFC 4251, section 5), which OpenSSH's local protocols use too. */

/** A number is encoded as uint32, a boolean as one byte, and text or bytes as a length-prefixed string. */
export type WireField = number | boolean | string | Uint8Array;

export function encodeFields(...fields: readonly WireField[]): Buffer {
  return Buffer.concat(
    fields.flatMap((field) => {
      if (typeof field === 'boolean') return [Buffer.from([Number(field)])];
      if (typeof field === 'number') return [encodeUint32(field)];
      const bytes = typeof field === 'string' ? Buffer.from(field) : field;
      return [encodeUint32(bytes.length), bytes];
    }),
  );
}

function encodeUint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

/** Reads fields in order. Each method throws a RangeError if the data ends too early. */
export interface FieldReader {
  byte(): number;
  uint32(): number;
  bytes(): Buffer;
  text(): string;
}

export function createFieldReader(data: Buffer): FieldReader {
  let offset = 0;
  const take = (length: number): Buffer => {
    if (offset + length > data.length) throw new RangeError('truncated packet');
    offset += length;
    return data.subarray(offset - length, offset);
  };
  const uint32 = (): number => take(4).readUInt32BE();
  return {
    byte: () => take(1).readUInt8(),
    uint32,
    bytes: () => take(uint32()),
    text: () => take(uint32()).toString(),
  };
}

/** The size limit of a message, in both OpenSSH's multiplexing protocol and its agent protocol. */
const MAX_FRAME_BYTES = 256 * 1024 + 16;

/** Returns a function that takes the chunks of a stream and returns the length-prefixed messages that they complete. */
export function createFrameSplitter(): (chunk: Buffer) => readonly Buffer[] {
  let pending: Buffer = Buffer.alloc(0);
  return (chunk) => {
    pending = pending.length === 0 ? chunk : Buffer.concat([pending, chunk]);
    const frames: Buffer[] = [];
    while (pending.length >= 4) {
      const end = 4 + pending.readUInt32BE();
      if (end > MAX_FRAME_BYTES) throw new RangeError('oversized packet');
      if (end > pending.length) break;
      frames.push(pending.subarray(4, end));
      pending = pending.subarray(end);
    }
    return frames;
  };
}
