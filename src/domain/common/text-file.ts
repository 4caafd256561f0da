/**
 * Decodes a configuration file regardless of the editor that saved it. Handles byte order marks, UTF-16, Windows and
 * classic Mac line endings, and the special spaces and invisible characters that come with text pasted from a web page.
 * Invalid UTF-8 is reported with its position instead of being guessed at, because the file does not record its code
 * page.
 */
export interface TextPosition {
  /** 1-based. */
  readonly line: number;
  readonly column: number;
}

export interface TextFile {
  /** The decoded text, with line endings normalized to LF and Unicode spaces replaced by ASCII spaces. */
  readonly text: string;
  /** Positions of invalid UTF-8, at most one per line. The text contains U+FFFD at these positions. */
  readonly invalidUtf8: readonly TextPosition[];
}

const REPLACEMENT_CHAR = '\ufffd';
const UNICODE_SPACE = /[\u00a0\u1680\u2000-\u200a\u202f\u205f\u3000]/g;
/**
 * Characters that only hide or reorder text. Joiners and direction marks are excluded because some scripts need them.
 */
const INVISIBLE = /[\u00ad\u200b\u202a-\u202e\u2060-\u2069\ufeff]/g;

export function decodeTextFile(bytes: Uint8Array): TextFile {
  const encoding = detectEncoding(bytes);
  const text = new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, '\n');
  const normalized = normalizeWhitespace(text);
  return { text: normalized, invalidUtf8: encoding === 'utf-8' ? findInvalidUtf8(bytes, normalized) : [] };
}

/** Replaces Unicode spaces with ASCII spaces and removes invisible characters. */
export function normalizeWhitespace(text: string): string {
  return text.replace(UNICODE_SPACE, ' ').replace(INVISIBLE, '');
}

/**
 * Detects the encoding from the byte order mark. Without one, UTF-16 is recognized by its zero bytes: in ASCII text,
 * every second byte is zero.
 */
function detectEncoding(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  const head = bytes.subarray(0, 1024);
  const zeros = [0, 1].map((odd) => head.filter((byte, at) => byte === 0 && at % 2 === odd).length);
  const [even = 0, odd = 0] = zeros;
  if (odd > head.length / 4 && even === 0) return 'utf-16le';
  return even > head.length / 4 && odd === 0 ? 'utf-16be' : 'utf-8';
}

function findInvalidUtf8(bytes: Uint8Array, text: string): readonly TextPosition[] {
  if (!text.includes(REPLACEMENT_CHAR) || isUtf8(bytes)) return [];
  return text.split('\n').flatMap((line, index) => {
    const at = line.indexOf(REPLACEMENT_CHAR);
    return at === -1 ? [] : [{ line: index + 1, column: at + 1 }];
  });
}

/** Validates the raw bytes, because a valid file may itself contain U+FFFD from an earlier lossy conversion. */
function isUtf8(bytes: Uint8Array): boolean {
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    return true;
  } catch {
    return false;
  }
}
