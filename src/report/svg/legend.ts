/** Draws the legend for the colors, patterns, letters and shapes that appear in the chart. */
import { MEMBER_STATES, type MemberState } from '../../domain/cluster/member-state.ts';
import type { Swimlane } from '../../domain/incident/swimlanes.ts';
import { STATE_LABELS } from '../../messages/report/common.ts';
import { round, estimateTextWidth } from './frame.ts';
import { listLegendSymbols, type MarkSymbol } from './marks.ts';
import { renderHatch } from './hatch.ts';
import { STATE_LETTER } from './palette.ts';
import { renderShape } from './shapes.ts';
import { CHART_MESSAGES } from '../../messages/report/page.ts';

export interface Legend {
  readonly text: string;
  readonly bottom: number;
}

interface LegendInput {
  readonly lanes: readonly Swimlane[];
  readonly symbols: readonly MarkSymbol[];
  readonly y: number;
  readonly right: number;
}

export function renderLegend({ lanes, symbols, y, right }: LegendInput): Legend {
  const usedStates = new Set(lanes.flatMap(({ segments }) => segments.map(({ state }) => state)));
  const states = MEMBER_STATES.filter((state) => usedStates.has(state));
  const items = [
    ...states.map((state) => ({
      label: STATE_LABELS[state],
      sign: (x: number, at: number) => renderSwatch(state, x, at),
    })),
    ...buildTransitionItem(lanes),
    ...listLegendSymbols(symbols).map(({ shape, label }) => ({
      label: label,
      sign: (x: number, at: number) => renderShape(shape, { x: x + 11, y: at, height: 16 }),
    })),
  ];
  let [x, line] = [20, y];
  const parts = items.map(({ label, sign }) => {
    const width = 28 + estimateTextWidth(label, 11) + 18;
    if (x + width > right) [x, line] = [20, line + 24];
    const part = `${sign(x, line)}<text x="${round(x + 28)}" y="${line + 4}" class="lt-small lt-ink">${label}</text>`;
    x += width;
    return part;
  });
  return { text: parts.join('\n'), bottom: line + 10 };
}

function renderSwatch(state: MemberState, x: number, y: number): string {
  const rect = `x="${round(x)}" y="${y - 8}" width="22" height="16"`;
  const pattern = renderHatch(state, { x, y: y - 8, width: 22, height: 16 });
  const middle = round(x + 11);
  return `<rect ${rect} class="lt-${state}"/>${pattern}<rect x="${round(x + 6)}" y="${y - 7}" width="10" height="14" class="lt-${state}"/><text x="${middle}" y="${y + 4}" text-anchor="middle" class="lt-small lt-i-${state}">${STATE_LETTER[state]}</text>`;
}

function buildTransitionItem(
  lanes: readonly Swimlane[],
): readonly { label: string; sign: (x: number, y: number) => string }[] {
  for (const { segments } of lanes) {
    for (const [index, { state, earliest, from }] of segments.entries()) {
      const before = segments[index - 1];
      if (before === undefined || earliest >= from) continue;
      const fill = `url(#lt-g-${before.state}-${state})`;
      const sign = (x: number, y: number): string =>
        `<rect x="${round(x)}" y="${y - 8}" width="22" height="16" fill="${fill}"/>`;
      return [{ label: CHART_MESSAGES.changedBetween(), sign }];
    }
  }
  return [];
}
