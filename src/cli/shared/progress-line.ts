/** Shows the progress of a slow command on one line of standard error, if that is a terminal. */
import { toVisibleLine } from '../../chat/visible.ts';
import { readTerminal } from '../../config/terminal.ts';
import type { StreamedFile } from '../../ports/chat.ts';
import { formatMebibytes } from '../../text/grammar.ts';

const ERASE_LINE = '\r\u001b[K';

export function createProgressLine(): { readonly show: (line: string) => void; readonly clear: () => void } {
  const { stderr } = process;
  let isEnabled = readTerminal(stderr).hasCursor;
  let isShown = false;
  return {
    show(line) {
      if (!isEnabled) return;
      isShown = true;
      stderr.write(ERASE_LINE + toVisibleLine(line).slice(0, (stderr.columns || 80) - 1));
    },
    clear() {
      if (isShown) stderr.write(ERASE_LINE);
      isEnabled = false;
    },
  };
}

/** Passes the file's text on, and shows how much of it has been written. */
export async function* withProgress({ text }: StreamedFile, show: (line: string) => void): AsyncGenerator<string> {
  let bytes = 0;
  for await (const chunk of text) {
    const before = formatMebibytes(bytes);
    bytes += Buffer.byteLength(chunk);
    if (formatMebibytes(bytes) !== before) show(`Writing the export: ${formatMebibytes(bytes)}`);
    yield chunk;
  }
}
