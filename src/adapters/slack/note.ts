/**
 * The words of a message that somebody keeps in the timeline. Alertmanager, Grafana, PagerDuty and CI leave `text` empty, or a mere
 * notice for phones, and say what matters in attachments and blocks. Pure. Each piece of text is taken once.
 * https://docs.slack.dev/reference/messaging/payload, …/block-kit/blocks
 */
import { unescapeInput } from './escape.ts';
import { isRecord } from '../../domain/common/json.ts';
import { recordOf, stringOf, type Json } from './json.ts';
import { SLACK_DELIVERY } from '../../messages/slack/delivery.ts';

export function wordsOfMessage(message: Json): string {
  const kept: string[] = [];
  const add = (piece: string | null): void => {
    const words = unescapeInput(piece ?? '').trim();
    if (words !== '' && !bare(kept.join('\n')).includes(bare(words))) kept.push(words);
  };
  const text = stringOf(message, 'text');
  add(text);
  // What a person writes comes as text and once more as `rich_text`, with other marks.
  for (const block of listOf(message, 'blocks')) {
    if (text === null || block['type'] !== 'rich_text') add(wordsOfBlock(block));
  }
  for (const attachment of listOf(message, 'attachments')) wordsOfAttachment(attachment).forEach(add);
  for (const file of listOf(message, 'files')) add(`[file ${stringOf(file, 'name') ?? SLACK_DELIVERY.nameless()}]`);
  return kept.join('\n');
}

function wordsOfAttachment(attachment: Json): readonly (string | null)[] {
  const title = stringOf(attachment, 'title');
  const link = stringOf(attachment, 'title_link') ?? stringOf(attachment, 'from_url');
  const fields = listOf(attachment, 'fields').map((field) =>
    [stringOf(field, 'title'), stringOf(field, 'value')].filter((each) => each !== null).join(': '),
  );
  // A message that was shared brings its own blocks within.
  const shared = listOf(attachment, 'message_blocks').flatMap((each) => listOf(recordOf(each, 'message'), 'blocks'));
  const words = [
    stringOf(attachment, 'pretext'),
    title === null || link === null ? title : `${title} (${link})`,
    stringOf(attachment, 'text'),
    ...fields,
    ...[...listOf(attachment, 'blocks'), ...shared].map(wordsOfBlock),
  ];
  return words.some((each) => each !== null && each !== '') ? words : [stringOf(attachment, 'fallback')];
}

function wordsOfBlock(block: Json): string {
  return block['type'] === 'rich_text'
    ? listOf(block, 'elements').map(richText).join('\n')
    : [
        stringOf(recordOf(block, 'text'), 'text'),
        stringOf(recordOf(block, 'title'), 'text'),
        ...[...listOf(block, 'fields'), ...listOf(block, 'elements')].map((each) =>
          each['type'] === 'button' ? null : stringOf(each, 'text'),
        ),
        stringOf(block, 'alt_text'),
      ]
        .filter((each) => each !== null)
        .join('\n');
}

function richText(element: Json): string {
  const inner = listOf(element, 'elements');
  if (inner.length > 0) return inner.map(richText).join(element['type'] === 'rich_text_list' ? '\n' : '');
  const url = stringOf(element, 'url');
  const text = stringOf(element, 'text');
  if (url !== null) return text === null || text === url ? url : `${text} (${url})`;
  const user = stringOf(element, 'user_id');
  return text ?? (user === null ? '' : `<@${user}>`);
}

/** Without the marks that one form has and another has not. */
function bare(text: string): string {
  return text.replaceAll(/[*_~`\s]+/g, '');
}

function listOf(value: Json, key: string): readonly Json[] {
  const list: unknown = value[key];
  return Array.isArray(list) ? list.filter(isRecord) : [];
}
