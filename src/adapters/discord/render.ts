/**
 * Renders a message as a Discord payload. The summary becomes the content, which is what a push notification shows. The
 * body becomes embeds colored by tone, and the actions become button rows. If content is cut to meet a limit, the
 * message says what is missing and which command shows it.
 */
import type { APIActionRowComponent, APIButtonComponent, APIEmbed } from 'discord.js';
import type { Block, Message, Tone } from '../../chat/message.ts';
import { toVisibleLine } from '../../chat/visible.ts';
import type { JsonOutput } from '../../domain/json-output.ts';
import type { FileAttachment, RenderedMessage } from '../../ports/chat.ts';
import { truncate } from '../../domain/common/truncate.ts';
import { withToneIcon } from '../chat-common/tone-icon.ts';
import { renderBlock } from './blocks.ts';
import { renderButtons } from './buttons.ts';
import { clampParts, type MessagePart } from './clamp.ts';
import { truncateEscaped, escapeLine, formatInlineCode } from './escape.ts';
import { MAX_FILE_BYTES, MESSAGE_LIMITS } from './limits.ts';
import { DISCORD_DELIVERY } from '../../messages/discord/delivery.ts';

export interface DiscordPayload {
  readonly content: string;
  readonly embeds: readonly APIEmbed[];
  readonly components: readonly APIActionRowComponent<APIButtonComponent>[];
  readonly files: readonly FileAttachment[];
  /** Descriptions of the content that was omitted. The message itself lists them too. */
  readonly omitted: readonly string[];
}

const TONE_COLORS: Readonly<Record<Tone, number>> = {
  good: 0x2e9e5b,
  info: 0x3b82f6,
  warning: 0xe0a100,
  danger: 0xd92d20,
  neutral: 0x80848e,
};
/** Maximum summary length. Using Discord's full 2000 characters would push the card off a phone screen. */
const MAX_SUMMARY_LENGTH = 400;
/** An empty line. */
const BLANK_LINE: MessagePart = { kind: 'text', atoms: [] };
/** Characters reserved for the line that lists omitted content. */
const OMISSION_NOTICE_LENGTH = 500;

export function renderPayload({ message, data, files = [] }: RenderedMessage): DiscordPayload {
  const attachments = selectFiles(files);
  const buttons = renderButtons(message.actions);
  const images = findAttachedImages(message.blocks, attachments.files);
  const { title, parts, folded } = renderBody(message, images);
  const budget = MESSAGE_LIMITS.embedsTotal - title.length - OMISSION_NOTICE_LENGTH;
  const clamped = clampParts(parts, budget);
  const omitted = [
    ...(folded.length > 2 ? [DISCORD_DELIVERY.longScripts(folded.length)] : folded),
    ...clamped.omitted,
    ...buttons.omitted,
    ...attachments.omitted,
  ];
  const texts = omitted.length === 0 ? clamped.texts : [...clamped.texts, formatOmissionNotice(omitted, data)];
  return {
    content: formatSummary(message),
    embeds: packEmbeds(title, texts, images, TONE_COLORS[message.tone]),
    components: buttons.rows,
    files: attachments.files,
    omitted,
  };
}

/** Formats the summary with a tone icon, because a push notification does not show the embed color. */
function formatSummary({ summary, tone }: Pick<Message, 'summary' | 'tone'>): string {
  const line = escapeLine(truncate(summary, MAX_SUMMARY_LENGTH));
  return withToneIcon(tone, line.trim() === '' ? 'Lockstep' : line);
}

interface RenderedBody {
  readonly title: string;
  readonly parts: readonly MessagePart[];
  readonly folded: readonly string[];
}

/**
 * Renders a message's blocks and takes the embed title from a leading heading. A leading heading or text that only
 * repeats the message's one-line summary is skipped.
 */
function renderBody(message: Message, images: readonly string[]): RenderedBody {
  const [first, ...rest] = message.blocks;
  const hasHeading = first?.kind === 'heading';
  const isInSummary = hasHeading && repeatsSummary(rest, message, `${first.text}: `);
  const heading = hasHeading && !isInSummary && first.text !== message.summary ? first.text : '';
  const parts: MessagePart[] = [];
  const folded: string[] = [];
  const blocks = message.blocks.slice(isInSummary ? 2 : Number(hasHeading || repeatsSummary(message.blocks, message)));
  for (const [at, block] of blocks.entries()) {
    if (block.kind === 'image') {
      if (!images.includes(block.file))
        parts.push({ kind: 'text', atoms: [{ text: formatMissingImage(block), plain: true }] });
      continue;
    }
    const rendered = renderBlock(block);
    const before = parts.at(-1);
    const needsBlankLine =
      isText(before) &&
      (block.kind === 'heading' ||
        needsBlankLineBefore(blocks[at - 1], at === blocks.length - 1) ||
        isList(before) ||
        isList(rendered.parts[0]));
    parts.push(...(needsBlankLine ? [BLANK_LINE, ...rendered.parts] : rendered.parts));
    folded.push(...rendered.folded);
  }
  // Truncate again after escaping, which can double the length.
  const title = truncateEscaped(escapeLine(truncate(heading, MESSAGE_LIMITS.embedTitle)), MESSAGE_LIMITS.embedTitle);
  return { title, parts, folded };
}

/**
 * Whether the first block, prefixed with `before`, repeats the message's one-line summary and can be skipped without
 * leaving the message empty.
 */
function repeatsSummary(
  [block, ...others]: readonly Block[],
  { summary, tone, actions }: Message,
  before = '',
): boolean {
  if (block?.kind !== 'text' || (others.length === 0 && (before === '' || actions.length === 0))) return false;
  const plain = block.parts.every(({ kind }) => kind === 'plain');
  const fullText = before + block.parts.map((part) => (part.kind === 'plain' ? part.text : '')).join('');
  // If the summary line is truncated, keep the block that repeats it, so that the message body shows the full text.
  return plain && fullText === summary && formatSummary({ summary, tone }).endsWith(escapeLine(fullText));
}

function isList(part: MessagePart | undefined): boolean {
  return part?.kind === 'fenced' && part.isUnfenced;
}

/** Whether a message part is rendered without a code fence. A fence has its own margins and needs no blank line. */
function isText(part: MessagePart | undefined): boolean {
  return part?.kind === 'text' || isList(part);
}

/**
 * Whether to insert a blank line before a block: after a list of fields, and before the last block, which tells the
 * user which command to run next.
 */
function needsBlankLineBefore(before: Block | undefined, isLast: boolean): boolean {
  return before?.kind === 'fields' || isLast;
}

function formatMissingImage(block: Extract<Block, { kind: 'image' }>): string {
  return escapeLine(truncate(`[image: ${block.alt}]`, 300));
}

function findAttachedImages(blocks: readonly Block[], files: readonly FileAttachment[]): readonly string[] {
  const names = blocks.flatMap((block) => (block.kind === 'image' ? [block.file] : []));
  return [...new Set(names)]
    .filter((name) => files.some((file) => file.name === name))
    .slice(0, MESSAGE_LIMITS.embeds - 4);
}

/**
 * Packs the texts into as few embeds as possible. The first image is added to the last text embed, and each further
 * image gets its own embed.
 */
function packEmbeds(
  title: string,
  texts: readonly string[],
  images: readonly string[],
  color: number,
): readonly APIEmbed[] {
  const descriptions: string[] = [];
  for (const text of texts) {
    const last = descriptions.at(-1);
    if (last !== undefined && last.length + 1 + text.length <= MESSAGE_LIMITS.embedDescription) {
      descriptions[descriptions.length - 1] = `${last}\n${text}`;
    } else {
      descriptions.push(text);
    }
  }
  const embeds: APIEmbed[] = descriptions.map((description) => ({ color, description }));
  if (title !== '') {
    const [first] = embeds;
    if (first === undefined) embeds.push({ color, title });
    else embeds[0] = { ...first, title };
  }
  for (const [at, name] of images.entries()) {
    const image = { url: `attachment://${name}` };
    const last = embeds.at(-1);
    if (at === 0 && last !== undefined) embeds[embeds.length - 1] = { ...last, image };
    else embeds.push({ color, image });
  }
  return embeds;
}

function formatOmissionNotice(omitted: readonly string[], data: JsonOutput | null): string {
  const omittedList = truncateEscaped(
    escapeLine(truncate(omitted.join('; '), OMISSION_NOTICE_LENGTH / 3)),
    OMISSION_NOTICE_LENGTH - 250,
  );
  return DISCORD_DELIVERY.notShown(omittedList, formatFullOutputHint(data));
}

/** Names the command that shows the full content of a truncated message. */
function formatFullOutputHint(data: JsonOutput | null): string {
  if (data?.kind === 'plan' && data.run !== null)
    return DISCORD_DELIVERY.fullOutputCommand(formatInlineCode(`/lxd runs ${data.run} --text`));
  if (data?.kind === 'run')
    return DISCORD_DELIVERY.fullOutputCommandOrConsole(formatInlineCode(`/lxd runs ${data.run}`));
  if (data?.kind === 'status') {
    return DISCORD_DELIVERY.fullOutputCommandOrConsole(
      formatInlineCode(`/lxd explain ${truncate(toVisibleLine(data.cluster), 60)}`),
    );
  }
  return formatConsoleHint();
}

function formatConsoleHint(): string {
  return DISCORD_DELIVERY.fullOutputInConsole(formatInlineCode('lockstep console'));
}

function selectFiles(files: readonly FileAttachment[]): {
  readonly files: readonly FileAttachment[];
  readonly omitted: readonly string[];
} {
  const omitted: string[] = [];
  const attachments: FileAttachment[] = [];
  for (const file of files) {
    if (file.bytes.byteLength > MAX_FILE_BYTES) {
      omitted.push(DISCORD_DELIVERY.fileTooLarge(file.name, Math.ceil(file.bytes.byteLength / 1024 ** 2)));
    } else if (attachments.length >= MESSAGE_LIMITS.files) {
      omitted.push(DISCORD_DELIVERY.fileTooMany(file.name, MESSAGE_LIMITS.files));
    } else {
      attachments.push(file);
    }
  }
  return { files: attachments, omitted };
}
