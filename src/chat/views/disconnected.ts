/** Told on one platform of another that is not there: people may be waiting in the wrong place. Pure. */
import type { Platform } from '../../domain/common/person.ts';
import { message, nextCommand, text } from '../build.ts';
import type { Message } from '../message.ts';
import { platformName, ANSWER_CARD } from '../../messages/cards/answers.ts';

export function disconnectedMessage(platform: Platform, reason: string): Message {
  const summary = ANSWER_CARD.absent(platformName(platform));
  return message(summary, 'warning', [
    text(summary),
    text('The reason: ', reason),
    text(ANSWER_CARD.meanwhile()),
    nextCommand('doctor'),
  ]);
}
