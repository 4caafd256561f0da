/**
 * A terminal's window: takes the bytes that a program writes and says what stands on the screen. It knows the sequences that the console
 * and readline use; any other one is an error, so that a test can't pass on what was skipped.
 */
import { displayWidth } from '../../../../src/chat/columns.ts';

interface Row {
  /** One for each column; the second column of a wide sign is empty. */
  cells: string[];
  /** The next row goes on with this one's line. */
  wraps: boolean;
}

const SIGNS = new Intl.Segmenter('en', { granularity: 'grapheme' });
// oxlint-disable-next-line no-control-regex -- control characters are what it looks for
const TOKEN = /\u001b\[([?]?)([0-9;]*)([A-Za-z])|[\r\n\u0007\b]|[^\u0000-\u001f\u007f]+/y;

export class Emulator {
  /** What went out at the top. */
  readonly history: string[] = [];
  #rows: Row[] = [blank()];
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
    // A sequence may be cut between two chunks.
    // oxlint-disable-next-line no-control-regex -- the same
    const cut = /\u001b(?:\[[?0-9;]*)?$/.exec(all)?.index ?? all.length;
    this.#rest = all.slice(cut);
    const whole = all.slice(0, cut);
    TOKEN.lastIndex = 0;
    while (TOKEN.lastIndex < whole.length) {
      const at = TOKEN.lastIndex;
      const token = TOKEN.exec(whole);
      if (token === null) throw new Error(`not known: ${JSON.stringify(whole.slice(at, at + 20))}`);
      const [said, mark, numbers, letter] = token;
      if (letter === undefined) this.#plain(said);
      else this.#control(`${mark ?? ''}${letter}`, (numbers ?? '').split(';').map(Number));
    }
  }

  /** The window's rows without the empty ones at the end. */
  get screen(): string {
    return textOf(this.#rows).join('\n').trimEnd();
  }

  /** Everything that a person finds by scrolling up, and the window. */
  get everything(): string {
    return [...this.history, ...textOf(this.#rows)].join('\n').trimEnd();
  }

  get cursor(): { readonly x: number; readonly y: number } {
    return { x: this.#x, y: this.#y };
  }

  /** Lines that are too long for a narrower window are broken anew, as most terminals do it. */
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

  #plain(said: string): void {
    if (said === '\r') this.#x = 0;
    else if (said === '\b') this.#x = Math.max(0, this.#x - 1);
    else if (said === '\n') this.#down(true);
    else if (said !== '\u0007') for (const { segment } of SIGNS.segment(said)) this.#put(segment);
  }

  #put(sign: string): void {
    const width = displayWidth(sign);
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
    cells.splice(this.#x, width, sign, ...(width === 2 ? [''] : []));
    this.#x += width;
  }

  /** As the line discipline of a pseudo-terminal has it: a line feed also returns the carriage. */
  #down(returns: boolean): void {
    this.#y += 1;
    if (returns) this.#x = 0;
    if (this.#y === this.#rows.length) this.#rows.push(blank());
    this.#scroll();
  }

  #scroll(): void {
    const gone = this.#rows.splice(0, Math.max(0, this.#rows.length - this.height));
    this.history.push(...textOf(gone));
    this.#y = Math.max(0, this.#y - gone.length);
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
        if (first !== 0) throw new Error(`erases ${first}`);
        this.#row.cells.length = Math.min(this.#row.cells.length, this.#x);
        this.#row.wraps = false;
        this.#rows.length = this.#y + 1;
        return;
      case '?l':
      case '?h':
        if (first !== 7) throw new Error(`mode ${first}`);
        this.#wraps = code === '?h';
        return;
      case 'm':
        return;
      default:
        throw new Error(`not known: ${code}`);
    }
  }

  get #row(): Row {
    const row = this.#rows[this.#y];
    if (row === undefined) throw new Error('the cursor has left the screen');
    return row;
  }
}

function blank(): Row {
  return { cells: [], wraps: false };
}

function textOf(rows: readonly Row[]): readonly string[] {
  return rows.map(({ cells }) => cells.join('').trimEnd());
}
