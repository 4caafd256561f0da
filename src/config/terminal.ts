/**
 * Detects terminal capabilities from `TERM`, `NO_COLOR` (https://no-color.org) and `FORCE_COLOR`, as Node.js interprets
 * them.
 */
import { WriteStream } from 'node:tty';

export interface Terminal {
  readonly hasColors: boolean;
  /** Whether the terminal supports cursor movement, so that lines can be redrawn. */
  readonly hasCursor: boolean;
}

export function readTerminal({ isTTY }: { readonly isTTY: boolean }, environment = process.env): Terminal {
  const { NO_COLOR, ...withoutNoColor } = environment;
  // An empty NO_COLOR counts as unset.
  const env = NO_COLOR === undefined || NO_COLOR === '' ? withoutNoColor : environment;
  const canUseColor = isTTY || env['FORCE_COLOR'] !== undefined;
  return {
    hasColors: canUseColor && WriteStream.prototype.getColorDepth(env) > 1,
    hasCursor: isTTY && env['TERM'] !== 'dumb',
  };
}

/** Whether a person can answer a prompt. CI systems can provide a terminal that has no user. */
export function isAttended(): boolean {
  return process.stdin.isTTY && process.stdout.isTTY && (process.env['CI'] ?? '') === '';
}
