/**
 * Sends a card and retries with less content if Slack rejects its blocks: first at half the size and with its table
 * as text, then as the summary line with its buttons.
 */
import type { RenderedMessage } from '../../ports/chat.ts';
import type { Log } from '../../ports/system.ts';
import { sendWithFallback } from '../chat-common/send-with-fallback.ts';
import { getErrorCode, getFallbackKind } from './errors.ts';
import type { Json } from './json.ts';
import { MESSAGE_LIMITS } from './limits.ts';
import { buildSectionBlock, renderSummaryOnly, renderMessage, type SlackPayload } from './render.ts';

export interface OutgoingCard extends Pick<RenderedMessage, 'message' | 'data'> {
  /** Blocks that are appended to the card regardless of how much of the card is cut. */
  readonly tail?: readonly Json[];
}

/** JSON characters reserved for `tail`, the blocks that are always appended to a card. */
const TAIL_RESERVE = 800;

export function sendWithSizeFallback<T>(
  log: Log,
  { message, data, tail = [] }: OutgoingCard,
  send: (payload: SlackPayload) => Promise<T>,
): Promise<T> {
  const fullBudget = MESSAGE_LIMITS.totalJson - (tail.length === 0 ? 0 : TAIL_RESERVE);
  const appendTail = ({ text, blocks }: SlackPayload): SlackPayload => ({
    text,
    blocks: [...blocks.slice(0, MESSAGE_LIMITS.blocks - tail.length), ...tail],
  });
  // A size budget of 0 renders only the summary line and the buttons.
  const renderWithin = (budget: number): SlackPayload =>
    budget === 0
      ? renderSummaryOnly(message, data)
      : renderMessage(message, data, { totalJson: budget, allowsTableBlock: budget === fullBudget });
  return sendWithFallback(
    fullBudget,
    (budget) => send(appendTail(renderWithin(budget))),
    (budget, error) => {
      if (getFallbackKind(error) !== 'smaller' || budget === 0) return null;
      log.warn('Slack rejected the blocks of a card; retrying with a smaller card', { code: getErrorCode(error) });
      return budget === fullBudget ? fullBudget / 2 : 0;
    },
  );
}

/**
 * Builds a section block that mentions the Slack users and groups in `principals`, which are IDs such as `slack:U123`.
 * A context block would not work, because its mentions notify no one.
 */
export function buildMentionBlocks(principals: readonly string[]): readonly Json[] {
  const mentions = principals.flatMap((principal) => {
    const [, group, person] = /^slack:(?:group:(S\w+)|([UW]\w+))$/.exec(principal) ?? [];
    if (group !== undefined) return `<!subteam^${group}>`;
    return person === undefined ? [] : `<@${person}>`;
  });
  if (mentions.length === 0) return [];
  return [buildSectionBlock(mentions.join(' '))];
}
