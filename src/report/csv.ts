/**
 * A timeline as CSV (RFC 4180) for a spreadsheet: one row per entry. Pure. A cell that a spreadsheet would take for a formula
 * begins with an apostrophe, and so does one that began with an apostrophe; `uncell` takes it away again.
 */
import type { OrderedEntry } from '../domain/timeline/timeline-order.ts';
import { toVisibleLine, toVisibleLines } from '../domain/common/escape-text.ts';
import type { ReportSubject } from '../domain/incident/report-subject.ts';
import { formatReportEntryText } from '../messages/report/common.ts';
import { isoTime } from '../messages/cards/values.ts';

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

/** Without it, Excel on Windows shows `BÃ¼ro`. Programs that split by column need none, so there is one only where it matters. */
const BOM = '\ufeff';

export function renderCsvReport({ entries }: ReportSubject): string {
  const text = [CSV_COLUMNS, ...entries.map(toRow)].map((row) => `${row.map(escapeCell).join(',')}\r\n`).join('');
  return /^\p{ASCII}*$/u.test(text) ? text : `${BOM}${text}`;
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

/** Also what stands behind blanks, in full width, or behind a `;`, where many spreadsheets split. */
const FORMULA_CHARS = '=+\\-@|%＝＋－＠';
const FORMULA = new RegExp(`^[\\s']*[${FORMULA_CHARS}]|^'|;[\\s']*[${FORMULA_CHARS}]`, 'u');
const SPLIT = new RegExp(`;(?=[\\s']*[${FORMULA_CHARS}])`, 'gu');
const SPLIT_SAFE = new RegExp(`;'(?=[\\s']*[${FORMULA_CHARS}])`, 'gu');

function escapeCell(text: string): string {
  const safe = FORMULA.test(text) ? `'${text.replace(SPLIT, ";'")}` : text;
  return /[",\r\n;]|^\s|\s$/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

/** A cell's text as it was, from what a CSV reader gives. */
export function unescapeCell(text: string): string {
  return text.startsWith("'") ? text.slice(1).replace(SPLIT_SAFE, ';') : text;
}
