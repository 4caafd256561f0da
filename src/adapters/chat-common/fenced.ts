/**
 * A multi-line message part: command output in a code fence, or a table rendered as a list. Slack and Discord use the
 * same fence syntax.
 */
export interface FencedPart {
  readonly kind: 'fenced';
  readonly title: string;
  /** The lines to show, already escaped for their context (inside or outside a code fence). */
  readonly lines: readonly string[];
  /** What this message part is called, such as "the table", in the notice that tells the reader about omitted lines. */
  readonly name: string;
  /** Whether the lines are rendered without a code fence. */
  readonly isUnfenced: boolean;
  /** Set on long command output, which the platform may hide behind "see more". */
  readonly isCollapsible?: boolean;
  /** Set on commands to paste, which are useless without their end. */
  readonly isVerbatim?: boolean;
}

export function wrapInFence(lines: readonly string[]): string {
  return `\`\`\`\n${lines.join('\n')}\n\`\`\``;
}

/** Number of characters that `wrapInFence` adds to its content. */
export const FENCE_OVERHEAD = wrapInFence([]).length;

export function formatFencedPart({ title, lines, isUnfenced }: FencedPart): string {
  const body = isUnfenced ? lines.join('\n') : wrapInFence(lines);
  return title === '' ? body : `${title}\n${body}`;
}

export interface KeptLines {
  readonly lines: readonly string[];
  /** Whether at least one of the kept lines was truncated. */
  readonly isTruncated: boolean;
}

/** Passes each line through `shorten` and keeps as many leading lines as fit in `maxLength` characters. */
export function keepLeadingLines(
  lines: readonly string[],
  maxLength: number,
  shorten: (line: string) => string,
): KeptLines {
  const kept: string[] = [];
  let isTruncated = false;
  let used = 0;
  for (const line of lines) {
    const shortened = shorten(line);
    if (used + shortened.length + 1 > maxLength) break;
    if (shortened !== line) isTruncated = true;
    kept.push(shortened);
    used += shortened.length + 1;
  }
  return { lines: kept, isTruncated };
}
