/**
 * Rewrites `/lxd …` command hints as `@lockstep …` mentions, for threads and the App Home tab, where Slack does not
 * accept slash commands.
 */
import type { Block, Inline, Message } from '../../chat/message.ts';
import { SLASH_COMMAND } from './registration.ts';

const BOT_MENTION = '@lockstep';

export function withMentionCommands(message: Message): Message {
  return { ...message, blocks: message.blocks.map(rewriteBlock) };
}

function rewriteBlock(block: Block): Block {
  if (block.kind === 'text' || block.kind === 'note') return { ...block, parts: block.parts.map(rewriteInline) };
  if (block.kind !== 'fields') return block;
  return { ...block, fields: block.fields.map(({ label, value }) => ({ label, value: value.map(rewriteInline) })) };
}

function rewriteInline(part: Inline): Inline {
  const isCommand = part.kind === 'mono' && part.text.startsWith(`${SLASH_COMMAND} `);
  return isCommand ? { ...part, text: `${BOT_MENTION}${part.text.slice(SLASH_COMMAND.length)}` } : part;
}
