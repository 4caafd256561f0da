/** Draws a member's swimlane: one bar per state, with a gradient where the exact time of a state change is unknown. */
import type { MemberState } from '../../domain/cluster/member-state.ts';
import { escapeXml } from '../escape-xml.ts';
import type { Swimlane, StateSegment } from '../../domain/incident/swimlanes.ts';
import { STATE_LABELS } from '../../messages/report/common.ts';
import { round, estimateTextWidth, type Frame } from './frame.ts';
import { hasPattern, renderHatch } from './hatch.ts';
import { STATE_LETTER } from './palette.ts';
import { shortTime } from '../../text/time.ts';

interface Box {
  readonly y: number;
  readonly height: number;
}

export function renderLaneBars({ segments }: Swimlane, { x }: Frame, box: Box): string {
  return segments
    .map((segment, index) => {
      const before = segments[index - 1];
      const next = segments[index + 1];
      const [left, right] = [x(segment.from), x(next?.earliest ?? segment.to)];
      const transition = before === undefined ? '' : renderTransition(before, segment, x, box);
      return `<g><title>${escapeXml(formatTooltip(segment))}</title>${transition}${renderBar(segment.state, left, right, box)}</g>`;
    })
    .join('');
}

function renderBar(state: MemberState, left: number, right: number, { y, height }: Box): string {
  const width = round(Math.max(0.6, right - left));
  const rect = `x="${left}" y="${y}" width="${width}" height="${height}"`;
  const pattern = renderHatch(state, { x: left, y, width, height });
  return `<rect ${rect} class="lt-${state}"/>${pattern}${renderLabel(state, left, width, { y, height })}`;
}

function renderLabel(state: MemberState, left: number, width: number, { y, height }: Box): string {
  const stateLabel = STATE_LABELS[state];
  const isWide = width > estimateTextWidth(stateLabel, 11) + 14;
  if (!isWide && width < 13) return '';
  const text = isWide ? stateLabel : STATE_LETTER[state];
  const size = estimateTextWidth(text, 11) + (isWide ? 8 : 3);
  const at = isWide ? left + 4 : round(left + (width - size) / 2);
  // Put a solid background behind the label to keep it readable on a hatched bar.
  const background = hasPattern(state)
    ? `<rect x="${at}" y="${y + height / 2 - 8}" width="${round(size)}" height="16" rx="3" class="lt-${state}"/>`
    : '';
  return `${background}<text x="${round(at + size / 2)}" y="${y + height / 2 + 4}" text-anchor="middle" class="lt-small lt-i-${state}">${text}</text>`;
}

function renderTransition(before: StateSegment, segment: StateSegment, x: Frame['x'], { y, height }: Box): string {
  const [left, right] = [x(segment.earliest), x(segment.from)];
  if (right - left < 0.5) return '';
  return `<rect x="${left}" y="${y}" width="${round(right - left)}" height="${height}" fill="url(#${gradientId(before.state, segment.state)})"/>`;
}

function formatTooltip({ state, from, earliest, until, to, isStartObserved, isEndObserved }: StateSegment): string {
  if (!isStartObserved && isEndObserved && until === from)
    return `${STATE_LABELS[state]} at the last probe before ${shortTime(to)}`;
  const since = earliest < from ? ` (began after ${shortTime(earliest)})` : '';
  return `${STATE_LABELS[state]} from ${shortTime(from)}${since} to ${shortTime(to)}`;
}

function gradientId(before: MemberState, after: MemberState): string {
  return `lt-g-${before}-${after}`;
}

export function renderGradientDefinitions(lanes: readonly Swimlane[]): string {
  const pairs = new Map<string, readonly [MemberState, MemberState]>();
  for (const { segments } of lanes) {
    for (const [index, { state }] of segments.entries()) {
      const before = segments[index - 1];
      if (before !== undefined) pairs.set(gradientId(before.state, state), [before.state, state]);
    }
  }
  return [...pairs]
    .map(
      ([id, [before, after]]) =>
        `<linearGradient id="${id}"><stop offset="0" class="lt-g-${before}"/><stop offset="1" class="lt-g-${after}"/></linearGradient>`,
    )
    .join('');
}
