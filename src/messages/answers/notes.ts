/** What is said of a message from a chat that somebody wants to keep in the timeline. */
import type { Problem } from '../../domain/common/problem.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';

export function formatMessageHasNoText(): Pick<Problem, 'text' | 'next'> {
  return {
    text: 'That message has no words, so nothing was noted.',
    next: unprefixedCommand('incident note <what it shows>'),
  };
}

export function formatMessageClusterUnknown(): Pick<Problem, 'text' | 'next'> {
  return {
    text: 'It is not clear which cluster this message is about.',
    next: 'Use it in the thread of a run or an incident, or in the channel of one cluster.',
  };
}

export function formatMessageAdded(author: string): string {
  return `Added a message of ${author}.`;
}

/** Behind a text that was cut. */
export function formatTruncationSuffix(count: number): string {
  return `… (${count} more characters)`;
}
