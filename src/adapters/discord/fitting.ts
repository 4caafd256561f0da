/**
 * A message as it is; when Discord refuses its files, without them, and the message says why; when it refuses the form, as one line
 * with its buttons. Rejects with the last refusal.
 */
import type { Rendered } from '../../ports/chat.ts';
import type { Log } from '../../ports/system.ts';
import { insist } from '../chat-common/insist.ts';
import { codeOf, failureOf, wayRound } from './errors.ts';
import type { Attempt } from '../../messages/discord/refusals.ts';

export function sendFitting<T>(
  { log, attempt }: { readonly log: Log; readonly attempt: Attempt },
  rendered: Rendered,
  send: (rendered: Rendered) => Promise<T>,
): Promise<T> {
  return insist(rendered, send, (given, error) => {
    const less = lessOf(given, error, attempt);
    if (less !== null)
      log.warn('Discord refused a part of a message; it is sent without that', { code: codeOf(error) });
    return less;
  });
}

function lessOf(rendered: Rendered, error: unknown, attempt: Attempt): Rendered | null {
  const { message, data, files = [] } = rendered;
  const { kind, reason } = failureOf(error, attempt);
  // A missing permission may be the one for files.
  if (files.length > 0 && kind === 'blocked') {
    const names = files.map(({ name }) => name).join(', ');
    const told = { kind: 'plain', text: `Left out: ${names}. ${reason}` } as const;
    return {
      ...rendered,
      message: { ...message, blocks: [...message.blocks, { kind: 'note', parts: [told] }] },
      files: [],
    };
  }
  if (wayRound(error) !== 'smaller' || message.blocks.length === 0) return null;
  return { ...rendered, message: { ...message, blocks: [] }, data };
}
