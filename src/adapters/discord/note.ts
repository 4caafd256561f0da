/**
 * A message that was handed over for the timeline; without the message-content intent this is the only way to read one. Bots say what
 * matters in embeds and components, and a forwarded message has no words of its own. Pure.
 */
import type { MessageContextMenuCommandInteraction, MessageSnapshot } from 'discord.js';
import type { ForeignNote } from '../../app/incident/note.ts';

type Message = MessageContextMenuCommandInteraction['targetMessage'];
type Body = Pick<Message | MessageSnapshot, 'content' | 'embeds' | 'attachments' | 'components'>;

export function noteOf({ targetMessage }: { readonly targetMessage: Message }): ForeignNote {
  const forwarded = [...targetMessage.messageSnapshots.values()].flatMap(wordsOf);
  return {
    text: [...wordsOf(targetMessage), ...forwarded].join('\n'),
    author: targetMessage.author.username,
    permalink: targetMessage.url,
    writtenAt: targetMessage.createdTimestamp,
    messageId: targetMessage.id,
  };
}

function wordsOf({ content, embeds, attachments, components }: Body): readonly string[] {
  return [
    content,
    ...embeds.flatMap(({ author, title, url, description, fields, footer }) => [
      author?.name,
      title === null || url === null ? title : `${title} (${url})`,
      description,
      ...fields.map(({ name, value }) => `${name}: ${value}`),
      footer?.text,
    ]),
    ...components.flatMap((component) => shown(component.toJSON())),
    ...attachments.map(({ name }) => `[file ${name}]`),
  ].filter((text): text is string => typeof text === 'string' && text.trim() !== '');
}

/** Text displays, wherever they stand: https://discord.com/developers/docs/components/reference#text-display */
function shown(component: object): readonly string[] {
  const text = 'content' in component && typeof component.content === 'string' ? [component.content] : [];
  const inner = 'components' in component && Array.isArray(component.components) ? component.components : [];
  return [...text, ...inner.flatMap((each: unknown) => (typeof each === 'object' && each !== null ? shown(each) : []))];
}
