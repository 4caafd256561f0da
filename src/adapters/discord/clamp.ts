/**
 * The budget of one message: parts are made shorter, largest first, until they fit; what fell off is returned in words, and the
 * message shows it. Pure; knows no Discord syntax beyond the length of a fence. The last part (what to type next) is never dropped.
 */
import { fit, type Scale, type Work } from '../chat-common/budget.ts';
import { FENCE_COST, fencedText, keepLines, type Fenced } from '../chat-common/fenced.ts';
import { cutEscaped, escapeLine, guardLine } from './escape.ts';
import { DISCORD_DELIVERY } from '../../messages/discord/delivery.ts';

export type Part = { readonly kind: 'text'; readonly atoms: readonly Atom[] } | Fenced;

/** A piece of a text: markup is kept whole or dropped whole, since half of it would act on what follows. */
export interface Atom {
  readonly text: string;
  /** Escaped plain text, which can be cut anywhere. */
  readonly plain: boolean;
}

export interface Clamped {
  readonly texts: readonly string[];
  /** What is missing, in words: empty when everything is there. */
  readonly fell: readonly string[];
}

/** No part is larger than this, so that parts can be packed into embeds. */
const LARGEST = 3600;
const SMALLEST_FENCE = 120;
const SMALLEST_TEXT = 160;
const LONGEST_LINE = 1000;

function partText(part: Part): string {
  return part.kind === 'text' ? part.atoms.map(({ text }) => text).join('') : fencedText(part);
}

/** `budget` is for all texts and the line breaks between them. */
export function clamp(parts: readonly Part[], budget: number): Clamped {
  const works: Work<Part>[] = parts.map((part) => ({ part, lost: 0, cutText: false }));
  for (const work of works) shrink(work, Math.min(LARGEST, budget));
  const dropped = fit(works, { size: budget, parts: Infinity }, SCALE);
  const [only] = works;
  if (only !== undefined && works.length === 1 && sizeOf(only.part) + SCALE.gap > budget) shrinkHard(only, budget);
  return { texts: works.map(({ part }) => partText(part)), fell: describe(works, dropped) };
}

const SCALE: Scale<Part> = {
  sizeOf,
  gap: 1,
  isShrinkable: (part, isLast) =>
    sizeOf(part) > (part.kind === 'text' ? SMALLEST_TEXT : SMALLEST_FENCE) && (part.kind === 'fenced' || !isLast),
  shrink,
};

function shrink(work: Work<Part>, wanted: number): void {
  const { part } = work;
  if (sizeOf(part) <= wanted) return;
  if (part.kind === 'text') {
    work.part = { kind: 'text', atoms: cutAtoms(part.atoms, Math.max(SMALLEST_TEXT, wanted)) };
    work.cutText = true;
    return;
  }
  const room = Math.max(SMALLEST_FENCE, wanted) - FENCE_COST - part.title.length - 1;
  const kept = keepLines(part.lines, room, (line) =>
    line.length > LONGEST_LINE ? cutLine(part, line, LONGEST_LINE) : line,
  );
  const [first = ''] = part.lines;
  const isEmpty = kept.lines.length === 0;
  const lines = isEmpty ? [cutLine(part, first, Math.max(2, Math.min(room, SMALLEST_FENCE) - 20))] : kept.lines;
  if (kept.isCut || isEmpty) work.cutText = true;
  work.lost += part.lines.length - lines.length;
  work.part = { ...part, lines };
}

/** A line outside of a fence is escaped, and may begin in bold: a cut leaves neither half. */
function cutLine({ bare }: Fenced, line: string, length: number): string {
  const short = `${line.slice(0, length - 1).replace(/[\ud800-\udbff]$/, '')}…`;
  if (!bare) return short;
  const escaped = cutEscaped(line, length);
  // An escaped backslash may stand right before the end of the bold words.
  const isOpen = escaped.startsWith('**') && !escaped.slice(2).replace(/\\./gs, '').includes('**');
  return isOpen ? guardLine(escaped.slice(2)) : escaped;
}

function cutAtoms(atoms: readonly Atom[], length: number): readonly Atom[] {
  const kept: Atom[] = [];
  let room = length - 1;
  for (const atom of atoms) {
    if (atom.text.length > room) {
      kept.push({ text: atom.plain ? cutEscaped(atom.text, room + 1) : '…', plain: true });
      break;
    }
    kept.push(atom);
    room -= atom.text.length;
  }
  return kept;
}

function shrinkHard(work: Work<Part>, budget: number): void {
  const { part } = work;
  const plain =
    part.kind === 'fenced' && part.bare ? (text: string): string => guardLine(text.replaceAll('**', '')) : escapeLine;
  const atoms = part.kind === 'text' ? part.atoms : [{ text: plain(part.lines.join(' ')), plain: true }];
  work.part = { kind: 'text', atoms: cutAtoms(atoms, Math.max(1, budget)) };
  work.cutText = true;
}

function describe(works: readonly Work<Part>[], dropped: number): readonly string[] {
  const fell: string[] = [];
  for (const { part, lost, cutText } of works) {
    const name = part.kind === 'fenced' && part.name !== '' ? part.name : 'a part';
    if (lost > 0) fell.push(`${lost} ${lost === 1 ? 'line' : 'lines'} of ${name}`);
    else if (cutText)
      fell.push(part.kind === 'fenced' ? DISCORD_DELIVERY.lineEnd(name) : DISCORD_DELIVERY.paragraphEnd());
  }
  if (dropped > 0) fell.push(`${dropped} whole ${dropped === 1 ? 'part' : 'parts'}`);
  return fell;
}

function sizeOf(part: Part): number {
  return partText(part).length;
}
