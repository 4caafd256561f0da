/**
 * Formats an outgoing message as one JSON line. This format is the console's contract with other programs. Characters
 * that a terminal would interpret are written as JSON escapes, which leaves the value unchanged. Button tokens are
 * omitted, because buttons are clicked by number.
 */
import type { Message } from '../../chat/message.ts';
import type { RenderedMessage } from '../../ports/chat.ts';

export interface JsonLine {
  readonly at: number;
  readonly kind: 'post' | 'edit';
  readonly id: string;
  readonly thread: string | null;
  readonly to: { readonly channel: string; readonly user: string | null };
  readonly rendered: RenderedMessage;
}

// oxlint-disable-next-line no-control-regex -- the pattern must match control characters
const UNSAFE_CHARACTERS =
  // oxlint-disable-next-line no-misleading-character-class -- single code points, one of them a joiner
  /[\u007f-\u009f\u00ad\u034f\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff\ufff9-\ufffb]/g;

export function formatJsonLine({ at, kind, id, thread, to, rendered }: JsonLine): string {
  const { message, data } = rendered;
  const value = {
    at: new Date(at).toISOString(),
    kind,
    id,
    thread,
    to: { channel: to.channel, user: to.user },
    message: withoutButtonTokens(message),
    data,
  };
  return toTerminalSafeJson(value);
}

/** Serializes a value on one line, with JSON escapes for the characters that a terminal would interpret. */
export function toTerminalSafeJson(value: unknown): string {
  return JSON.stringify(value).replace(
    UNSAFE_CHARACTERS,
    (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

function withoutButtonTokens({ isMilestone: _isMilestone, topic: _topic, ...message }: Message): unknown {
  return {
    ...message,
    actions: message.actions.map(({ label, style, confirm, ask }, index) => ({
      label,
      n: index + 1,
      style,
      confirm,
      ask: ask ?? null,
    })),
  };
}
