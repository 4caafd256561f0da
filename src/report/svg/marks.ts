/**
 * Draws each timeline entry as a mark in its row, with the entry's text as a tooltip. Entry kinds differ in shape as
 * well as in color.
 */
import type { TimelineEntry, TimelineKind } from '../../domain/timeline/timeline.ts';
import { escapeXml } from '../escape-xml.ts';
import { getKindGroup, formatReportEntryText } from '../../messages/report/common.ts';
import { renderShape, type MarkPosition, type Shape } from './shapes.ts';
import { isoTime } from '../../text/time.ts';
import { CHART_MESSAGES } from '../../messages/report/page.ts';

export type ChartRow = 'incident' | 'finding' | 'run' | 'approval' | 'note' | 'member';

/** Returns the chart row for an entry. `hasLane` is true if the entry's member has a swimlane. */
export function getChartRow(entry: TimelineEntry, hasLane: boolean): ChartRow {
  // A monitoring alert has the same timestamp as its finding and would hide that mark in the findings row.
  if (entry.kind === 'watch-said') return 'note';
  const group = getKindGroup(entry.kind);
  if (group === 'step' || group === 'member') return hasLane ? 'member' : 'run';
  return group === 'other' ? 'finding' : group;
}

interface MarkSymbol {
  readonly shape: Shape;
  /**
   * The legend label, shared by all entry kinds with this shape. Null if the swimlane or a nearby label already
   * explains the mark.
   */
  readonly label: string | null;
}

const FAILURE: MarkSymbol = { shape: 'cross', label: CHART_MESSAGES.ended() };
const SUCCESS: MarkSymbol = { shape: 'check', label: 'approved, verified' };
const FLAG: MarkSymbol = { shape: 'flag', label: 'incident' };
const STEP: MarkSymbol = { shape: 'tick', label: 'step' };
const START: MarkSymbol = { shape: 'play', label: CHART_MESSAGES.started() };

const SYMBOLS: Readonly<Record<TimelineKind, MarkSymbol>> = {
  'incident-opened': FLAG,
  'incident-acknowledged': FLAG,
  'incident-mitigated': FLAG,
  'incident-resolved': FLAG,
  'incident-reopened': FLAG,
  'incident-lead': FLAG,
  'incident-worsened': FLAG,
  'incident-deescalated': FLAG,
  'finding-appeared': { shape: 'up', label: 'finding appeared' },
  'finding-cleared': { shape: 'down', label: 'finding cleared' },
  'watch-said': { shape: 'eye', label: CHART_MESSAGES.monitoringAlert() },
  'not-seen': { shape: 'gap', label: CHART_MESSAGES.monitoringGap() },
  'status-read': { shape: 'dot', label: 'status checked' },
  'lockstep-started': { shape: 'power', label: 'Lockstep started' },
  'plan-drafted': { shape: 'ring', label: 'plan created' },
  'run-started': START,
  'run-resumed': START,
  'run-paused': { shape: 'pause', label: 'paused' },
  'run-ended': { shape: 'stop', label: 'run ended' },
  'approval-asked': { shape: 'diamond', label: 'approval requested' },
  'approval-given': SUCCESS,
  verified: SUCCESS,
  'approval-refused': FAILURE,
  rejected: FAILURE,
  expired: FAILURE,
  'run-stale': FAILURE,
  'verify-failed': FAILURE,
  'abort-asked': FAILURE,
  'plan-refused': FAILURE,
  'step-failed': FAILURE,
  'step-unknown': { shape: 'query', label: 'outcome unknown' },
  note: { shape: 'bubble', label: 'note' },
  'revision-changed': { shape: 'arrow', label: 'revision changed' },
  'step-started': STEP,
  'step-done': STEP,
  'member-state': { shape: 'edge', label: null },
};

/** Returns the symbol for an entry kind. Unknown kinds, written by another Lockstep version, get an unlabeled tick. */
function getSymbol(kind: TimelineKind): MarkSymbol {
  const symbols: Readonly<Partial<Record<string, MarkSymbol>>> = SYMBOLS;
  return symbols[kind] ?? { shape: 'tick', label: null };
}

export function getShape(kind: TimelineKind): Shape {
  return getSymbol(kind).shape;
}

/** Lists the distinct legend symbols for the given entry kinds, in the order of `SYMBOLS`. */
export function listLegendSymbols(
  kinds: ReadonlySet<string>,
): readonly { readonly shape: Shape; readonly label: string }[] {
  const found = new Map<Shape, string>();
  for (const [kind, { shape, label }] of Object.entries(SYMBOLS)) {
    if (label !== null && kinds.has(kind)) found.set(shape, label);
  }
  return [...found].map(([shape, label]) => ({ shape, label }));
}

interface Mark {
  readonly entry: TimelineEntry;
  readonly shape: Shape;
  readonly place: MarkPosition;
}

export function renderMark({ entry, shape, place }: Mark): string {
  const title = `#${entry.sequence} ${isoTime(entry.happenedAt)} ${formatReportEntryText(entry)}`;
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
