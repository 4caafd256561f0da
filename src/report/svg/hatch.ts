/**
 * The patterns of states, as strokes of their own inside each bar. Pure. A `<pattern>` would be shorter, but a browser that prints turns
 * it into pixels, and a page of some hundred kilobytes becomes a file of many megabytes.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { MemberState } from '../../domain/timeline/timeline.ts';
import { round } from './frame.ts';

interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** Between two strokes. */
const STROKE_SPACING = 8;

export function hasPattern(state: MemberState): boolean {
  return state !== 'serving';
}

/** Empty where the state has none. */
export function renderHatch(state: MemberState, box: Box): string {
  switch (state) {
    case 'serving':
      return '';
    case 'waiting':
      return renderStrokes(state, buildDiagonalPath(box, 'up'));
    case 'crash-looping':
      return renderStrokes(state, buildDiagonalPath(box, 'up') + buildDiagonalPath(box, 'down'));
    case 'stopped':
      return renderStrokes(state, buildHorizontalPath(box, 2, STROKE_SPACING / 2));
    case 'unreachable':
      return renderStrokes(state, buildVerticalPath(box));
    case 'patched':
      return (
        renderStrokes(state, buildHorizontalPath(box, 2, STROKE_SPACING), '1.6 6.4') +
        renderStrokes(state, buildHorizontalPath(box, 6, STROKE_SPACING, 4), '1.6 6.4')
      );
    case 'unknown':
      return renderStrokes(state, buildHorizontalPath(box, 4, STROKE_SPACING), '1.4 6.6');
    default:
      return assertNever(state);
  }
}

function renderStrokes(state: MemberState, path: string, dashes: string | null = null): string {
  const dashed = dashes === null ? '' : ` stroke-dasharray="${dashes}"`;
  return path === '' ? '' : `<path d="${path}" class="lt-l-${state}" stroke-width="1.4"${dashed}/>`;
}

/** From the lower edge to the upper one, cut off at the sides. */
function buildDiagonalPath({ x, y, width, height }: Box, direction: 'up' | 'down'): string {
  let path = '';
  for (let start = -height + STROKE_SPACING / 2; start < width; start += STROKE_SPACING) {
    const [from, to] = [Math.max(0, start), Math.min(width, start + height)];
    const at = (along: number): string => {
      const above = along - start;
      return `${round(x + along)} ${round(direction === 'up' ? y + height - above : y + above)}`;
    };
    path += `M${at(from)}L${at(to)}`;
  }
  return path;
}

function buildHorizontalPath({ x, y, width, height }: Box, first: number, spacing: number, indent = 0): string {
  let path = '';
  if (width <= indent) return path;
  for (let at = first; at < height; at += spacing)
    path += `M${round(x + indent)} ${round(y + at)}h${round(width - indent)}`;
  return path;
}

function buildVerticalPath({ x, y, width, height }: Box): string {
  let path = '';
  for (let at = STROKE_SPACING / 4; at < width; at += STROKE_SPACING / 2)
    path += `M${round(x + at)} ${round(y)}v${height}`;
  return path;
}
