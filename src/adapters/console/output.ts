/**
 * Writing to the terminal or pipe. Owns that a reader who left ends nothing; answers that could not be written for another reason, such
 * as a full disk, are remembered. What can be drawn twice is the screen's.
 */
import type { Writable } from 'node:stream';
import type { Output } from './chat.ts';
import { createScreen, type Screen, type TypedLine } from './screen.ts';

export interface TerminalOutput extends Output {
  readonly screen?: Screen;
  /** The line that a person types, which stays below what is said; null while nobody does. */
  typing(line: TypedLine | null): void;
  /** Why answers were lost, such as `ENOSPC`; null when none was, or when the reader left by himself. */
  failure(): string | null;
}

/** `isScreen`: a terminal that can move its cursor. */
export function createOutput(stream: Writable, isScreen: boolean): TerminalOutput {
  let failed: string | null = null;
  stream.on('error', (error: NodeJS.ErrnoException) => {
    // The reader has gone (EPIPE). What is under way is on record.
    if (error.code !== 'EPIPE' && error.code !== 'ERR_STREAM_DESTROYED') failed ??= error.code ?? error.message;
  });
  const failure = (): string | null => failed;
  if (!isScreen) return { ...createLines(stream), failure };
  const screen = createScreen(stream);
  return {
    screen,
    print: (text) => screen.print(text),
    progress: (text) => screen.progress(text),
    typing: (line) => screen.typing(line),
    failure,
  };
}

/** One line after the other, also for a person at a terminal that can't move its cursor. */
function createLines(stream: Writable): Pick<TerminalOutput, 'print' | 'progress' | 'typing'> {
  let typed: TypedLine | null = null;
  const print = (text: string): void => {
    stream.write(`${typed === null ? '' : '\n'}${text}\n`);
    typed?.draw();
  };
  return {
    print,
    progress: print,
    typing(line) {
      typed = line;
      line?.draw();
    },
  };
}
