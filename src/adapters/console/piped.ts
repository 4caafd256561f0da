/**
 * Reads commands from non-interactive standard input, one line at a time. Each line starts after the previous one has
 * completed. A line far above the command length limit is truncated, and the parser then rejects it.
 */
import type { Readable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import type { ConsoleSession } from './session.ts';

const MAX_BUFFERED_CHARS = 65_536;

export async function runPiped(input: Readable, session: ConsoleSession, stop: AbortSignal): Promise<void> {
  // On shutdown, do not wait for the writer to close the pipe.
  stop.addEventListener('abort', () => input.destroy(), { once: true });
  await session.settle(stop);
  try {
    for await (const line of readInputLines(input)) {
      if (stop.aborted) return;
      await session.line(line, stop);
    }
  } catch (error) {
    if (!stop.aborted) throw error;
  }
  await session.settle(stop);
}

/** Yields the lines of the input. Splits only at LF, and strips a CR that precedes it. */
export async function* readInputLines(input: Readable): AsyncGenerator<string> {
  const decoder = new StringDecoder('utf8');
  let rest = '';
  for await (const chunk of input as AsyncIterable<Buffer>) {
    const pieces = (rest + decoder.write(chunk)).split('\n');
    rest = (pieces.pop() ?? '').slice(0, MAX_BUFFERED_CHARS);
    for (const piece of pieces) yield stripCarriageReturn(piece);
  }
  rest += decoder.end();
  if (rest !== '') yield stripCarriageReturn(rest);
}

function stripCarriageReturn(line: string): string {
  return line.endsWith('\r') ? line.slice(0, -1) : line;
}
