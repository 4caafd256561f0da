/** A parser for Discord markdown that is stricter than Discord itself. Tests use it to find unescaped markup. */
export interface ParsedMarkdown {
  /** The text with code blocks, inline code and escaped characters replaced by placeholders. */
  readonly outsideCode: string;
  readonly fences: readonly string[];
}

export function readMarkdown(text: string): ParsedMarkdown {
  const fences: string[] = [];
  // Scan from left to right, as Discord does, because a backslash has no effect inside code.
  const outsideCode = text.replace(
    /```([\s\S]*?)```|`[^`\n]+`|\\[^0-9A-Za-z\s]/g,
    (token: string, inner: string | undefined) => {
      if (inner !== undefined) fences.push(inner);
      return inner !== undefined ? '¶' : token.startsWith('`') ? '¤' : '§';
    },
  );
  return { outsideCode, fences };
}

/**
 * Lists the markup in the text that Discord would interpret, except for the formatting that the adapter adds on
 * purpose.
 */
export function findActiveMarkup(outsideCode: string): readonly string[] {
  const remainder = outsideCode
    .replace(/<t:\d{1,13}:R>/g, '')
    .replace(/<@\d{5,20}>(?= \()/g, '')
    .replace(/\*\*/g, '⁑')
    .replace(/\[[^\]\n]*\]\(<https?:\/\/[^>\s]*>\)/g, '');
  const found: string[] = [];
  const check = (name: string, pattern: RegExp): void => {
    const match = pattern.exec(remainder);
    if (match !== null)
      found.push(`${name}: ${JSON.stringify(remainder.slice(Math.max(0, match.index - 20), match.index + 30))}`);
  };
  check('mention', /@(?:everyone|here)|<[@#/:a-z]/i);
  check('address', /[a-z]+:\/\//i);
  check('invite', /discord(?:app)?\.(?:gg|com)\//i);
  check('link', /\]\(/);
  check('style', /[*_~`|]/);
  check('heading, quote or list', /^[^\S\n]*(?:#{1,3}\s|>|[-+]\s|\d+\.\s)/m);
  // oxlint-disable-next-line no-control-regex -- the pattern must match control characters
  check('invisible', /[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u200b\u202a-\u202e\u2066-\u2069\ufeff]/);
  return found;
}
