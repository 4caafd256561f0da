/**
 * Renders a message as a Slack payload: `text` for notifications and screen readers, and blocks with the buttons last.
 * The tone is shown as an icon in the heading, because Slack clients collapse colored attachments. If content is cut to
 * meet a limit, a final note says what is missing and which command shows it.
 */
import type { Message, Tone } from '../../chat/message.ts';
import type { JsonOutput } from '../../domain/json-output.ts';
import { formatFencedPart } from '../chat-common/fenced.ts';
import { withToneIcon } from '../chat-common/tone-icon.ts';
import { renderBlock } from './blocks.ts';
import { renderButtons } from './buttons.ts';
import { clampParts, type MessagePart } from './clamp.ts';
import { truncateEscaped, escapeText, formatInlineCode, toPlainText } from './escape.ts';
import type { Json } from './json.ts';
import { MESSAGE_LIMITS } from './limits.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import { SLACK_DELIVERY } from '../../messages/slack/delivery.ts';

export interface SlackPayload {
  readonly text: string;
  readonly blocks: readonly Json[];
}

/** JSON characters reserved for the note that lists omitted content. */
const OMISSION_NOTICE_LENGTH = 500;

/**
 * Renders a message within `budget` characters of JSON and `maxBlocks` blocks. The defaults are Slack's limits for a
 * message; the App Home tab allows more.
 */
export function renderMessage(
  message: Message,
  data: JsonOutput | null = null,
  budget: number = MESSAGE_LIMITS.totalJson,
  maxBlocks: number = MESSAGE_LIMITS.blocks,
): SlackPayload {
  const buttons = renderButtons(message.actions);
  const rendered = message.blocks.map((block, index) =>
    index === 0 && block.kind === 'heading' ? renderHeader(message.tone, block.text) : renderBlock(block),
  );
  const parts = rendered.flatMap((each) => each.parts);
  const all: readonly MessagePart[] = parts.length > 0 ? parts : [{ kind: 'text', text: formatSummary(message) }];
  const available = budget - JSON.stringify(buttons.blocks).length - OMISSION_NOTICE_LENGTH;
  const { parts: kept, omitted } = clampParts(all, available, maxBlocks - 1 - buttons.blocks.length);
  const folded = rendered.flatMap((each) => each.folded);
  const hidden = folded.length > 2 ? [SLACK_DELIVERY.longScripts(folded.length)] : folded;
  const missing = [...hidden, ...omitted, ...buttons.omitted];
  const noticeBlock = missing.length === 0 ? [] : [buildContextBlock(formatOmissionNotice(missing, data))];
  return { text: formatSummary(message), blocks: [...kept.map(toBlock), ...noticeBlock, ...buttons.blocks] };
}

/** Renders only the summary line and the buttons, for a message whose blocks Slack rejected. */
export function renderSummaryOnly(message: Message, data: JsonOutput | null): SlackPayload {
  const line = formatSummary(message);
  const noticeBlock = buildContextBlock(formatOmissionNotice([SLACK_DELIVERY.allButThis()], data));
  const { blocks } = renderButtons(message.actions);
  return {
    text: line,
    blocks: [buildSectionBlock(truncateEscaped(line, MESSAGE_LIMITS.sectionText)), noticeBlock, ...blocks],
  };
}

function formatSummary(message: Message): string {
  const line = escapeText(message.summary);
  return truncateEscaped(withToneIcon(message.tone, line.trim() === '' ? 'Lockstep' : line), MESSAGE_LIMITS.text - 500);
}

function renderHeader(
  tone: Tone,
  text: string,
): { readonly parts: readonly MessagePart[]; readonly folded: readonly string[] } {
  const line = toPlainText(text, MESSAGE_LIMITS.header - 3);
  const header: MessagePart = { kind: 'header', text: withToneIcon(tone, line) };
  // If the heading is truncated, repeat it in full below.
  const isTruncated = line.endsWith('…') && !text.endsWith('…');
  return { parts: isTruncated ? [header, { kind: 'text', text: escapeText(text) }] : [header], folded: [] };
}

function formatOmissionNotice(missing: readonly string[], data: JsonOutput | null): string {
  const shown = missing.slice(0, 4);
  const line = truncateEscaped(
    SLACK_DELIVERY.notShown(shown, missing.length - shown.length),
    OMISSION_NOTICE_LENGTH - 150,
  );
  const command = getFullOutputCommand(data);
  return command === null
    ? SLACK_DELIVERY.fullOutputInConsole(line)
    : SLACK_DELIVERY.fullOutputCommand(line, formatInlineCode(command));
}

/** Returns the command that shows the full content of a card, or null if there is none. */
function getFullOutputCommand(data: JsonOutput | null): string | null {
  if (data === null) return null;
  if ((data.kind === 'plan' || data.kind === 'run') && data.run !== null) return `/lxd runs ${data.run} --text`;
  if (data.kind === 'status') return `/lxd explain ${data.cluster}`;
  if (data.kind === 'timeline') return '/lxd timeline --format md';
  return null;
}

function toBlock(part: MessagePart): Json {
  switch (part.kind) {
    case 'header':
      return { type: 'header', text: { type: 'plain_text', text: part.text, emoji: false } };
    case 'text':
      return buildSectionBlock(part.text);
    case 'note':
      return buildContextBlock(part.text);
    case 'fenced':
      return buildSectionBlock(formatFencedPart(part));
    case 'divider':
      return { type: 'divider' };
    default:
      return assertNever(part);
  }
}

function buildSectionBlock(text: string): Json {
  return { type: 'section', text: mrkdwn(text) };
}

function buildContextBlock(text: string): Json {
  return { type: 'context', elements: [mrkdwn(text)] };
}

/** Builds a `mrkdwn` text object. `verbatim` stops Slack from automatically creating links and mentions. */
function mrkdwn(text: string): Json {
  return { type: 'mrkdwn', text, verbatim: true };
}
