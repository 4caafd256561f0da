/** At most `length` UTF-16 units, cut between characters, with a sign that it was cut. For text that is not escaped yet. */
export function cut(text: string, length: number): string {
  if (text.length <= length) return text;
  return `${text.slice(0, Math.max(0, length - 1)).replace(/[\ud800-\udbff]$/, '')}…`.slice(0, length);
}
