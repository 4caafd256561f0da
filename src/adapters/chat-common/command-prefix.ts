/** Adapts the commands that a message suggests to the way in which they are entered on a platform. */
import type { Block, Inline, Message } from '../../chat/message.ts';

/** Replaces `/lxd` with the prefix for each command's name. Text from users and members is left as it is. */
export function withCommandPrefix(message: Message, getPrefix: (command: string) => string): Message {
  const rewrite = (text: string): string =>
    text.replaceAll(/^\/lxd (\S+)/gm, (_, name: string) => `${getPrefix(name)} ${name}`);
  const rewriteInline = (part: Inline): Inline => (part.kind === 'mono' ? { ...part, text: rewrite(part.text) } : part);
  const rewriteBlock = (block: Block): Block => {
    if (block.kind === 'text' || block.kind === 'note') return { ...block, parts: block.parts.map(rewriteInline) };
    if (block.kind === 'code' && block.isVerbatim === true) return { ...block, text: rewrite(block.text) };
    if (block.kind !== 'fields') return block;
    return { ...block, fields: block.fields.map(({ label, value }) => ({ label, value: value.map(rewriteInline) })) };
  };
  return { ...message, blocks: message.blocks.map(rewriteBlock) };
}
