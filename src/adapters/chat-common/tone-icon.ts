/**
 * Prefixes the first line of a message with a colored icon for its tone, because push notifications in Slack and
 * Discord show no other color. A line that already starts with a tone icon is left unchanged.
 */
import type { Message, Tone } from '../../chat/message.ts';

const TONE_ICONS: Readonly<Record<Tone, string>> = {
  good: '🟢',
  info: '🔵',
  warning: '🟠',
  danger: '🔴',
  neutral: '⚪',
};

/**
 * Prepends the colored icon for a message's tone (good, warning, danger and so on) to `line`, a summary or heading that
 * is already escaped for the chat platform.
 */
export function withToneIcon(tone: Message['tone'], line: string): string {
  return Object.values(TONE_ICONS).some((icon) => line.startsWith(icon)) ? line : `${TONE_ICONS[tone]} ${line}`;
}
