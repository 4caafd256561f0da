/**
 * The bytes of a settings file → its text, whatever program saved it: with a byte-order mark, as UTF-16, with the line ends of Windows or
 * of an old Mac, with the blanks and invisible characters of a web page. Bytes that are no UTF-8 are named with their place and never guessed at: their code page is not on record. Pure.
 */
export interface Place {
  /** 1-based. */
  readonly line: number;
  readonly column: number;
}

export interface TextFile {
  /** Lines end with a line feed alone; a blank is a blank. */
  readonly text: string;
  /** Where bytes are no UTF-8; the text has U+FFFD there. At most one place for each line. */
  readonly foreign: readonly Place[];
}

const LOST = '\ufffd';
const BLANK = /[\u00a0\u1680\u2000-\u200a\u202f\u205f\u3000]/g;
/** Those that only hide or reorder text; joiners and marks of direction belong to some scripts. */
const INVISIBLE = /[\u00ad\u200b\u202a-\u202e\u2060-\u2069\ufeff]/g;

export function readTextFile(bytes: Uint8Array): TextFile {
  const encoding = encodingOf(bytes);
  const text = new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, '\n');
  const plain = plainText(text);
  return { text: plain, foreign: encoding === 'utf-8' ? foreignIn(bytes, plain) : [] };
}

/** Every kind of blank as a blank, and nothing that can't be seen. */
export function plainText(text: string): string {
  return text.replace(BLANK, ' ').replace(INVISIBLE, '');
}

/** A mark at the beginning says it; without one, every other byte of plain letters in UTF-16 is zero. */
function encodingOf(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  const head = bytes.subarray(0, 1024);
  const zeros = [0, 1].map((odd) => head.filter((byte, at) => byte === 0 && at % 2 === odd).length);
  const [even = 0, odd = 0] = zeros;
  if (odd > head.length / 4 && even === 0) return 'utf-16le';
  return even > head.length / 4 && odd === 0 ? 'utf-16be' : 'utf-8';
}

function foreignIn(bytes: Uint8Array, text: string): readonly Place[] {
  if (!text.includes(LOST) || isUtf8(bytes)) return [];
  return text.split('\n').flatMap((line, index) => {
    const at = line.indexOf(LOST);
    return at === -1 ? [] : [{ line: index + 1, column: at + 1 }];
  });
}

/** A file may hold U+FFFD itself, written by whoever lost the text before. */
function isUtf8(bytes: Uint8Array): boolean {
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes);
    return true;
  } catch {
    return false;
  }
}
