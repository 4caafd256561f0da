/**
 * Text with embedded commands. A suggested command stays a structured value until it is rendered, so that text from a
 * member or a user can never be mistaken for a suggested command.
 */
interface CommandSegment {
  /** The command as typed after `/lxd`. */
  readonly line: string;
  /** The prefix of a suggested command in plain text, for example in the `next` field of JSON output. */
  readonly prefix: '/lxd ' | '';
}

type TextSegment = string | CommandSegment;
export type RichText = string | readonly TextSegment[];

/** Creates a command that is rendered in plain text with the `/lxd` prefix, as typed in chat. */
export function lxdCommand(line: string): RichText {
  return [{ line, prefix: '/lxd ' }];
}

/**
 * Creates a command that is rendered in plain text without a prefix, as typed in the console. On a card it looks the
 * same as one from `lxdCommand`.
 */
export function unprefixedCommand(line: string): RichText {
  return [{ line, prefix: '' }];
}

/** Template tag for interpolating rich text. */
export function richText(texts: TemplateStringsArray, ...values: readonly RichText[]): RichText {
  return joinRichText(texts.flatMap((text, index) => [text, values[index] ?? '']));
}

export function joinRichText(parts: readonly RichText[], separator = ''): RichText {
  const segments: TextSegment[] = [];
  for (const segment of parts.flatMap((part, index) => [index === 0 ? '' : separator, ...toSegments(part)])) {
    const last = segments.at(-1);
    if (typeof segment === 'string' && typeof last === 'string') segments[segments.length - 1] = last + segment;
    else if (segment !== '') segments.push(segment);
  }
  return segments.every((segment) => typeof segment === 'string') ? segments.join('') : segments;
}

export function toSegments(content: RichText): readonly TextSegment[] {
  return typeof content === 'string' ? [content] : content;
}

/** A command at the start keeps its case. */
export function capitalizeRichText(content: RichText): RichText {
  const [first = '', ...rest] = toSegments(content);
  return typeof first === 'string' ? [first.charAt(0).toUpperCase() + first.slice(1), ...rest] : content;
}

export function richTextToString(content: RichText): string {
  return toSegments(content)
    .map((segment) => (typeof segment === 'string' ? segment : `${segment.prefix}${segment.line}`))
    .join('');
}

/**
 * Truncates rich text to `length` characters of plain text. A command is never cut, because part of a command could be
 * a different command.
 */
export function truncateRichText(content: RichText, length: number): RichText {
  let remaining = length;
  return toSegments(content).flatMap((segment) => {
    const available = remaining;
    remaining -= richTextToString([segment]).length;
    if (available <= 0) return [];
    return [typeof segment === 'string' ? segment.slice(0, available) : segment];
  });
}
