/** The symbols of the timeline chart: every kind of entry has a symbol that the legend explains. */
import { expect, test } from 'vitest';
import { TIMELINE_KINDS, type TimelineKind } from '../../src/domain/timeline/timeline.ts';
import { getShape, listLegendSymbols } from '../../src/report/svg/marks.ts';
import { renderSvgReport } from '../../src/report/svg/chart.ts';
import { anEntry, aSubject, M1 } from './subjects.ts';

function renderChart(kind: TimelineKind): string {
  const state = kind === 'member-state' ? { state: 'serving' as const, member: M1 } : {};
  return renderSvgReport(aSubject([anEntry({ kind, ...state })]), 'light');
}

// Member states are drawn as the swimlane itself, and the legend lists their colors separately.
test.each(TIMELINE_KINDS.filter((kind) => kind !== 'member-state'))(
  '%s has a symbol that the legend explains',
  (kind) => {
    const [symbol] = listLegendSymbols(new Set([kind]));
    expect(symbol?.shape).toBe(getShape(kind));
    expect(renderChart(kind)).toContain(`>${symbol?.label ?? '?'}</text>`);
  },
);

test('a healthy cluster is not drawn as a finding', () => {
  const render = (finding: 'in-step' | 'quorum-lost'): string =>
    renderSvgReport(aSubject([anEntry({ kind: 'finding-appeared', finding })]), 'light');
  expect(render('quorum-lost')).toContain('class="lt-bad"');
  expect(render('in-step')).not.toContain('class="lt-bad"');
  expect(render('in-step')).not.toContain('finding appeared');
});

test('symbols and legend labels correspond one to one', () => {
  const symbols = TIMELINE_KINDS.flatMap((kind) => listLegendSymbols(new Set([kind])));
  const pairs = new Set(symbols.map(({ shape, label }) => `${shape} ${label}`));
  expect(pairs.size).toBe(new Set(symbols.map(({ shape }) => shape)).size);
  expect(pairs.size).toBe(new Set(symbols.map(({ label }) => label)).size);
});

test('the legend lists each symbol in use once', () => {
  expect(
    listLegendSymbols(new Set<TimelineKind>(['verified', 'note', 'approval-given'])).map(({ label }) => label),
  ).toEqual(['approved, verified', 'note']);
});

test('an entry kind from another Lockstep version is drawn but omitted from the legend', () => {
  const kind = 'moon-phase' as TimelineKind;
  expect(getShape(kind)).toBe('tick');
  expect(listLegendSymbols(new Set([kind]))).toEqual([]);
  expect(renderChart(kind)).toContain('data-entry="1"');
});
