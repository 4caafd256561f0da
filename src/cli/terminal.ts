/** Standard output as cards see it: its width, its colours, and whether its cursor moves. */
import type { Layout } from '../adapters/console/render.ts';
import { COLOURED, PLAIN } from '../adapters/console/style.ts';
import { readTerminal } from '../config/terminal.ts';

const PIPE_WIDTH = 100;

export function outputLayout(): Layout {
  const { hasColours } = readTerminal(process.stdout);
  return { width: outputWidth(), style: hasColours ? COLOURED : PLAIN };
}

/** A person looks at it, and what is on it can be drawn anew. */
export function isScreen(): boolean {
  return readTerminal(process.stdout).hasCursor;
}

/** Some terminals don't know their width and say 0. */
function outputWidth(): number {
  const { isTTY, columns } = process.stdout;
  return isTTY && columns > 0 ? Math.max(40, Math.min(columns, 160)) : PIPE_WIDTH;
}
