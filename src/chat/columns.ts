/** Columns of a fixed-width face: how wide text is as a terminal draws it, and padding. Pure. */
import stringWidth from 'fast-string-width';

/** East Asian signs and emoji take two columns, whatever they are made of; combining marks take none. */
export function displayWidth(text: string): number {
  return stringWidth(text);
}

export function padTo(text: string, width: number): string {
  return text + ' '.repeat(Math.max(0, width - displayWidth(text)));
}
