/** Slack takes no slash commands in threads nor on the app's own page: there a command reads as a mention of the bot. Pure. */
import type { Block, Inline, Message } from '../../chat/message.ts';
import { COMMAND } from './registration.ts';

const MENTION = '@lockstep';

export function withMentions(message: Message): Message {
  return { ...message, blocks: message.blocks.map(blockOf) };
}

function blockOf(block: Block): Block {
  if (block.kind === 'text' || block.kind === 'note') return { ...block, parts: block.parts.map(partOf) };
  if (block.kind !== 'fields') return block;
  return { ...block, fields: block.fields.map(({ label, value }) => ({ label, value: value.map(partOf) })) };
}

function partOf(part: Inline): Inline {
  const isCommand = part.kind === 'mono' && part.text.startsWith(`${COMMAND} `);
  return isCommand ? { ...part, text: `${MENTION}${part.text.slice(COMMAND.length)}` } : part;
}
