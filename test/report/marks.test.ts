/** The symbols of the timeline chart: only what tells the story has one, and the legend explains it. */
import { expect, test } from 'vitest';
import { TIMELINE_KINDS, type TimelineKind } from '../../src/domain/timeline/timeline.ts';
import { getSymbol, listLegendSymbols } from '../../src/report/svg/marks.ts';
import { renderSvgReport } from '../../src/report/svg/chart.ts';
import { sampleSubject } from '../support/records/incident-sample.ts';
import { anEntry, aSubject } from './subjects.ts';

const findSymbol = (kind: TimelineKind) => getSymbol(anEntry({ kind, actor: 'Ada' }), aSubject([]));

function renderChart(kind: TimelineKind): string {
  return renderSvgReport(aSubject([anEntry({ kind, actor: 'Ada' })]), 'light');
}

test.each(TIMELINE_KINDS)('the mark of %s is explained by the legend, or by the name of its row', (kind) => {
  const { label, row } = findSymbol(kind);
  expect(label !== null || row === 'log' || row === 'incident').toBe(true);
  expect(renderChart(kind)).toContain(`>${label ?? row}</text>`);
});

test("an incident's chart has no symbol for steps, findings or Lockstep's own notes", () => {
  const subject = sampleSubject();
  const symbols = subject.entries.map(({ entry }) => getSymbol(entry, subject));
  expect(listLegendSymbols(symbols).map(({ label }) => label)).toMatchInlineSnapshot(`
    [
      "gap in monitoring",
      "approved",
      "rejected, expired, failed",
      "paused",
      "note",
      "revision changed",
    ]
  `);
  const marks = renderSvgReport(subject, 'auto', 'embedded').match(/data-entry=/g);
  expect(marks).toHaveLength(symbols.filter(({ row }) => row !== 'log').length);
  expect(marks?.length).toBeLessThan(25);
});

test('a healthy cluster is not drawn as a finding', () => {
  const render = (finding: 'in-step' | 'quorum-lost'): string =>
    renderSvgReport(aSubject([anEntry({ kind: 'finding-appeared', finding })]), 'light');
  expect(render('quorum-lost')).toContain('class="lt-bad"');
  expect(render('in-step')).not.toContain('class="lt-bad"');
  expect(render('in-step')).not.toContain('finding appeared');
});

test('symbols and legend labels correspond one to one', () => {
  const symbols = TIMELINE_KINDS.flatMap((kind) => listLegendSymbols([findSymbol(kind)]));
  const pairs = new Set(symbols.map(({ shape, label }) => `${shape} ${label}`));
  expect(pairs.size).toBe(new Set(symbols.map(({ shape }) => shape)).size);
  expect(pairs.size).toBe(new Set(symbols.map(({ label }) => label)).size);
});

test('the legend lists each symbol in use once', () => {
  const symbols = (['expired', 'note', 'rejected'] as const).map(findSymbol);
  expect(listLegendSymbols(symbols).map(({ label }) => label)).toEqual(['rejected, expired, failed', 'note']);
});

test('an entry kind from another Lockstep version is drawn but omitted from the legend', () => {
  const kind = 'moon-phase' as TimelineKind;
  expect(findSymbol(kind).shape).toBe('tick');
  expect(listLegendSymbols([findSymbol(kind)])).toEqual([]);
  expect(renderChart(kind)).toContain('data-entry="1"');
});
