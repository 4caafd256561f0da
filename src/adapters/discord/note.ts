/**
 * Extracts a timeline note from the target of a message context menu command, the only way to read a message without
 * the Message Content intent. Embeds, components and forwarded messages are included, because bots put their content
 * there and a forward has no text of its own.
 */
import type { MessageContextMenuCommandInteraction, MessageSnapshot } from 'discord.js';
import type { ChatNote } from '../../app/incident/chat-note.ts';

type TargetMessage = MessageContextMenuCommandInteraction['targetMessage'];
type MessageContent = Pick<TargetMessage | MessageSnapshot, 'content' | 'embeds' | 'attachments' | 'components'>;

export function toNote({ targetMessage }: { readonly targetMessage: TargetMessage }): ChatNote {
  const forwarded = [...targetMessage.messageSnapshots.values()].flatMap(extractTexts);
  return {
    text: [...extractTexts(targetMessage), ...forwarded].join('\n'),
    author: targetMessage.author.username,
    permalink: targetMessage.url,
    writtenAt: targetMessage.createdTimestamp,
    messageId: targetMessage.id,
  };
}

function extractTexts({ content, embeds, attachments, components }: MessageContent): readonly string[] {
  return [
    content,
    ...embeds.flatMap(({ author, title, url, description, fields, footer }) => [
      author?.name,
      title === null || url === null ? title : `${title} (${url})`,
      description,
      ...fields.map(({ name, value }) => `${name}: ${value}`),
      footer?.text,
    ]),
    ...components.flatMap((component) => extractComponentTexts(component.toJSON())),
    ...attachments.map(({ name }) => `[file ${name}]`),
  ].filter((text): text is string => typeof text === 'string' && text.trim() !== '');
}

/**
 * Recursively collects the text of Text Display components:
 * https://discord.com/developers/docs/components/reference#text-display
 */
function extractComponentTexts(component: object): readonly string[] {
  const text = 'content' in component && typeof component.content === 'string' ? [component.content] : [];
  const children = 'components' in component && Array.isArray(component.components) ? component.components : [];
  return [
    ...text,
    ...children.flatMap((child: unknown) =>
      typeof child === 'object' && child !== null ? extractComponentTexts(child) : [],
    ),
  ];
}
