/**
 * Buttons that stand for a typed line: whoever presses one has said it, with their own rights. The line is in the token itself, under a
 * mark of this installation, so that nothing is stored and an old card still works.
 */
import type { Action } from '../../chat/message.ts';
import { deriveToken } from './action-token.ts';

/** Discord takes 100 characters, of which the adapter needs some itself. */
const LONGEST_TOKEN = 74;
const MARK = 12;

export interface LineButton {
  readonly label: string;
  readonly line: string;
  readonly style?: Action['style'];
}

/** Without those whose line is too long for a button. */
export function lineActions(key: string, buttons: readonly LineButton[]): readonly Action[] {
  return buttons.flatMap(({ label, line, style = 'plain' }) => {
    const token = `do:${markOf(key, line)}:${line}`;
    return token.length > LONGEST_TOKEN ? [] : [{ label, style, token, confirm: null, command: line }];
  });
}

/** The line of such a button; null for any other token, and for one that somebody else made. */
export function lineOfToken(key: string, token: string): string | null {
  const [, mark, line] = /^do:([\w-]+):(.+)$/s.exec(token) ?? [];
  return line !== undefined && mark === markOf(key, line) ? line : null;
}

function markOf(key: string, line: string): string {
  return deriveToken(key, ['line', line]).slice(0, MARK);
}
