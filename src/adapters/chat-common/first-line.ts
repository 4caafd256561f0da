/**
 * The line that a phone shows of a message, before anybody opens it: the tone as a sign, since neither notification has colours, then
 * what is so. A line that begins with such a sign keeps its own.
 */
import type { Message, Tone } from '../../chat/message.ts';

const SIGN: Readonly<Record<Tone, string>> = { good: '🟢', info: '🔵', warning: '🟠', danger: '🔴', neutral: '⚪' };

/** `words` are the summary's or the heading's, in the platform's escaping. */
export function signed(tone: Message['tone'], words: string): string {
  return Object.values(SIGN).some((sign) => words.startsWith(sign)) ? words : `${SIGN[tone]} ${words}`;
}
