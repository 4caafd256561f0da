/**
 * Manages the bottom of a terminal. Final output scrolls up into the scrollback. Below it is the live area, which is
 * redrawn in place, and below that the input line. The cursor never moves above rows that this module drew, so earlier
 * terminal content is preserved.
 */
import type { Writable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import { displayWidth } from '../../chat/columns.ts';

/** The user's input line, which is always the last line on the screen. */
export interface InputLine {
  /** Number of terminal rows that the user's wrapped input line occupies above the cursor's row. */
  rowsAbove(): number;
  /** Redraws the input line. The cursor must be at the start of an empty row. */
  draw(): void;
}

type Draw = () => readonly string[];

export interface Screen {
  /**
   * Prints permanent output. Removes any temporary progress line and, if a `card` ID is given, stops redrawing that
   * card.
   */
  print(text: string, card?: string): void;
  /** Shows a line that the next output replaces. */
  progress(text: string): void;
  /**
   * Shows a card temporarily. The next output or input makes the card permanent, unless that output replaces the same
   * card.
   */
  hold(card: string, text: string): void;
  /** Adds or updates a card that is redrawn in place. */
  live(card: string, draw: Draw): void;
  /** Sets the line on which the user types. Null erases it. */
  setInputLine(line: InputLine | null): void;
  /**
   * Erases the lines that are redrawn in place, before other code moves the cursor to a new row. `draw` restores them.
   */
  hideLiveArea(): void;
  draw(): void;
}

type TerminalStream = Writable & { readonly columns?: number; readonly rows?: number };

interface DrawnArea {
  readonly rows: number;
  readonly widest: number;
}

const EMPTY_AREA: DrawnArea = { rows: 0, widest: 0 };
const CLEAR_BELOW = '\r\u001b[J';
/** Disables auto-wrap, so that a character that the terminal draws wider than we measured does not add a row. */
const NO_WRAP = '\u001b[?7l';
const WRAP = '\u001b[?7h';
const MIN_ROWS = 3;

export function createScreen(stream: TerminalStream): Screen {
  const cards = new Map<string, Draw>();
  let held: { readonly card: string; readonly text: string } | null = null;
  let progress: string | null = null;
  let inputLine: InputLine | null = null;
  let drawn = EMPTY_AREA;

  /**
   * Whether the lines from the last redraw can be erased. False if the window has become narrower than those lines: the
   * terminal then wraps or truncates them, so their row count is unknown and they are left in place.
   */
  function canBeCleared(): boolean {
    return (stream.columns ?? Infinity) >= drawn.widest;
  }

  /**
   * Returns the escape sequence that moves the cursor to the first line that is redrawn in place and erases everything
   * from there on.
   */
  function buildClearSequence(): string {
    const up = (canBeCleared() ? drawn.rows : 0) + (inputLine?.rowsAbove() ?? 0);
    return (up > 0 ? `\u001b[${up}A` : '') + CLEAR_BELOW;
  }

  function redraw(scrollback: string | null, lines: readonly string[], next = inputLine): void {
    stream.cork();
    stream.write(buildClearSequence() + (scrollback === null ? '' : `${scrollback}\n`));
    if (lines.length > 0) stream.write(`${NO_WRAP}${lines.join('\n')}${WRAP}\n`);
    drawn = { rows: lines.length, widest: Math.max(0, ...lines.map(measureColumns)) };
    inputLine = next;
    inputLine?.draw();
    stream.uncork();
  }

  /**
   * Releases the card that `hold` is showing temporarily and returns its text for permanent printing. Returns null if
   * there is no such card, if it is being replaced, or if it could not be erased and is therefore still visible.
   */
  function releaseHeldCard(replaced?: string): string | null {
    const text = held === null || held.card === replaced || !canBeCleared() ? null : held.text;
    held = null;
    return text;
  }

  function renderLiveArea(): readonly string[] {
    const lines = [
      ...(held === null ? [] : held.text.split('\n')),
      ...(progress === null ? [] : progress.split('\n')),
      ...[...cards.values()].flatMap((draw) => draw()),
    ];
    const availableRows = Math.max(MIN_ROWS, (stream.rows ?? 24) - (inputLine?.rowsAbove() ?? 0) - 2);
    if (lines.length <= availableRows) return lines;
    // The cards are taller than the window. Truncate them but keep the last line, which holds the buttons.
    return [
      ...lines.slice(0, availableRows - 2),
      `┊ … ${lines.length - availableRows + 1} more lines`,
      ...lines.slice(-1),
    ];
  }

  return {
    print(text, card) {
      progress = null;
      if (card !== undefined) cards.delete(card);
      const before = releaseHeldCard(card);
      redraw(before === null ? text : `${before}\n${text}`, renderLiveArea());
    },
    progress(text) {
      progress = text;
      redraw(releaseHeldCard(), renderLiveArea());
    },
    hold(card, text) {
      progress = null;
      const before = releaseHeldCard(card);
      // The live area would cut off a command that is wider than the window.
      const fits = text.split('\n').every((line) => measureColumns(line) <= (stream.columns ?? Infinity));
      if (fits) held = { card, text };
      redraw(fits ? before : `${before === null ? '' : `${before}\n`}${text}`, renderLiveArea());
    },
    live(card, draw) {
      if (!cards.has(card)) progress = null;
      cards.set(card, draw);
      redraw(releaseHeldCard(), renderLiveArea());
    },
    setInputLine(line) {
      redraw(null, renderLiveArea(), line);
    },
    hideLiveArea() {
      if (drawn.rows > 0) redraw(releaseHeldCard(), []);
    },
    draw() {
      redraw(null, renderLiveArea());
    },
  };
}

function measureColumns(line: string): number {
  return displayWidth(stripVTControlCharacters(line));
}
