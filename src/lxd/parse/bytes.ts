/**
 * Decodes and truncates the raw output of a member for all parsers. These functions never throw, whatever the bytes
 * are.
 */
import { shortenError } from '../../domain/common/truncate.ts';

const DECODER = new TextDecoder('utf-8');

/** The maximum number of characters of member output to keep in an error text or a parsed log line. */
const MAX_TEXT_LENGTH = 500;

/** Decodes UTF-8. Invalid sequences become U+FFFD and NUL bytes are dropped. */
export function decodeText(bytes: Uint8Array): string {
  return DECODER.decode(bytes).replaceAll('\0', '');
}

/** Decodes one character per byte, so that string indexes equal byte offsets. */
export function decodeLatin1(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
}

export function clipText(text: string): string {
  return shortenError(text.trim(), MAX_TEXT_LENGTH);
}

export function splitLines(text: string): readonly string[] {
  return text.split(/\r?\n/).filter((line) => line.trim() !== '');
}

/** Returns the rest of the first line that starts with the word `name`, or null if there is no such line. */
export function findLineValue(lines: readonly string[], name: string): string | null {
  const line = lines.find((one) => one === name || one.startsWith(`${name} `));
  return line === undefined ? null : clipText(line.slice(name.length + 1));
}

/** Parses an unsigned integer of up to 15 digits, which a number represents exactly. Returns null for anything else. */
export function parseCount(text: string | undefined): number | null {
  if (text === undefined || !/^\d{1,15}$/.test(text)) return null;
  return Number(text);
}
