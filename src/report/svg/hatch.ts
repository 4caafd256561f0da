/**
 * Draws the hatch pattern of each member state as individual strokes. An SVG `<pattern>` would be shorter, but browsers
 * rasterize it when printing, which turns a page of a few hundred kilobytes into many megabytes.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { MemberState } from '../../domain/cluster/member-state.ts';
import { round } from './frame.ts';

interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** The distance between two strokes, in pixels. */
const STROKE_SPACING = 8;

export function hasPattern(state: MemberState): boolean {
  return state !== 'serving';
}

/** Returns the SVG strokes for a state, or an empty string if the state has no pattern. */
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

/** Builds diagonal strokes that span the height of the box and are clipped at its sides. */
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
