/**
 * Collects the output of one command as bytes, up to a cap for each stream. What is beyond is dropped and said so, so that a
 * chatty member can't fill the memory; bytes are never decoded here, so that a character split over two packets survives.
 *
 * Standard output is what the text itself said: it begins after the command's own first line. What a login shell says before, with or
 * without an end of line, is dropped there; when the text never began, it is the reason, and stands with standard error.
 */
import { BEGIN_LINE } from '../../lxd/envelope.ts';

export interface OutputCollector {
  addStdout(chunk: Uint8Array): void;
  addStderr(chunk: Uint8Array): void;
  stdout(): Uint8Array;
  stderr(): Uint8Array;
  /** True while the text has not begun and nothing else was said either. */
  isSilent(): boolean;
  /** True once a byte was dropped on either stream. */
  truncated(): boolean;
}

interface Stream {
  /** Chunks are copied into one buffer: keeping views would keep the network's 64 KiB slabs alive behind each of them. */
  buffer: Buffer;
  length: number;
  dropped: boolean;
}

const FIRST_BYTES = 4096;
/** Of what is said before the text begins; a greeting is shorter. */
const LONGEST_GREETING = 16_384;

export function createOutputCollector(maxBytes: number): OutputCollector {
  const out = createStream();
  const err = createStream();
  const greeting = createStream();
  /** The last bytes before the text began, in which the first line may have come in part. */
  let tail = Buffer.alloc(0);
  let begun = false;
  const greet = (chunk: Uint8Array): void => {
    const seen = Buffer.concat([tail, chunk]);
    const at = seen.indexOf(BEGIN_LINE);
    begun = at >= 0;
    if (begun) add(out, seen.subarray(at + BEGIN_LINE.length), maxBytes);
    else add(greeting, chunk, LONGEST_GREETING);
    tail = begun ? Buffer.alloc(0) : Buffer.from(seen.subarray(-(BEGIN_LINE.length - 1)));
  };
  return {
    addStdout: (chunk) => (begun ? add(out, chunk, maxBytes) : greet(chunk)),
    addStderr: (chunk) => add(err, chunk, maxBytes),
    stdout: () => bytesOf(out),
    stderr: () =>
      begun || greeting.length === 0 ? bytesOf(err) : Buffer.concat([bytesOf(greeting), NEWLINE, bytesOf(err)]),
    isSilent: () => !begun && greeting.length === 0 && err.length === 0,
    truncated: () => out.dropped || err.dropped || (!begun && greeting.dropped),
  };
}

const NEWLINE = Buffer.from('\n');

function createStream(): Stream {
  return { buffer: Buffer.alloc(0), length: 0, dropped: false };
}

function bytesOf(stream: Stream): Buffer {
  return stream.buffer.subarray(0, stream.length);
}

function add(stream: Stream, chunk: Uint8Array, maxBytes: number): void {
  const size = Math.min(chunk.byteLength, Math.max(0, maxBytes - stream.length));
  if (size < chunk.byteLength) stream.dropped = true;
  if (size === 0) return;
  reserve(stream, stream.length + size, maxBytes);
  stream.buffer.set(size === chunk.byteLength ? chunk : chunk.subarray(0, size), stream.length);
  stream.length += size;
}

function reserve(stream: Stream, needed: number, maxBytes: number): void {
  if (needed <= stream.buffer.length) return;
  const grown = Buffer.allocUnsafeSlow(Math.min(Math.max(needed, stream.buffer.length * 2, FIRST_BYTES), maxBytes));
  grown.set(stream.buffer.subarray(0, stream.length));
  stream.buffer = grown;
}
