/**
 * Splits a probe's output into parts by their declared lengths, without interpreting their contents. Anything before
 * the header line, such as a login banner, is skipped. Output without the end line is reported as truncated.
 */
import { err, ok, type Result } from '../../domain/common/result.ts';
import { clipText, decodeLatin1, decodeText, parseCount } from './bytes.ts';
import type { ProbePart, ProbeParts } from './part.ts';
import { formatProgress, PROBE_READ_ERRORS } from '../../messages/probe-errors.ts';

export interface ProbeFrame {
  /** The member's clock when the probe started, in ms. Null if `date` did not print a number. */
  readonly memberMs: number | null;
  /** How long the probe script ran on the member, in ms. */
  readonly elapsedMs: number | null;
  readonly parts: ProbeParts;
  readonly overload?: string;
}

export interface FrameFailure {
  readonly kind: 'garbled' | 'truncated';
  readonly text: string;
}

const MAX_BANNER_BYTES = 16_384;
const MAX_LINE_BYTES = 256;
const NEWLINE = 10;

function failure(kind: FrameFailure['kind'], text: string): { readonly ok: false; readonly error: FrameFailure } {
  return err({ kind, text: clipText(text) });
}

function findStart(bytes: Uint8Array, header: string): number {
  const head = decodeLatin1(bytes.subarray(0, MAX_BANNER_BYTES));
  if (head.startsWith(header)) return 0;
  const at = head.indexOf(`\n${header}`);
  return at < 0 ? -1 : at + 1;
}

function readLine(bytes: Uint8Array, at: number): { readonly line: string; readonly next: number } | null {
  const end = bytes.subarray(at, at + MAX_LINE_BYTES).indexOf(NEWLINE);
  return end < 0 ? null : { line: decodeLatin1(bytes.subarray(at, at + end)), next: at + end + 1 };
}

function nanosToMs(text: string | undefined): number | null {
  const nanos = /^\d{19}$/.test(text ?? '') ? Number(text) : null;
  return nanos === null ? null : Math.round(nanos / 1e6);
}

function computeElapsedMs(from: string | undefined, to: string | undefined): number | null {
  const pattern = /^\d{1,12}(?:[.,]\d{1,9})?$/;
  if (from === undefined || to === undefined || !pattern.test(from) || !pattern.test(to)) return null;
  const ms = Math.round((Number(to.replace(',', '.')) - Number(from.replace(',', '.'))) * 1000);
  return ms >= 0 ? ms : null;
}

/** Describes the last progress line before the frame. An older member program prints none. */
export function parseProgress(bytes: Uint8Array): { readonly isSlow: boolean; readonly text: string } {
  const lines = decodeLatin1(bytes.subarray(0, 1024)).match(/(?<=^lockstep-progress )[\w.,-]+(?=\n)/gm);
  const [extraS, ...values] = lines?.at(-1)?.split(',') ?? [];
  return { isSlow: Number(extraS) > 0, text: formatProgress(values) };
}

export function parseFrame(bytes: Uint8Array, nonce: string): Result<ProbeFrame, FrameFailure> {
  const start = findStart(bytes, `lockstep-probe 1 ${nonce} `);
  if (start < 0) return failure('garbled', decodeText(bytes.subarray(0, 2000)) || PROBE_READ_ERRORS.empty());
  let cursor = readLine(bytes, start);
  if (cursor === null) return failure('truncated', PROBE_READ_ERRORS.truncatedHeader());
  const memberMs = nanosToMs(cursor.line.split(' ')[3]);
  const parts = new Map<string, ProbePart>();
  const { isSlow, text } = parseProgress(bytes.subarray(0, start));
  const head = { memberMs, ...(isSlow && { overload: text }) };
  for (;;) {
    cursor = readLine(bytes, cursor.next);
    if (cursor === null) return failure('truncated', PROBE_READ_ERRORS.truncatedAfter(parts.size));
    const [word, name = '', third, fourth] = cursor.line.split(' ');
    if (word === 'end' && name === nonce) return ok({ ...head, elapsedMs: computeElapsedMs(third, fourth), parts });
    const code = parseCount(third);
    const length = parseCount(fourth);
    if (word !== 'part' || !/^[a-z0-9.-]{1,40}$/.test(name) || code === null || length === null) {
      return failure('garbled', cursor.line);
    }
    const end = cursor.next + length;
    if (end >= bytes.length) return failure('truncated', PROBE_READ_ERRORS.truncatedInside(name));
    if (bytes[end] !== NEWLINE) return failure('garbled', PROBE_READ_ERRORS.lengthMismatch(name));
    parts.set(name, { code, bytes: bytes.subarray(cursor.next, end) });
    cursor = { line: '', next: end + 1 };
  }
}
