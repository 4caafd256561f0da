/**
 * Words of a file as they were meant, and in a message, so that what is wrong with them can be seen: in quotes, and with the place of a character that only looks
 * like one of ours (a letter of another alphabet, a full-width colon, a typographic quotation mark). Pure.
 */
/** Where nothing but ASCII is right, every other character is named. */
export function shown(text: string): string {
  const short = JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}…` : text);
  const odd = findOdd(text);
  return odd === null ? short : `${short} (${odd})`;
}

/** The first such character: `： U+FF1A in column 11`, or null. */
export function findOdd(text: string, odd: RegExp = /[^ -~]/u): string | null {
  const all = Array.from(text);
  const at = all.findIndex((char) => odd.test(char));
  const char = all[at];
  if (char === undefined) return null;
  const code = (char.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
  const sign = /[\p{L}\p{N}\p{P}\p{S}]/u.test(char) ? `${char} ` : '';
  return `${sign}U+${code} in column ${at + 1}`;
}

const QUOTED = /^(["'\u201c\u201d\u201e\u00ab\u2018\u2019\u201a])(.+)["'\u201c\u201d\u00bb\u2018\u2019]$/su;

/** Without quotation marks around the whole: word processors and chats turn straight ones into others, and some programs keep them. */
export function unquoted(text: string): string {
  const inner = QUOTED.exec(text)?.[2];
  return inner === undefined || /["\u201c-\u201e\u00ab\u00bb]/.test(inner) ? text : inner.trim();
}
