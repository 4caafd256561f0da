/**
 * Escapes untrusted text for Discord so that it cannot format, mention, link, quote, close a code fence or hide
 * content. Invisible characters are first made visible, then markup characters are escaped with a backslash
 * (https://support.discord.com/hc/articles/210298617). `allowed_mentions` separately suppresses notifications.
 */
import { toVisibleLine, toVisibleLines } from '../../chat/visible.ts';

/** A character that looks like a backtick but has no meaning in markdown. */
const BACKTICK_LOOKALIKE = '\u02cb';
const MARKUP = /[\\*_~`|<[\]@]/g;
const SCHEME = /:(?=\/\/)/g;
/** Discord expands these invite links into previews even without a URL scheme. */
const INVITE = /(discord(?:app)?\.(?:gg|com|new|gift|media|dev))\//gi;
/** Markup that is only recognized at the start of a line: headings, subtext, quotes and lists. */
const LINE_START = /^(\s*)(#{1,3}(?=\s|$)|-#|>|[-+](?=\s|$))/;
const NUMBERED = /^(\s*\d+)\.(?=\s|$)/;

/** Escapes text for use within a line. Pass the assembled line through `escapeLineStart` afterward. */
export function escapeText(text: string): string {
  return toVisibleLine(text).replace(MARKUP, '\\$&').replace(SCHEME, '\\:').replace(INVITE, '$1\\/');
}

/** Escapes the start of an assembled line so that it does not begin a heading, quote or list. */
export function escapeLineStart(line: string): string {
  return line.replace(LINE_START, '$1\\$2').replace(NUMBERED, '$1\\.');
}

/** Escapes text that forms a complete line. */
export function escapeLine(text: string): string {
  return escapeLineStart(escapeText(text));
}

/** Formats text as inline code. Backticks are replaced so that the text cannot close the code span. */
export function formatInlineCode(text: string): string {
  const visible = toVisibleLine(text).replaceAll('`', BACKTICK_LOOKALIKE);
  return visible.trim() === '' ? '' : `\`${visible}\``;
}

/** Formats text in bold. Leading and trailing whitespace stays outside the markers, as markdown requires. */
export function formatBold(text: string): string {
  const inner = escapeText(text);
  const trimmed = inner.trim();
  return trimmed === '' ? inner : inner.replace(trimmed, () => `**${trimmed}**`);
}

/** Splits text into lines for a code fence, replacing any run of three or more backticks that could close the fence. */
export function toFenceLines(text: string): readonly string[] {
  return toVisibleLines(text.replace(/\n+$/, '')).map(replaceFenceMarkers);
}

function replaceFenceMarkers(line: string): string {
  return line.replace(/`{3,}/g, (run) => BACKTICK_LOOKALIKE.repeat(run.length));
}

/** Removes backslash escapes, to derive a thread name from a posted message. */
export function unescapeMarkdown(text: string): string {
  return text.replace(/\\([^0-9A-Za-z\s])/g, '$1');
}

/** Truncates escaped text without leaving a dangling backslash. */
export function truncateEscaped(text: string, length: number): string {
  if (text.length <= length) return text;
  const truncated = text.slice(0, Math.max(0, length - 1)).replace(/[\ud800-\udbff]$/, '');
  return `${truncated.replace(/(?<!\\)((?:\\\\)*)\\$/, '$1')}…`;
}
