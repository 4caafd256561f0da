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
  /** Number of rows of the wrapped input above the cursor's row. */
  rowsAbove(): number;
  /** Redraws the input line. The cursor must be at the start of an empty row. */
  draw(): void;
}

type Draw = () => readonly string[];

export interface Screen {
  /** Prints to the scrollback. Removes the progress line and, if `card` is given, that card from the live area. */
  print(text: string, card?: string): void;
  /** Shows a line that the next output replaces. */
  progress(text: string): void;
  /**
   * Shows a card in the live area and moves it to the scrollback on the next output or input, unless that output
   * replaces the same card.
   */
  hold(card: string, text: string): void;
  /** Adds or updates a card that is redrawn in place. */
  live(card: string, draw: Draw): void;
  /** Sets the input line. Null erases it. */
  typing(line: InputLine | null): void;
  /** Erases the live area before other code moves the cursor to a new row. `draw` restores it. */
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
   * False if the window has become narrower than the drawn lines. The terminal then wraps or truncates them, so their
   * row count is unknown and they are left in place.
   */
  function canBeCleared(): boolean {
    return (stream.columns ?? Infinity) >= drawn.widest;
  }

  /** Returns the escape sequence that moves to the start of the live area and erases everything below. */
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
   * Releases the held card and returns its text for the scrollback. Returns null if no card is held, the card is being
   * replaced, or it could not be erased and is therefore still visible.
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
    // Keep the last line, which holds the card's buttons.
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
      held = { card, text };
      redraw(before, renderLiveArea());
    },
    live(card, draw) {
      if (!cards.has(card)) progress = null;
      cards.set(card, draw);
      redraw(releaseHeldCard(), renderLiveArea());
    },
    typing(line) {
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
