/** Minimal HTML helpers for the gallery pages: escaping and building elements. */
export function escapeHtml(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');
}

/** `inner` must already be escaped HTML. */
export function element(tag: string, className: string, inner: string): string {
  return `<${tag}${className === '' ? '' : ` class="${className}"`}>${inner}</${tag}>`;
}

/**
 * Transforms a text from left to right, applying `piece` to each match of `pattern` and `plain` to the text in between.
 */
export function replaceMatches(
  text: string,
  pattern: RegExp,
  piece: (match: RegExpExecArray) => string,
  plain: (text: string) => string,
): string {
  let out = '';
  let from = 0;
  for (const match of text.matchAll(pattern)) {
    out += plain(text.slice(from, match.index)) + piece(match);
    from = match.index + match[0].length;
  }
  return out + plain(text.slice(from));
}
