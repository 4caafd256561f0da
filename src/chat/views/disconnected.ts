/** Notice that another chat platform is disconnected, since users there may be waiting for a reply. */
import type { Platform } from '../../domain/common/person.ts';
import { message, nextCommand, text } from '../build.ts';
import type { Message } from '../message.ts';
import { platformName, ANSWER_CARD } from '../../messages/cards/answers.ts';

export function disconnectedMessage(platform: Platform, reason: string): Message {
  const summary = ANSWER_CARD.disconnected(platformName(platform));
  return message(summary, 'warning', [
    text(summary),
    text(ANSWER_CARD.reason(), reason),
    text(ANSWER_CARD.reconnecting()),
    nextCommand('doctor'),
  ]);
}
