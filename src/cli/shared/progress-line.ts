/** Shows the progress of a slow command on one line of standard error, if that is a terminal. */
import { setImmediate } from 'node:timers/promises';
import { toVisibleLine } from '../../chat/visible.ts';
import { readTerminal } from '../../config/terminal.ts';
import type { StreamedFile } from '../../ports/chat.ts';
import { formatMebibytes } from '../../text/grammar.ts';

const ERASE_LINE = '\r\u001b[K';

export function createProgressLine(): { readonly show: (line: string) => void; readonly clear: () => void } {
  const { stderr } = process;
  let isEnabled = readTerminal(stderr).hasCursor;
  let isShown = false;
  function clear(): void {
    if (isShown) stderr.write(ERASE_LINE);
    isEnabled = isShown = false;
    process.off('exit', clear);
  }
  process.once('exit', clear);
  return {
    show(line) {
      if (!isEnabled) return;
      isShown = true;
      stderr.write(ERASE_LINE + toVisibleLine(line).slice(0, (stderr.columns || 80) - 1));
    },
    clear,
  };
}

/** Passes the file's text on until `stop`, and shows how much of it has been written. */
export async function* withProgress(
  { text }: StreamedFile,
  show: (line: string) => void,
  stop: AbortSignal,
): AsyncGenerator<string> {
  let bytes = 0;
  for await (const chunk of text) {
    // Writes to a file or a terminal are synchronous, so nothing else lets a signal's handler run.
    await setImmediate();
    if (stop.aborted) return;
    const before = formatMebibytes(bytes);
    bytes += Buffer.byteLength(chunk);
    if (formatMebibytes(bytes) !== before) show(`Writing the export: ${formatMebibytes(bytes)}`);
    yield chunk;
  }
}
