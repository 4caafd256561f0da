/** What the environment says of the terminal: `TERM`, `NO_COLOR` (https://no-color.org) and `FORCE_COLOR` as Node.js takes it. */
import { WriteStream } from 'node:tty';

export interface Terminal {
  readonly hasColours: boolean;
  /** The cursor can go back, so that a line can be written twice. */
  readonly hasCursor: boolean;
}

export function readTerminal({ isTTY }: { readonly isTTY: boolean }, environment = process.env): Terminal {
  const { NO_COLOR, ...others } = environment;
  // Set and empty, it says nothing.
  const env = NO_COLOR === undefined || NO_COLOR === '' ? others : environment;
  const mayColour = isTTY || env['FORCE_COLOR'] !== undefined;
  return {
    hasColours: mayColour && WriteStream.prototype.getColorDepth(env) > 1,
    hasCursor: isTTY && env['TERM'] !== 'dumb',
  };
}
