/**
 * Draws a timeline entry as a mark in its row, with the entry's text as a tooltip. Only the entries that tell the story
 * have a symbol. The others are ticks in the row `log`.
 */
import { isHealthyKind } from '../../domain/finding/finding.ts';
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import { MINUTE_MS } from '../../domain/time/units.ts';
import { isByLockstep, type TimelineEntry, type TimelineKind } from '../../domain/timeline/timeline.ts';
import { formatLogText, formatReportEntryText } from '../../messages/report/common.ts';
import { CHART_MESSAGES } from '../../messages/report/page.ts';
import { isoTime } from '../../text/time.ts';
import { escapeXml } from '../escape-xml.ts';
import { renderShape, type MarkPosition, type Shape } from './shapes.ts';

export type ChartRow = 'incident' | 'finding' | 'run' | 'approval' | 'note' | 'log' | 'member';

export interface MarkSymbol {
  readonly shape: Shape;
  readonly row: ChartRow;
  /** The legend's label, shared by all entry kinds with this shape. Null if the row's label explains the mark. */
  readonly label: string | null;
}

const TICK: MarkSymbol = { shape: 'tick', row: 'log', label: null };
const FLAG: MarkSymbol = { shape: 'flag', row: 'incident', label: null };
const REFUSAL: MarkSymbol = { shape: 'cross', row: 'approval', label: CHART_MESSAGES.failed() };
const FAILURE: MarkSymbol = { ...REFUSAL, row: 'run' };

const SYMBOLS: Readonly<Partial<Record<TimelineKind, MarkSymbol>>> = {
  'incident-opened': FLAG,
  'incident-acknowledged': FLAG,
  'incident-mitigated': FLAG,
  'incident-resolved': FLAG,
  'incident-reopened': FLAG,
  'finding-appeared': { shape: 'up', row: 'finding', label: 'finding appeared' },
  'finding-cleared': { shape: 'down', row: 'finding', label: 'finding cleared' },
  'not-seen': { shape: 'gap', row: 'finding', label: CHART_MESSAGES.monitoringGap() },
  'approval-given': { shape: 'check', row: 'approval', label: 'approved' },
  rejected: REFUSAL,
  expired: REFUSAL,
  'verify-failed': FAILURE,
  'step-failed': { ...FAILURE, row: 'member' },
  'run-paused': { shape: 'pause', row: 'run', label: 'paused' },
  note: { shape: 'bubble', row: 'note', label: 'note' },
  'revision-changed': { shape: 'arrow', row: 'member', label: 'revision changed' },
};

export function getSymbol(entry: TimelineEntry, subject: ReportSubject): MarkSymbol {
  return isToldElsewhere(entry, subject) ? TICK : (SYMBOLS[entry.kind] ?? TICK);
}

/** Whether a lane, a bar or a neighboring flag already shows what the entry says. */
function isToldElsewhere(entry: TimelineEntry, { incident, problems }: ReportSubject): boolean {
  const { kind, finding, happenedAt } = entry;
  if (kind === 'note') return isByLockstep(entry);
  if (kind === 'incident-mitigated') return (incident?.resolved?.at ?? Infinity) - happenedAt < MINUTE_MS;
  if (kind !== 'finding-appeared' && kind !== 'finding-cleared') return false;
  return isHealthyKind(finding) || problems.some((row) => incident !== null || row.kind === finding);
}

/** Lists each of these symbols that has a label once, in the order of `SYMBOLS`. */
export function listLegendSymbols(
  used: readonly MarkSymbol[],
): readonly { readonly shape: Shape; readonly label: string }[] {
  const shapes = new Set(used.map(({ shape }) => shape));
  const found = new Map<Shape, string>();
  for (const { shape, label } of Object.values(SYMBOLS)) {
    if (label !== null && shapes.has(shape)) found.set(shape, label);
  }
  return [...found].map(([shape, label]) => ({ shape, label }));
}

export interface Mark {
  readonly entry: TimelineEntry;
  readonly shape: Shape;
  readonly place: MarkPosition;
}

export function renderMark({ entry, shape, place }: Mark): string {
  const title = `#${entry.sequence} ${isoTime(entry.happenedAt)} ${formatReportEntryText({ text: formatLogText(entry) })}`;
  return `<g data-entry="${entry.sequence}" data-at="${isoTime(entry.happenedAt)}"><title>${escapeXml(title)}</title>${renderShape(shape, place)}</g>`;
}

/** Draws marks for raster output: omits tooltips and skips marks that would cover the same pixels. */
export function renderRasterMarks(marks: readonly Mark[]): readonly string[] {
  const drawnKeys = new Set<string>();
  return marks.flatMap(({ shape, place }) => {
    const key = `${shape} ${Math.round(place.x)} ${place.y}`;
    if (drawnKeys.has(key)) return [];
    drawnKeys.add(key);
    return [renderShape(shape, place)];
  });
}
