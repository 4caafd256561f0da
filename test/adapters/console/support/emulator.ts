/**
 * A minimal terminal emulator that consumes a program's output and exposes the resulting screen. It supports only the
 * escape sequences that the console and readline use. Any other sequence throws, so that a test cannot pass because
 * output was ignored.
 */
import { displayWidth } from '../../../../src/chat/columns.ts';

interface Row {
  /** One entry per column. The second column of a double-width character holds an empty string. */
  cells: string[];
  /** True if the line continues on the next row. */
  wraps: boolean;
}

const GRAPHEMES = new Intl.Segmenter('en', { granularity: 'grapheme' });
// oxlint-disable-next-line no-control-regex -- the pattern must match control characters
const TOKEN = /\u001b\[([?]?)([0-9;]*)([A-Za-z])|[\r\n\u0007\b]|[^\u0000-\u001f\u007f]+/y;

export class Emulator {
  /** The scrollback: rows that have scrolled off the top of the window. */
  readonly history: string[] = [];
  #rows: Row[] = [createBlankRow()];
  #x = 0;
  #y = 0;
  #wraps = true;
  #rest = '';
  columns: number;
  height: number;

  constructor(columns: number, height: number) {
    this.columns = columns;
    this.height = height;
  }

  write(text: string): void {
    const all = this.#rest + text;
    // An escape sequence may be split across two chunks.
    // oxlint-disable-next-line no-control-regex -- the pattern must match ESC
    const incompleteAt = /\u001b(?:\[[?0-9;]*)?$/.exec(all)?.index ?? all.length;
    this.#rest = all.slice(incompleteAt);
    const complete = all.slice(0, incompleteAt);
    TOKEN.lastIndex = 0;
    while (TOKEN.lastIndex < complete.length) {
      const at = TOKEN.lastIndex;
      const token = TOKEN.exec(complete);
      if (token === null)
        throw new Error(`unsupported escape sequence: ${JSON.stringify(complete.slice(at, at + 20))}`);
      const [chunk, mark, numbers, letter] = token;
      if (letter === undefined) this.#plain(chunk);
      else this.#control(`${mark ?? ''}${letter}`, (numbers ?? '').split(';').map(Number));
    }
  }

  /** The visible rows, without trailing empty rows. */
  get screen(): string {
    return rowsToText(this.#rows).join('\n').trimEnd();
  }

  /** The scrollback followed by the visible rows. */
  get everything(): string {
    return [...this.history, ...rowsToText(this.#rows)].join('\n').trimEnd();
  }

  get cursor(): { readonly x: number; readonly y: number } {
    return { x: this.#x, y: this.#y };
  }

  /** Resizes the window and rewraps long lines, as most terminals do. */
  resize(columns: number, height: number): void {
    const lines: { cells: string[]; cursor: number | null }[] = [];
    let open = false;
    for (const [y, { cells, wraps }] of this.#rows.entries()) {
      const line = open ? lines.at(-1) : undefined;
      const before = line?.cells.length ?? 0;
      const cursor = y === this.#y ? before + this.#x : null;
      if (line === undefined) lines.push({ cells: [...cells], cursor });
      else {
        line.cells.push(...cells);
        line.cursor ??= cursor;
      }
      open = wraps;
    }
    this.#rows = [];
    for (const { cells, cursor } of lines) {
      const length = Math.max(1, Math.ceil(Math.max(cells.length, (cursor ?? 0) + 1) / columns));
      if (cursor !== null) {
        this.#y = this.#rows.length + Math.floor(cursor / columns);
        this.#x = cursor % columns;
      }
      for (let part = 0; part < length; part += 1) {
        this.#rows.push({ cells: cells.slice(part * columns, (part + 1) * columns), wraps: part < length - 1 });
      }
    }
    this.columns = columns;
    this.height = height;
    this.#scroll();
  }

  #plain(chunk: string): void {
    if (chunk === '\r') this.#x = 0;
    else if (chunk === '\b') this.#x = Math.max(0, this.#x - 1);
    else if (chunk === '\n') this.#down(true);
    else if (chunk !== '\u0007') for (const { segment } of GRAPHEMES.segment(chunk)) this.#put(segment);
  }

  #put(grapheme: string): void {
    const width = displayWidth(grapheme);
    if (this.#x + width > this.columns) {
      if (this.#wraps) {
        this.#row.wraps = true;
        this.#down(true);
      } else {
        this.#x = this.columns - width;
      }
    }
    const { cells } = this.#row;
    while (cells.length < this.#x) cells.push(' ');
    cells.splice(this.#x, width, grapheme, ...(width === 2 ? [''] : []));
    this.#x += width;
  }

  /**
   * Moves the cursor down one row. If `returns` is set, the cursor also moves to the first column, as it does for a
   * line feed on a pseudo-terminal.
   */
  #down(returns: boolean): void {
    this.#y += 1;
    if (returns) this.#x = 0;
    if (this.#y === this.#rows.length) this.#rows.push(createBlankRow());
    this.#scroll();
  }

  #scroll(): void {
    const scrolledOut = this.#rows.splice(0, Math.max(0, this.#rows.length - this.height));
    this.history.push(...rowsToText(scrolledOut));
    this.#y = Math.max(0, this.#y - scrolledOut.length);
  }

  #control(code: string, [first = 0, second = 0]: readonly number[]): void {
    const by = Math.max(1, first);
    switch (code) {
      case 'A':
        this.#y = Math.max(0, this.#y - by);
        return;
      case 'B':
        for (let left = Math.min(by, this.height - 1 - this.#y); left > 0; left -= 1) this.#down(false);
        return;
      case 'C':
        this.#x = Math.min(this.columns - 1, this.#x + by);
        return;
      case 'D':
        this.#x = Math.max(0, Math.min(this.#x, this.columns - 1) - by);
        return;
      case 'G':
        this.#x = by - 1;
        return;
      case 'H':
        this.#y = Math.min(by, this.#rows.length) - 1;
        this.#x = Math.max(1, second) - 1;
        return;
      case 'J':
        if (first !== 0) throw new Error(`unsupported erase mode ${first}`);
        this.#row.cells.length = Math.min(this.#row.cells.length, this.#x);
        this.#row.wraps = false;
        this.#rows.length = this.#y + 1;
        return;
      case '?l':
      case '?h':
        if (first !== 7) throw new Error(`unsupported terminal mode ${first}`);
        this.#wraps = code === '?h';
        return;
      case 'm':
        return;
      default:
        throw new Error(`unsupported escape sequence: ${code}`);
    }
  }

  get #row(): Row {
    const row = this.#rows[this.#y];
    if (row === undefined) throw new Error('the cursor has left the screen');
    return row;
  }
}

function createBlankRow(): Row {
  return { cells: [], wraps: false };
}

function rowsToText(rows: readonly Row[]): readonly string[] {
  return rows.map(({ cells }) => cells.join('').trimEnd());
}
