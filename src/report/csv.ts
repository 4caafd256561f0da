/**
 * Renders a timeline as CSV (RFC 4180), one row per entry. To prevent formula injection, a cell that a spreadsheet
 * would evaluate is prefixed with an apostrophe, as is a cell that already starts with one. `unescapeCell` reverses
 * this.
 */
import type { OrderedEntry } from '../domain/timeline/timeline-order.ts';
import { toVisibleLine, toVisibleLines } from '../domain/common/escape-text.ts';
import type { ReportSubject } from '../domain/incident/report-subject.ts';
import { formatReportEntryText } from '../messages/report/common.ts';
import { isoTime } from '../text/time.ts';
import { listBatches, renderEntries, type Rendering, withDetails } from './rendering.ts';

export const CSV_COLUMNS = [
  'sequence',
  'happened_at',
  'since',
  'recorded_at',
  'late_ms',
  'kind',
  'cluster',
  'run',
  'incident',
  'member',
  'state',
  'finding',
  'members',
  'actor',
  'text',
  'evidence',
  'author',
  'link',
  'corrects',
  'corrected_by',
  'includes',
  'hash',
] as const;

/**
 * The byte order mark. Without it, Excel on Windows shows `Büro` as `BÃ¼ro`. Other tools do not need it, so it is added
 * only to non-ASCII output.
 */
const BOM = '\ufeff';

export function* renderCsvReport({ entries }: ReportSubject): Rendering {
  if (!(yield* isAscii(entries))) yield BOM;
  yield renderCells(CSV_COLUMNS);
  yield* renderEntries(entries, (entry) => renderCells(toRow(entry)));
}

function* isAscii(entries: readonly OrderedEntry[]): Rendering<boolean> {
  for (const batch of listBatches(entries)) {
    const cells = (yield* withDetails(batch)).flatMap(toRow);
    if (cells.some((cell) => /\P{ASCII}/u.test(cell))) return false;
  }
  return true;
}

function renderCells(cells: readonly string[]): string {
  return `${cells.map(escapeCell).join(',')}\r\n`;
}

function toRow({ entry, lateMs, correctedBy }: OrderedEntry): readonly string[] {
  return [
    String(entry.sequence),
    isoTime(entry.happenedAt),
    entry.since === undefined ? '' : isoTime(entry.since),
    isoTime(entry.recordedAt),
    lateMs === null ? '' : String(lateMs),
    entry.kind,
    entry.cluster ?? '',
    entry.run ?? '',
    entry.incident ?? '',
    entry.member ?? '',
    entry.state ?? '',
    entry.finding ?? '',
    (entry.members ?? []).join(' '),
    toVisibleLine(entry.actor),
    formatReportEntryText(entry),
    toVisibleLines(entry.evidence ?? '').join('\n'),
    toVisibleLine(entry.author ?? ''),
    toVisibleLine(entry.link ?? ''),
    entry.corrects === undefined ? '' : String(entry.corrects),
    correctedBy.join(' '),
    (entry.includes ?? []).join(' '),
    entry.hash,
  ];
}

/**
 * Characters that start a formula, including full-width forms. They also count after whitespace and after `;`, which
 * many spreadsheets treat as a separator.
 */
const FORMULA_CHARS = '=+\\-@|%＝＋－＠';
const FORMULA = new RegExp(`^[\\s']*[${FORMULA_CHARS}]|^'|;[\\s']*[${FORMULA_CHARS}]`, 'u');
const SPLIT = new RegExp(`;(?=[\\s']*[${FORMULA_CHARS}])`, 'gu');
const SPLIT_SAFE = new RegExp(`;'(?=[\\s']*[${FORMULA_CHARS}])`, 'gu');

function escapeCell(text: string): string {
  const safe = FORMULA.test(text) ? `'${text.replace(SPLIT, ";'")}` : text;
  return /[",\r\n;]|^\s|\s$/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

/** Restores the original text of a parsed CSV cell by removing the formula escaping. */
export function unescapeCell(text: string): string {
  return text.startsWith("'") ? text.slice(1).replace(SPLIT_SAFE, ';') : text;
}
