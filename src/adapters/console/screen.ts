/**
 * The lower end of a terminal. What was said for good goes up into the history; below it stands what still changes, drawn anew in its
 * place, and below that the line that a person types. Never goes above what it drew itself: what was on the screen before stays whole.
 */
import type { Writable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import { widthOf } from '../../chat/columns.ts';

/** The line that a person types: the last one, always. */
export interface TypedLine {
  /** Rows of it above the one with the cursor. */
  rowsAbove(): number;
  /** Draws it anew where the cursor is, at the beginning of an empty row. */
  draw(): void;
}

type Draw = () => readonly string[];

export interface Screen {
  /** Goes into the history, in place of the progress line, and of that card where it stood here until now. */
  print(text: string, card?: string): void;
  /** A line that stands until something else is said. */
  progress(text: string): void;
  /** Goes into the history with what is said or typed next, unless that is said in place of this card. */
  hold(card: string, text: string): void;
  /** A card that still changes, as it is now. */
  live(card: string, draw: Draw): void;
  /** Null when nobody types any more: what was typed last is taken away. */
  typing(line: TypedLine | null): void;
  /** Takes away what still changes, before something else breaks the line; `draw` puts it back. */
  lift(): void;
  draw(): void;
}

type Window = Writable & { readonly columns?: number; readonly rows?: number };

interface Drawn {
  readonly rows: number;
  readonly widest: number;
}

const NOTHING: Drawn = { rows: 0, widest: 0 };
const CLEAR_BELOW = '\r\u001b[J';
/** So that a sign which the terminal draws wider than counted takes no row of its own. */
const NO_WRAP = '\u001b[?7l';
const WRAP = '\u001b[?7h';
const FEWEST_ROWS = 3;

export function createScreen(stream: Window): Screen {
  const cards = new Map<string, Draw>();
  let held: { readonly card: string; readonly text: string } | null = null;
  let progress: string | null = null;
  let typed: TypedLine | null = null;
  let drawn = NOTHING;

  /** Narrower than its lines, a window breaks them or cuts them: how many rows they take is not known, so they stay as they are. */
  function canBeCleared(): boolean {
    return (stream.columns ?? Infinity) >= drawn.widest;
  }

  /** Back to the row where the changing part begins, and everything from there on away. */
  function clear(): string {
    const up = (canBeCleared() ? drawn.rows : 0) + (typed?.rowsAbove() ?? 0);
    return (up > 0 ? `\u001b[${up}A` : '') + CLEAR_BELOW;
  }

  function redraw(history: string | null, lines: readonly string[], next = typed): void {
    stream.cork();
    stream.write(clear() + (history === null ? '' : `${history}\n`));
    if (lines.length > 0) stream.write(`${NO_WRAP}${lines.join('\n')}${WRAP}\n`);
    drawn = { rows: lines.length, widest: Math.max(0, ...lines.map(columnsOf)) };
    typed = next;
    typed?.draw();
    stream.uncork();
  }

  /** What was held, for the history; null when it was nothing, when that card is replaced, or when it stands there for good already. */
  function letGo(replaced?: string): string | null {
    const text = held === null || held.card === replaced || !canBeCleared() ? null : held.text;
    held = null;
    return text;
  }

  function changing(): readonly string[] {
    const lines = [
      ...(held === null ? [] : held.text.split('\n')),
      ...(progress === null ? [] : progress.split('\n')),
      ...[...cards.values()].flatMap((draw) => draw()),
    ];
    const room = Math.max(FEWEST_ROWS, (stream.rows ?? 24) - (typed?.rowsAbove() ?? 0) - 2);
    if (lines.length <= room) return lines;
    // The last line of a card has its buttons.
    return [...lines.slice(0, room - 2), `┊ … ${lines.length - room + 1} more lines`, ...lines.slice(-1)];
  }

  return {
    print(text, card) {
      progress = null;
      if (card !== undefined) cards.delete(card);
      const before = letGo(card);
      redraw(before === null ? text : `${before}\n${text}`, changing());
    },
    progress(text) {
      progress = text;
      redraw(letGo(), changing());
    },
    hold(card, text) {
      progress = null;
      const before = letGo(card);
      held = { card, text };
      redraw(before, changing());
    },
    live(card, draw) {
      if (!cards.has(card)) progress = null;
      cards.set(card, draw);
      redraw(letGo(), changing());
    },
    typing(line) {
      redraw(null, changing(), line);
    },
    lift() {
      if (drawn.rows > 0) redraw(letGo(), []);
    },
    draw() {
      redraw(null, changing());
    },
  };
}

function columnsOf(line: string): number {
  return widthOf(stripVTControlCharacters(line));
}
