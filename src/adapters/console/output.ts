/**
 * Writes to a terminal or pipe. A closed pipe is ignored, while other write errors, such as a full disk, are remembered
 * for the exit code. Redrawing is delegated to `Screen`.
 */
import type { Writable } from 'node:stream';
import type { Output } from './chat.ts';
import { createScreen, type Screen, type InputLine } from './screen.ts';

export interface TerminalOutput extends Output {
  readonly screen?: Screen;
  /** Sets the line on which the user types, which is kept below the output. Pass null when no prompt is shown. */
  setInputLine(line: InputLine | null): void;
  /** Returns the first write error, such as `ENOSPC`. Returns null if there was none or the reader closed the pipe. */
  failure(): string | null;
}

/** `isScreen` is true for a terminal that supports cursor movement. */
export function createOutput(stream: Writable, isScreen: boolean): TerminalOutput {
  let failed: string | null = null;
  stream.on('error', (error: NodeJS.ErrnoException) => {
    // A closed pipe (EPIPE) is not a failure. Work in progress is still recorded in Lockstep's database.
    if (error.code !== 'EPIPE' && error.code !== 'ERR_STREAM_DESTROYED') failed ??= error.code ?? error.message;
  });
  const failure = (): string | null => failed;
  if (!isScreen) return { ...createLineOutput(stream), failure };
  const screen = createScreen(stream);
  return {
    screen,
    print: (text) => screen.print(text),
    progress: (text) => screen.progress(text),
    setInputLine: (line) => screen.setInputLine(line),
    failure,
  };
}

/** Append-only output for pipes and for terminals without cursor movement. */
function createLineOutput(stream: Writable): Pick<TerminalOutput, 'print' | 'progress' | 'setInputLine'> {
  let inputLine: InputLine | null = null;
  const print = (text: string): void => {
    stream.write(`${inputLine === null ? '' : '\n'}${text}\n`);
    inputLine?.draw();
  };
  return {
    print,
    progress: print,
    setInputLine(line) {
      inputLine = line;
      line?.draw();
    },
  };
}
