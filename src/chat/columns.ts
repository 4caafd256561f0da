/** Measures and pads text for monospace columns. */
import stringWidth from 'fast-string-width';

/** Returns the display width in terminal columns. East Asian characters and emoji count as 2, combining marks as 0. */
export function displayWidth(text: string): number {
  return stringWidth(text);
}

export function padTo(text: string, width: number): string {
  return text + ' '.repeat(Math.max(0, width - displayWidth(text)));
}
