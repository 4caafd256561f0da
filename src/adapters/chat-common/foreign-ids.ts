/** An account of the other chat platform cannot be mentioned, and its ID would mean nothing to the reader. */
import { ANSWER_CARD } from '../../messages/cards/answers.ts';
import { isChatPrincipal, type Platform } from '../../domain/common/person.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import type { Inline } from '../../chat/message.ts';

/** A card lists the accounts of only one platform, so the whole list is replaced. */
export function withoutForeignIds(rendered: RenderedMessage, platform: Platform): RenderedMessage {
  const isForeign = (part: Inline): boolean =>
    part.kind === 'user' &&
    part.name === part.principal &&
    isChatPrincipal(part.principal) &&
    !part.principal.startsWith(`${platform}:`);
  const replace = (parts: readonly Inline[]): readonly Inline[] => {
    const [first, last] = [parts.findIndex(isForeign), parts.findLastIndex(isForeign)];
    const text = ANSWER_CARD.userElsewhere(platform === 'slack' ? 'Discord' : 'Slack');
    return first === -1 ? parts : parts.toSpliced(first, last - first + 1, { kind: 'plain', text });
  };
  const blocks = rendered.message.blocks.map((block) =>
    block.kind === 'text' ? { ...block, parts: replace(block.parts) } : block,
  );
  return { ...rendered, message: { ...rendered.message, blocks } };
}
