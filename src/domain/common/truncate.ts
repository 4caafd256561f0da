/**
 * Truncates unescaped text to at most `length` UTF-16 code units, including a trailing ellipsis. Never splits a
 * surrogate pair.
 */
export function truncate(text: string, length: number): string {
  if (text.length <= length) return text;
  return `${text.slice(0, Math.max(0, length - 1)).replace(/[\ud800-\udbff]$/, '')}…`.slice(0, length);
}

/** Maximum length of a line of member output, in characters. */
const MAX_TEXT_LENGTH = 500;

export function toSingleLine(text: string): string {
  // Remove control characters, which could break the line, color a terminal or hide text.
  const flat = text.replace(/[\p{Cc}\p{Cf}\u2028\u2029]+/gu, ' ').trim();
  return flat.length > MAX_TEXT_LENGTH ? `${flat.slice(0, MAX_TEXT_LENGTH - 1)}…` : flat;
}
