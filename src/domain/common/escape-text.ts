/**
 * Escapes text for display. Anything that a terminal or chat client would interpret instead of showing (control
 * characters, escape sequences, bidirectional overrides, invisible characters) is made visible. Every renderer passes
 * all text through this module. Escaping platform markup is left to each platform's adapter.
 */
// oxlint-disable-next-line no-control-regex -- the pattern must match control characters
const CONTROL = /[\u0000-\u001f\u007f]/g;
const HIDDEN =
  // oxlint-disable-next-line no-misleading-character-class -- single code points, one of them a joiner
  /[\u0080-\u009f\u00ad\u034f\u061c\u115f\u1160\u17b4\u17b5\u180b-\u180f\u200b-\u200f\u2028-\u202e\u2060-\u206f\u3164\ufeff\uffa0\ufff9-\ufffb]|[\u{e0000}-\u{e0fff}]/gu;

/**
 * Invisible characters that are part of normal spelling: joiners between non-ASCII letters or emoji, direction marks
 * next to right-to-left letters, soft hyphens inside a word, and the tag characters of flag emoji. Escaping them would
 * garble the text.
 */
const LEGITIMATE_INVISIBLE =
  // oxlint-disable-next-line no-misleading-character-class -- single code points, one of them a joiner
  /(?<=[^\p{ASCII}])[\u200c\u200d](?=[^\p{ASCII}])|(?<=\p{L})\u00ad(?=\p{L})|(?<=[\u0590-\u08ff])[\u200e\u200f]|[\u200e\u200f](?=[\u0590-\u08ff])|(?<=\u{1f3f4}[\u{e0020}-\u{e007f}]{0,8})[\u{e0020}-\u{e007f}]/gu;

/**
 * Fast path: printable ASCII needs no escaping. This covers almost every string, and an export contains tens of
 * thousands of strings.
 */
const PRINTABLE_ASCII = /^[\u0020-\u007e]*$/;

/** Escapes text onto a single line: line breaks become `⏎` and tabs become spaces. */
export function toVisibleLine(text: string): string {
  if (PRINTABLE_ASCII.test(text)) return text;
  return escapeInvisible(text.replace(/\r?\n/g, ' ⏎ ').replaceAll('\t', ' '));
}

/** Escapes multi-line text for a code block. Tabs are expanded to 8-column tab stops. */
export function toVisibleLines(text: string): readonly string[] {
  return text
    .replace(/\r\n/g, '\n')
    .split('\n')
    .map((line) => escapeInvisible(expandTabs(line)));
}

function escapeInvisible(text: string): string {
  const wellFormed = text.toWellFormed().replace(CONTROL, toControlPicture);
  const legitimate = new Set(Array.from(wellFormed.matchAll(LEGITIMATE_INVISIBLE), ({ index }) => index));
  return wellFormed.replace(HIDDEN, (char, at: number) => (legitimate.has(at) ? char : formatCodePoint(char)));
}

/** Returns the Unicode symbol for a control character: `␛` for escape, `␀` for NUL, `␡` for delete. */
function toControlPicture(char: string): string {
  const codePoint = char.codePointAt(0) ?? 0;
  return codePoint === 0x7f ? '␡' : String.fromCodePoint(0x2400 + codePoint);
}

function formatCodePoint(char: string): string {
  return `<U+${(char.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}>`;
}

function expandTabs(line: string): string {
  if (!line.includes('\t')) return line;
  let out = '';
  for (const char of line) out += char === '\t' ? ' '.repeat(8 - (out.length % 8)) : char;
  return out;
}
