/**
 * Escapes untrusted text for Slack so that it cannot mention, link, format or close a code fence. Control sequences are
 * disabled by escaping `&`, `<` and `>` (https://docs.slack.dev/messaging/formatting-message-text#escaping). `mrkdwn`
 * has no escape syntax for its formatting characters, so they are replaced with look-alikes. Inside code, only
 * backticks are replaced.
 */
import { toVisibleLine, toVisibleLines } from '../../chat/visible.ts';
import { truncate } from '../../domain/common/truncate.ts';

/** Maps each formatting character to the look-alike that replaces it. */
export const LOOKALIKES = { '*': '∗', '~': '∼', '`': 'ˋ', _: 'ˍ', ':': '∶', '>': '›' } as const;

const EDGE_UNDERSCORE = /(?<![\p{L}\p{N}_])_+|_+(?![\p{L}\p{N}_])/gu;
const EMOJI = /:(?=[\p{L}\p{N}_+'-]{0,100}:)(?![\p{N}-]*:)/gu;

/** Prepares text for a `plain_text` object, which Slack does not parse. */
export function toPlainText(text: string, maxLength: number): string {
  return truncate(toVisibleLine(text), maxLength);
}

/** Escapes text for a single line of `mrkdwn`. */
export function escapeText(text: string): string {
  return escapeControl(
    toVisibleLine(text)
      .replaceAll('*', LOOKALIKES['*'])
      .replaceAll('~', LOOKALIKES['~'])
      .replaceAll('`', LOOKALIKES['`'])
      .replace(EDGE_UNDERSCORE, (run) => LOOKALIKES._.repeat(run.length))
      .replace(EMOJI, LOOKALIKES[':']),
  );
}

/** Replaces leading `>` characters so that an escaped line does not start a block quote. */
export function escapeLineStart(line: string): string {
  return line.replace(
    /^(\s*)((?:&gt;)+)/,
    (_, indent: string, markers: string) => indent + markers.replaceAll('&gt;', LOOKALIKES['>']),
  );
}

/** Formats text as inline code. Blank text is left unformatted, because an empty code span would show its backticks. */
export function formatInlineCode(text: string): string {
  const inner = escapeControl(toVisibleLine(text).replaceAll('`', LOOKALIKES['`']));
  return inner.trim() === '' ? inner : `\`${inner}\``;
}

/** Formats text in bold. Leading and trailing whitespace stays outside the markers, as `mrkdwn` requires. */
export function formatBold(text: string): string {
  const inner = escapeText(text);
  const trimmed = inner.trim();
  return trimmed === '' ? inner : inner.replace(trimmed, () => `*${trimmed}*`);
}

/** Splits text into escaped lines for a code fence, replacing any run of backticks that could close the fence. */
export function toFenceLines(text: string): readonly string[] {
  return toVisibleLines(text).map((line) =>
    escapeControl(
      line.replaceAll('`', (mark, at: number, all: string) => {
        const isLone = all[at - 1] !== mark && all[at + 1] !== mark;
        return isLone ? mark : LOOKALIKES['`'];
      }),
    ),
  );
}

/**
 * Escapes a URL for Slack's `<url|label>` syntax. Returns null if it is not an HTTP(S) URL that can be used there
 * safely.
 */
export function toLinkTarget(url: string): string | null {
  if (!/^https?:\/\/[^\s<>|"`]+$/i.test(url) || !URL.canParse(url)) return null;
  return url.length > 2000 ? null : url.replaceAll('&', '&amp;');
}

/** Truncates `mrkdwn` produced by this module without leaving an entity, link, code span or bold span unclosed. */
export function truncateEscaped(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  let kept = text
    .slice(0, Math.max(0, maxLength - 3))
    .toWellFormed()
    .replace(/\ufffd$/, '');
  if (kept.lastIndexOf('<') > kept.lastIndexOf('>')) kept = kept.slice(0, kept.lastIndexOf('<'));
  kept = kept.replace(/&[a-z]{0,4}$/, '');
  const closeIfOpen = (mark: string): string => (kept.split(mark).length % 2 === 0 ? mark : '');
  return `${kept}…${closeIfOpen('`')}${closeIfOpen('*')}`;
}

function escapeControl(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

/**
 * Decodes Slack's encoding of user input: entities, labeled mentions and links become plain text. A link with a custom
 * label becomes `label (url)`.
 */
export function unescapeInput(text: string): string {
  return text
    .replace(/<([^<>|]*)\|([^<>]*)>/g, (_, target: string, label: string) => {
      if (label === '') return target;
      if (target.startsWith('@')) return `@${label.replace(/^@/, '')}`;
      const isLink = /^https?:/.test(target) && target.replace(/^https?:\/\//, '') !== label && target !== label;
      return isLink ? `${label} (${target})` : label;
    })
    .replace(/<((?:https?:|mailto:)[^<>]*)>/g, '$1')
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&amp;', '&');
}
