/**
 * Renders a Discord adapter payload as HTML that resembles Discord: content, colored embeds and button rows. Like
 * Discord, it uses only the payload.
 */
import { parseCustomId } from '../../../src/adapters/discord/buttons.ts';
import { renderPayload, type DiscordPayload } from '../../../src/adapters/discord/render.ts';
import { SAMPLE_TIME } from './status-samples.ts';
import { element, escapeHtml, replaceMatches } from './html.ts';
import { findDisplayName } from './people.ts';
import type { CardSample } from './card-sample.ts';
import { withRegisteredCommands } from '../../../src/adapters/discord/slash-commands.ts';
import { COMMANDS } from '../../../commands/index.ts';

const MARKUP =
  /```\n?([\s\S]*?)\n?```|`([^`\n]+)`|\\([^0-9A-Za-z\s])|<t:(\d+):R>|<@(\d+)>|\[((?:\\.|[^\]\n])*)\]\(<([^>\s]*)>\)|\*\*((?:\\.|[^*\n])+)\*\*/g;
const STYLES: Readonly<Record<number, string>> = { 1: 'primary', 2: 'secondary', 4: 'danger' };

export function discordBody(sample: CardSample): string {
  return discordPayloadHtml(renderPayload(withRegisteredCommands(sample.rendered, COMMANDS)));
}

export function discordPayloadHtml(payload: Pick<DiscordPayload, 'content' | 'embeds' | 'components'>): string {
  const content = element('div', 'content', markdownHtml(payload.content));
  return content + payload.embeds.map(embedHtml).join('') + payload.components.map(rowHtml).join('');
}

/** Describes the confirmation or form that each button opens. */
export function listDiscordPrompts(sample: CardSample): readonly string[] {
  return sample.rendered.message.actions.flatMap(({ label, confirm, ask, token }) => {
    const shown = listButtons(renderPayload(sample.rendered)).find(({ id }) => parseCustomId(id).token === token);
    if (shown === undefined || shown.id === token) return [];
    if (confirm !== null) return [escapeHtml(`${label} → ephemeral message: “${confirm.title} ${confirm.text}”`)];
    return ask === undefined ? [] : [escapeHtml(`${label} → a form “${ask.title}”: ${ask.label}`)];
  });
}

function listButtons(payload: DiscordPayload): readonly { readonly id: string }[] {
  return payload.components.flatMap(({ components }) =>
    components.flatMap((button) => ('custom_id' in button ? [{ id: button.custom_id }] : [])),
  );
}

function embedHtml({ color, title, description, fields = [] }: DiscordPayload['embeds'][number]): string {
  const edge = `#${(color ?? 0).toString(16).padStart(6, '0')}`;
  const head = title === undefined ? '' : element('div', 'title', markdownHtml(title));
  const body = description === undefined ? '' : element('div', 'description', linesHtml(description));
  const cells = fields.map(({ name, value, inline }) =>
    element(
      'div',
      inline === true ? 'field inline' : 'field',
      element('div', 'name', markdownHtml(name)) + linesHtml(value),
    ),
  );
  const grid = cells.length === 0 ? '' : element('div', 'description fields', cells.join(''));
  return `<div class="embed" style="border-left-color:${edge}">${head}${body}${grid}</div>`;
}

function rowHtml({ components }: DiscordPayload['components'][number]): string {
  const buttons = components.map((button) => {
    const label = 'label' in button ? (button.label ?? '') : '';
    return element('span', `button ${STYLES[button.style] ?? ''}`, escapeHtml(label));
  });
  return element('div', 'row', buttons.join(''));
}

/** Code fences span several lines, whereas small text (`-# `) applies to a single line. */
function linesHtml(text: string): string {
  return replaceMatches(
    text,
    /```\n?([\s\S]*?)\n?```\n?/g,
    ([, fence]) => element('pre', '', escapeHtml(fence ?? '')),
    (plain) => (plain === '' ? '' : plain.replace(/\n$/, '').split('\n').map(lineHtml).join('')),
  );
}

function lineHtml(line: string): string {
  if (line === '') return element('div', 'line', '&nbsp;');
  return line.startsWith('-# ')
    ? element('div', 'line small', markdownHtml(line.slice(3)))
    : element('div', 'line', markdownHtml(line));
}

function markdownHtml(text: string): string {
  return replaceMatches(
    text,
    MARKUP,
    ([, fence, code, sign, time, user, linkText, url, bold]) => {
      if (fence !== undefined) return element('pre', '', escapeHtml(fence));
      if (code !== undefined) return element('code', '', escapeHtml(code));
      if (sign !== undefined) return escapeHtml(sign);
      if (time !== undefined) return element('span', 'time', ago(Number(time) * 1000));
      if (user !== undefined) return element('span', 'mention', `@${findDisplayName(user) ?? user}`);
      if (url !== undefined) return element('span', 'link', markdownHtml(linkText ?? ''));
      return element('b', '', markdownHtml(bold ?? ''));
    },
    escapeHtml,
  );
}

function ago(at: number): string {
  const minutes = Math.round((at - SAMPLE_TIME) / 60_000);
  if (minutes === 0) return 'a few seconds ago';
  return minutes > 0 ? `in ${minutes} minutes` : `${-minutes} minutes ago`;
}
