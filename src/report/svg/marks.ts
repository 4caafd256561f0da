/**
 * Entries as marks: each one is drawn once, in the row where it belongs, with its words as a title. Shapes tell kinds apart, not
 * colour alone. Pure.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { OrderedEntry } from '../../domain/timeline/timeline-order.ts';
import type { TimelineEntry, TimelineKind } from '../../domain/timeline/timeline.ts';
import { escapeXml } from '../escape-xml.ts';
import { getKindGroup, formatReportEntryText } from '../../messages/report/common.ts';
import { renderShape, type MarkPosition, type Shape } from './shapes.ts';
import { isoTime } from '../../messages/cards/values.ts';
import { CHART_MESSAGES } from '../../messages/report/page.ts';

export type ChartRow = 'incident' | 'finding' | 'run' | 'approval' | 'note' | 'member';

/** `hasLane`: its member has one. */
export function getChartRow(entry: TimelineEntry, hasLane: boolean): ChartRow {
  // At the moment of a finding that it is about, whose own sign it would hide.
  if (entry.kind === 'watch-said') return 'note';
  const group = getKindGroup(entry.kind);
  switch (group) {
    case 'incident':
    case 'finding':
    case 'approval':
    case 'note':
      return group;
    case 'run':
      return 'run';
    case 'step':
    case 'member':
      return hasLane ? 'member' : 'run';
    case 'other':
      return 'finding';
    default:
      return assertNever(group);
  }
}

interface MarkSymbol {
  readonly shape: Shape;
  /** What the legend says of it; null where the lane, or a word beside it, says it already. Kinds of one shape share their words. */
  readonly words: string | null;
}

const FAILURE: MarkSymbol = { shape: 'cross', words: CHART_MESSAGES.ended() };
const SUCCESS: MarkSymbol = { shape: 'check', words: 'approved, verified' };
const FLAG: MarkSymbol = { shape: 'flag', words: 'incident' };
const STEP: MarkSymbol = { shape: 'tick', words: 'step' };
const START: MarkSymbol = { shape: 'play', words: CHART_MESSAGES.started() };

const SYMBOLS: Readonly<Record<TimelineKind, MarkSymbol>> = {
  'incident-opened': FLAG,
  'incident-acknowledged': FLAG,
  'incident-mitigated': FLAG,
  'incident-resolved': FLAG,
  'incident-reopened': FLAG,
  'incident-lead': FLAG,
  'incident-worsened': FLAG,
  'finding-appeared': { shape: 'up', words: 'finding appeared' },
  'finding-cleared': { shape: 'down', words: 'finding gone' },
  'watch-said': { shape: 'eye', words: CHART_MESSAGES.monitoringAlert() },
  'not-seen': { shape: 'gap', words: CHART_MESSAGES.monitoringGap() },
  'status-read': { shape: 'dot', words: 'somebody looked' },
  'lockstep-started': { shape: 'power', words: 'Lockstep started' },
  'plan-drafted': { shape: 'ring', words: 'plan drafted' },
  'run-started': START,
  'run-resumed': START,
  'run-paused': { shape: 'pause', words: 'paused' },
  'run-ended': { shape: 'stop', words: 'run ended' },
  'approval-asked': { shape: 'diamond', words: 'approval asked' },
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
  'step-unknown': { shape: 'query', words: 'outcome unknown' },
  note: { shape: 'bubble', words: 'note' },
  'revision-changed': { shape: 'arrow', words: 'another revision' },
  'step-started': STEP,
  'step-done': STEP,
  'member-state': { shape: 'edge', words: null },
};

/** A kind that another version wrote is a tick without words. */
function getSymbol(kind: TimelineKind): MarkSymbol {
  const symbols: Readonly<Partial<Record<string, MarkSymbol>>> = SYMBOLS;
  return symbols[kind] ?? { shape: 'tick', words: null };
}

export function getShape(kind: TimelineKind): Shape {
  return getSymbol(kind).shape;
}

/** Each sign that occurs, once, in the order of the table. */
export function listLegendSymbols(
  kinds: ReadonlySet<string>,
): readonly { readonly shape: Shape; readonly words: string }[] {
  const found = new Map<Shape, string>();
  for (const [kind, { shape, words }] of Object.entries(SYMBOLS)) {
    if (words !== null && kinds.has(kind)) found.set(shape, words);
  }
  return [...found].map(([shape, words]) => ({ shape, words }));
}

export function renderMark({ entry }: OrderedEntry, place: MarkPosition): string {
  const title = `#${entry.sequence} ${isoTime(entry.happenedAt)} ${formatReportEntryText(entry)}`;
  return `<g data-entry="${entry.sequence}" data-at="${isoTime(entry.happenedAt)}"><title>${escapeXml(title)}</title>${renderShape(getShape(entry.kind), place)}</g>`;
}

/** For pixels: no words, and what would lie on the same pixels once. */
export function renderRasterMarks(
  marks: readonly { readonly entry: TimelineEntry; readonly place: MarkPosition }[],
): readonly string[] {
  const drawnKeys = new Set<string>();
  return marks.flatMap(({ entry, place }) => {
    const shape = getShape(entry.kind);
    const key = `${shape} ${Math.round(place.x)} ${place.y}`;
    if (drawnKeys.has(key)) return [];
    drawnKeys.add(key);
    return [renderShape(shape, place)];
  });
}
