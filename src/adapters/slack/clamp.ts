/**
 * The budget of one message: every part within its own ceiling, then the largest made shorter until all of it fits. What fell off is
 * returned in words, and the message shows it. Pure. The last part (what to type next) is never dropped.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import { fit, type Scale, type Work } from '../chat-common/budget.ts';
import { FENCE_COST, fencedText, keepLines, type Fenced } from '../chat-common/fenced.ts';
import { cutEscaped } from './escape.ts';
import { MESSAGE } from './limits.ts';
import { SLACK_DELIVERY } from '../../messages/slack/delivery.ts';

export type Part =
  | { readonly kind: 'header'; readonly text: string }
  /** `mrkdwn`, escaped. */
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'note'; readonly text: string }
  | Fenced
  | { readonly kind: 'divider' };

export interface Clamped {
  readonly parts: readonly Part[];
  /** What is missing, in words; empty when everything is there. */
  readonly fell: readonly string[];
}

/** A line break is two characters in JSON; so are quotation marks. What a block costs besides its text. */
const BLOCK_COST = 90;
const SMALLEST = 200;
const LONGEST_LINE = 600;

/** `budget` is in characters of JSON, `most` in blocks. */
export function clamp(parts: readonly Part[], budget: number, most: number): Clamped {
  const works: Work<Part>[] = mergeTexts(parts, most).map((part) => ({ part, lost: 0, cutText: false }));
  for (const work of works) shrink(work, ceilingOf(work.part));
  const dropped = fit(works, { size: budget, parts: most }, SCALE);
  return { parts: works.map(({ part }) => part), fell: describe(works, dropped) };
}

/** Neighbours become one section where there would be too many blocks. */
function mergeTexts(parts: readonly Part[], most: number): readonly Part[] {
  if (parts.length <= most) return parts;
  const merged: Part[] = [];
  for (const part of parts) {
    const before = merged.at(-1);
    const fits =
      before?.kind === 'text' && part.kind === 'text' && before.text.length + part.text.length < MESSAGE.sectionText;
    if (fits) merged[merged.length - 1] = { kind: 'text', text: `${before.text}\n${part.text}` };
    else merged.push(part);
  }
  return merged;
}

function textOf(part: Part): string {
  switch (part.kind) {
    case 'fenced':
      return fencedText(part);
    case 'divider':
      return '';
    case 'header':
    case 'text':
    case 'note':
      return part.text;
    default:
      return assertNever(part);
  }
}

function sizeOf(part: Part): number {
  return JSON.stringify(textOf(part)).length + BLOCK_COST;
}

function ceilingOf(part: Part): number {
  return (part.kind === 'note' ? MESSAGE.contextText : MESSAGE.sectionText) - 20;
}

const SCALE: Scale<Part> = {
  sizeOf,
  gap: 0,
  isShrinkable(part, isLast) {
    if (sizeOf(part) <= SMALLEST + BLOCK_COST) return false;
    return part.kind === 'fenced' || part.kind === 'note' || (part.kind === 'text' && !isLast);
  },
  shrink: (work, size) => shrink(work, Math.max(SMALLEST, size - 20)),
};

function shrink(work: Work<Part>, most: number): void {
  const { part } = work;
  if (part.kind === 'text' || part.kind === 'note') {
    if (part.text.length <= most) return;
    work.part = { ...part, text: cutEscaped(part.text, most) };
    work.cutText = true;
  } else if (part.kind === 'fenced') {
    shrinkFence(work, part, most);
  }
}

function shrinkFence(work: Work<Part>, part: Fenced, most: number): void {
  const title = cutEscaped(part.title, 250);
  const room = most - FENCE_COST - title.length - 1;
  const kept = keepLines(part.lines, room, (line) => cutEscaped(line, LONGEST_LINE));
  const [first = ''] = part.lines;
  // A fence may be empty; a text may not.
  const isEmpty = kept.lines.length === 0 && part.bare;
  const lines = isEmpty ? [cutEscaped(first, Math.max(SMALLEST / 2, room))] : kept.lines;
  if (kept.isCut || isEmpty) work.cutText = true;
  work.lost += part.lines.length - lines.length;
  work.part = { ...part, title, lines };
}

function describe(works: readonly Work<Part>[], dropped: number): readonly string[] {
  const lines = works.flatMap(({ part, lost }) =>
    lost > 0 && part.kind === 'fenced' ? [`${lost} ${lost === 1 ? 'line' : 'lines'} of ${part.name}`] : [],
  );
  const texts = works.filter(({ cutText }) => cutText).length;
  return [
    ...lines,
    ...(texts > 0 ? [SLACK_DELIVERY.textEnds(texts)] : []),
    ...(dropped > 0 ? [`${dropped} ${dropped === 1 ? 'part' : 'parts'}`] : []),
  ];
}
