/** A card as it is, then smaller, then as one line with its buttons, for as long as Slack refuses the form. */
import type { Rendered } from '../../ports/chat.ts';
import type { Log } from '../../ports/system.ts';
import { insist } from '../chat-common/insist.ts';
import { codeOf, wayRound } from './errors.ts';
import type { Json } from './json.ts';
import { MESSAGE } from './limits.ts';
import { renderBare, renderMessage, type Payload } from './render.ts';

export interface Fitting extends Pick<Rendered, 'message' | 'data'> {
  /** Blocks that stand below it, whatever of it is cut. */
  readonly tail?: readonly Json[];
}

/** What a note below a message may cost. */
const TAIL_COST = 800;

export function sendFitting<T>(
  log: Log,
  { message, data, tail = [] }: Fitting,
  send: (payload: Payload) => Promise<T>,
): Promise<T> {
  const together = MESSAGE.together - (tail.length === 0 ? 0 : TAIL_COST);
  const whole = ({ text, blocks }: Payload): Payload => ({
    text,
    blocks: [...blocks.slice(0, MESSAGE.blocks - tail.length), ...tail],
  });
  // Without any budget it is one line.
  const formOf = (budget: number): Payload =>
    budget === 0 ? renderBare(message, data) : renderMessage(message, data, budget);
  return insist(
    together,
    (budget) => send(whole(formOf(budget))),
    (budget, error) => {
      if (wayRound(error) !== 'smaller' || budget === 0) return null;
      log.warn('Slack refused the form of a card; it is sent smaller', { code: codeOf(error) });
      return budget === together ? together / 2 : 0;
    },
  );
}

/** Small print, as `mrkdwn`. */
export function contextOf(text: string): Json {
  return { type: 'context', elements: [{ type: 'mrkdwn', text, verbatim: true }] };
}

/** A line that calls those of Slack among these principals. Mentions in small print call nobody. */
export function callOf(principals: readonly string[]): readonly Json[] {
  const mentions = principals.flatMap((principal) => {
    const [, group, person] = /^slack:(?:group:(S\w+)|([UW]\w+))$/.exec(principal) ?? [];
    if (group !== undefined) return `<!subteam^${group}>`;
    return person === undefined ? [] : `<@${person}>`;
  });
  if (mentions.length === 0) return [];
  return [{ type: 'section', text: { type: 'mrkdwn', text: mentions.join(' ') } }];
}
