/**
 * Renders a Slack adapter payload as HTML that resembles Slack: `mrkdwn`, blocks, wrapped code blocks, and buttons with
 * their prompts. Like Slack, it uses only the JSON payload.
 */
import { renderMessage } from '../../../src/adapters/slack/render.ts';
import { asJson, asList, asText, type Json } from '../../support/chat/chat-http.ts';
import { element, escapeHtml, replaceMatches } from './html.ts';
import { findDisplayName } from './people.ts';
import type { CardSample } from './card-sample.ts';

const MARKUP = /```\n?([\s\S]*?)\n?```|`([^`\n]+)`|<([^<>]+)>|\*([^*\n]+)\*/g;

export function slackBody(sample: CardSample): string {
  const { message, data } = sample.rendered;
  return slackBlocksHtml(renderMessage(message, data).blocks);
}

export function slackBlocksHtml(blocks: readonly unknown[]): string {
  return blocks.map((block) => blockHtml(asJson(block))).join('');
}

/** Returns the notification text that a phone's lock screen shows. */
export function slackSummary(sample: CardSample): string {
  const { message, data } = sample.rendered;
  return mrkdwnHtml(renderMessage(message, data).text);
}

/** Describes the confirmation or form that each button opens. These are not visible on the card itself. */
export function listSlackPrompts(sample: CardSample): readonly string[] {
  const { message, data } = sample.rendered;
  return renderMessage(message, data)
    .blocks.filter(({ type }) => type === 'actions')
    .flatMap(({ elements }) => asList(elements))
    .map(asJson)
    .flatMap((button) => formatPrompt(button));
}

function formatPrompt(button: Json): readonly string[] {
  const label = plainTextHtml(button['text']);
  const confirm = asJson(button['confirm']);
  if (button['confirm'] !== undefined) {
    return [
      `${label} → “${plainTextHtml(confirm['title'])} ${plainTextHtml(confirm['text'])}” [${plainTextHtml(confirm['confirm'])}] [${plainTextHtml(confirm['deny'])}]`,
    ];
  }
  if (typeof button['value'] !== 'string') return [];
  const ask = asJson(JSON.parse(button['value']));
  return [`${label} → a form “${asText(ask['title'])}”: ${asText(ask['label'])}`];
}

function plainTextHtml(text: unknown): string {
  return escapeHtml(asText(asJson(text)['text']));
}

function blockHtml(block: Json): string {
  switch (block['type']) {
    case 'header':
      return element('div', 'header', plainTextHtml(block['text']));
    case 'section':
      return block['fields'] === undefined
        ? element('div', 'section', textHtml(block['text']))
        : element(
            'div',
            'fields',
            asList(block['fields'])
              .map((field) => element('div', '', textHtml(field)))
              .join(''),
          );
    case 'table':
      return element('div', 'table', element('table', '', asList(block['rows']).map(tableRowHtml).join('')));
    case 'context':
      return element('div', 'context', asList(block['elements']).map(textHtml).join(' '));
    case 'divider':
      return '<hr>';
    case 'actions':
      return element(
        'div',
        'actions',
        asList(block['elements'])
          .map((button) => buttonHtml(asJson(button)))
          .join(''),
      );
    default:
      throw new Error(`cannot render a block of type ${String(block['type'])}`);
  }
}

function tableRowHtml(row: unknown, at: number): string {
  const cells = asList(row).map((cell) => element(at === 0 ? 'th' : 'td', '', plainTextHtml(cell)));
  return element('tr', '', cells.join(''));
}

function buttonHtml(button: Json): string {
  return element('span', `button ${asText(button['style'] ?? '')}`.trim(), plainTextHtml(button['text']));
}

function textHtml(text: unknown): string {
  const { type, text: content } = asJson(text);
  return type === 'mrkdwn' ? mrkdwnHtml(asText(content)) : escapeHtml(asText(content));
}

function mrkdwnHtml(text: string): string {
  return replaceMatches(
    text,
    MARKUP,
    ([, fence, code, construct, bold]) => {
      if (fence !== undefined) return element('pre', '', fence);
      if (code !== undefined) return element('code', '', code);
      if (construct !== undefined) return constructHtml(construct);
      return element('b', '', constructsHtml(bold ?? ''));
    },
    (plain) => plain.replaceAll('\n', '<br>'),
  )
    .replaceAll('</pre><br>', '</pre>')
    .replaceAll('<br><pre>', '<pre>');
}

function constructsHtml(text: string): string {
  return replaceMatches(
    text,
    /<([^<>]+)>/g,
    ([, inner]) => constructHtml(inner ?? ''),
    (plain) => plain,
  );
}

function constructHtml(inner: string): string {
  if (inner.startsWith('@')) return element('span', 'mention', `@${findDisplayName(inner.slice(1)) ?? inner.slice(1)}`);
  const date = /^!date\^(\d+)\^/.exec(inner)?.[1];
  if (date !== undefined) return localTime(Number(date) * 1000);
  const [url = '', content] = inner.split('|');
  return element('span', 'link', content ?? url);
}

/** Formats `{date_num} {time_secs}` as an English Slack client does, in UTC. */
function localTime(at: number): string {
  const [day = '', time = ''] = new Date(at).toISOString().split('T');
  const hour = Number(time.slice(0, 2));
  return `${day} ${((hour + 11) % 12) + 1}${time.slice(2, 8)} ${hour < 12 ? 'AM' : 'PM'}`;
}
