/** Standard output: the capabilities that affect card rendering (width, color and cursor movement), and checked writes. */
import type { Layout } from '../../adapters/console/render.ts';
import { COLORED, PLAIN } from '../../adapters/console/style.ts';
import { readTerminal } from '../../config/terminal.ts';
import { formatStdoutWriteError } from '../../messages/cli/console.ts';
import { reportUsageError } from './usage-error.ts';

const PIPE_WIDTH = 100;

export function outputLayout(): Layout {
  const { hasColors } = readTerminal(process.stdout);
  return { width: outputWidth(), style: hasColors ? COLORED : PLAIN };
}

/** Whether standard output is a terminal that can be redrawn. */
export function isScreen(): boolean {
  return readTerminal(process.stdout).hasCursor;
}

/** Some terminals do not know their width and report 0 columns. */
function outputWidth(): number {
  const { isTTY, columns } = process.stdout;
  return isTTY && columns > 0 ? Math.max(40, Math.min(columns, 160)) : PIPE_WIDTH;
}

/**
 * Writes a command's whole output. Reports a failure, such as a full disk, and returns false. A reader that closes the
 * pipe early, as `head` does, is not a failure.
 */
export async function writeStdout(content: string | Uint8Array | AsyncIterable<string>): Promise<boolean> {
  const chunks = typeof content === 'string' || content instanceof Uint8Array ? [content] : content;
  let error: NodeJS.ErrnoException | null | undefined;
  // The callback gets the error too. Without a listener, it would end the process.
  process.stdout.once('error', () => undefined);
  for await (const chunk of chunks) {
    error = await new Promise<typeof error>((resolve) => process.stdout.write(chunk, resolve));
    if (error !== null && error !== undefined) break;
  }
  if (error === null || error === undefined || error.code === 'EPIPE') return true;
  reportUsageError(formatStdoutWriteError(error.code ?? error.message));
  return false;
}
