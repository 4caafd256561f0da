/** The capabilities of standard output that affect card rendering: width, color and cursor movement. */
import type { Layout } from '../adapters/console/render.ts';
import { COLORED, PLAIN } from '../adapters/console/style.ts';
import { readTerminal } from '../config/terminal.ts';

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
