/**
 * Extracts the text that a user sees on each platform. Escapes are decoded, formatting is stripped and line breaks are
 * kept.
 */
import { renderMessage } from '../../../src/adapters/console/render.ts';
import { PLAIN } from '../../../src/adapters/console/style.ts';
import type { Message } from '../../../src/chat/message.ts';
import { asJson, asList, asText } from '../chat/chat-http.ts';
import type { DiscordMessage } from '../discord/types.ts';
import { readMrkdwn } from '../slack/mrkdwn.ts';
import type { SlackMessage } from '../slack/types.ts';

/** Maps the look-alike characters that the Slack adapter substitutes for unescapable markup back to the originals. */
const LOOK_ALIKES: Readonly<Record<string, string>> = { '∗': '*', '∼': '~', ˋ: '`', ˍ: '_', '∶': ':', '›': '>' };

const TONE_ICON = /^\p{Extended_Pictographic}\s*/u;

export function slackVisible({ text, blocks }: Pick<SlackMessage, 'text' | 'blocks'>): string {
  const lines = blocks.flatMap((block) => {
    const parts = [block['text'], ...asList(block['fields']), ...asList(block['elements'])].map(asJson);
    const rows = asList(block['rows']).map((row) =>
      asList(row)
        .map((cell) => asText(asJson(cell)['text']))
        .join('  '),
    );
    return [...parts.filter(({ type }) => type === 'mrkdwn' || type === 'plain_text').map(slackText), ...rows];
  });
  return (lines.length === 0 ? [readMrkdwn(text)] : lines).join('\n');
}

function slackText(part: Readonly<Record<string, unknown>>): string {
  const text = asText(part['text']);
  if (part['type'] === 'plain_text') return text.replace(TONE_ICON, '');
  // Replace a mention with the user's ID, because the displayed name depends on the client.
  const plain = readMrkdwn(text.replace(/^[🟢🔵🟠🔴⚪] /u, '').replace(/<@(U\w+)>/g, 'slack:$1'))
    .replaceAll('```', '\n')
    .replace(/[`*]/g, '');
  return plain.replace(/[∗∼ˋˍ∶›]/g, (char) => LOOK_ALIKES[char] ?? char);
}

export function discordVisible(message: Pick<DiscordMessage, 'content' | 'embeds'>): string {
  return listDiscordMarkdown(message).map(discordText).join('\n');
}

/** Lists the texts of a message from top to bottom, with their markup. */
export function listDiscordMarkdown({
  content,
  embeds,
}: Pick<DiscordMessage, 'content' | 'embeds'>): readonly string[] {
  const parts = embeds.flatMap((embed) => [
    asText(embed['title']),
    asText(embed['description']),
    ...asList(embed['fields'])
      .map(asJson)
      .flatMap(({ name, value }) => [asText(name), asText(value)]),
  ]);
  return [content.replace(TONE_ICON, ''), ...parts].filter((text) => text !== '\u200b');
}

function discordText(text: string): string {
  return text
    .replace(/```\n?([\s\S]*?)```|\\([^0-9A-Za-z\s])|\*\*|`|^-# /gm, (whole, fenced?: string, char?: string) => {
      if (fenced !== undefined) return `\n${fenced}\n`;
      return char ?? (whole === '' ? whole : '');
    })
    .replace(/<@(\d+)>/g, 'discord:$1')
    .replace(/ ?\(<t:\d+:R>\)/g, '')
    .replaceAll('ˋ', '`');
}

export function consoleVisible(message: Message): string {
  return renderMessage({ ...message, actions: [] }, { width: 100, style: PLAIN }).join('\n');
}
