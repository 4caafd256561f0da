/**
 * Collects the output of one command, up to a size limit per stream. Excess output is dropped and flagged, so that a
 * member cannot exhaust Lockstep's memory. Output is not decoded here, because a character may be split across packets.
 *
 * Standard output starts after `BEGIN_LINE`, which is printed just before the script runs. Anything that the login
 * shell prints earlier is discarded. If the script never starts, that earlier output explains why and is reported as
 * part of standard error.
 */
import { BEGIN_LINE } from '../../lxd/envelope.ts';

export interface OutputCollector {
  addStdout(chunk: Uint8Array): void;
  addStderr(chunk: Uint8Array): void;
  stdout(): Uint8Array;
  stderr(): Uint8Array;
  /** Whether the remote script has not started and nothing else, such as the login shell, has printed any output. */
  isSilent(): boolean;
  /** Whether any output was dropped because of the size limit. */
  truncated(): boolean;
}

interface OutputBuffer {
  /**
   * Chunks are copied into one buffer, because keeping views would retain the 64 KiB network buffer behind each chunk.
   */
  buffer: Buffer;
  length: number;
  dropped: boolean;
}

const INITIAL_BUFFER_BYTES = 4096;
/** Limit for output that precedes the remote script, such as a login banner. */
const MAX_PREAMBLE_BYTES = 16_384;

export function createOutputCollector(maxBytes: number): OutputCollector {
  const out = createOutputBuffer();
  const err = createOutputBuffer();
  const preamble = createOutputBuffer();
  /**
   * The most recent output before the remote script starts, kept because the script's start marker, `BEGIN_LINE`, may
   * be split across chunks.
   */
  let tail = Buffer.alloc(0);
  let hasStarted = false;
  const scanForBeginLine = (chunk: Uint8Array): void => {
    const combined = Buffer.concat([tail, chunk]);
    const at = combined.indexOf(BEGIN_LINE);
    hasStarted = at >= 0;
    if (hasStarted) append(out, combined.subarray(at + BEGIN_LINE.length), maxBytes);
    else append(preamble, chunk, MAX_PREAMBLE_BYTES);
    tail = hasStarted ? Buffer.alloc(0) : Buffer.from(combined.subarray(-(BEGIN_LINE.length - 1)));
  };
  return {
    addStdout: (chunk) => (hasStarted ? append(out, chunk, maxBytes) : scanForBeginLine(chunk)),
    addStderr: (chunk) => append(err, chunk, maxBytes),
    stdout: () => getBytes(out),
    stderr: () =>
      hasStarted || preamble.length === 0 ? getBytes(err) : Buffer.concat([getBytes(preamble), NEWLINE, getBytes(err)]),
    isSilent: () => !hasStarted && preamble.length === 0 && err.length === 0,
    truncated: () => out.dropped || err.dropped || (!hasStarted && preamble.dropped),
  };
}

const NEWLINE = Buffer.from('\n');

function createOutputBuffer(): OutputBuffer {
  return { buffer: Buffer.alloc(0), length: 0, dropped: false };
}

function getBytes(stream: OutputBuffer): Buffer {
  return stream.buffer.subarray(0, stream.length);
}

function append(stream: OutputBuffer, chunk: Uint8Array, maxBytes: number): void {
  const size = Math.min(chunk.byteLength, Math.max(0, maxBytes - stream.length));
  if (size < chunk.byteLength) stream.dropped = true;
  if (size === 0) return;
  reserve(stream, stream.length + size, maxBytes);
  stream.buffer.set(size === chunk.byteLength ? chunk : chunk.subarray(0, size), stream.length);
  stream.length += size;
}

function reserve(stream: OutputBuffer, needed: number, maxBytes: number): void {
  if (needed <= stream.buffer.length) return;
  const grown = Buffer.allocUnsafeSlow(
    Math.min(Math.max(needed, stream.buffer.length * 2, INITIAL_BUFFER_BYTES), maxBytes),
  );
  grown.set(stream.buffer.subarray(0, stream.length));
  stream.buffer = grown;
}
