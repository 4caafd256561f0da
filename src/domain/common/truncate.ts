/**
 * Truncates unescaped text to at most `length` UTF-16 code units, including a trailing ellipsis. Never splits a
 * surrogate pair.
 */
export function truncate(text: string, length: number): string {
  if (text.length <= length) return text;
  return `${text.slice(0, Math.max(0, length - 1)).replace(/[\ud800-\udbff]$/, '')}…`.slice(0, length);
}
