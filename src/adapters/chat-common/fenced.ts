/** Lines that belong together: remote output in a fence, or a table that became a list. Both platforms write a fence the same way. */
export interface Fenced {
  readonly kind: 'fenced';
  readonly title: string;
  /** Escaped for where they stand. */
  readonly lines: readonly string[];
  /** What it is, for when lines fall off. */
  readonly name: string;
  /** Not in a fence. */
  readonly bare: boolean;
}

export function fence(lines: readonly string[]): string {
  return `\`\`\`\n${lines.join('\n')}\n\`\`\``;
}

/** What `fence` adds to its content. */
export const FENCE_COST = fence([]).length;

export function fencedText({ title, lines, bare }: Fenced): string {
  const body = bare ? lines.join('\n') : fence(lines);
  return title === '' ? body : `${title}\n${body}`;
}

export interface Kept {
  readonly lines: readonly string[];
  /** One of them is shorter than it was. */
  readonly isCut: boolean;
}

/** As many of the first lines as have room, each through `shorten`. */
export function keepLines(lines: readonly string[], room: number, shorten: (line: string) => string): Kept {
  const kept: string[] = [];
  let isCut = false;
  let used = 0;
  for (const line of lines) {
    const shown = shorten(line);
    if (used + shown.length + 1 > room) break;
    if (shown !== line) isCut = true;
    kept.push(shown);
    used += shown.length + 1;
  }
  return { lines: kept, isCut };
}
