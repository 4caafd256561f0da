/**
 * The report formats, with their display names, MIME types and renderers. The image adapter renders PNG from the SVG.
 */
import { renderCsvReport } from './csv.ts';
import { renderHtmlReport } from './html.ts';
import { renderJsonReport } from './json.ts';
import { renderMarkdownReport } from './markdown.ts';
import type { ReportSubject } from '../domain/incident/report-subject.ts';
import { type Rendering, toText } from './rendering.ts';
import { renderChart } from './svg/chart.ts';

export const TEXT_FORMATS = ['md', 'json', 'csv', 'html', 'svg'] as const;
export type TextFormat = (typeof TEXT_FORMATS)[number];
export const REPORT_FORMATS = [...TEXT_FORMATS, 'png'] as const;
export type ReportFormat = (typeof REPORT_FORMATS)[number];

export const REPORT_FORMAT_INFO: Readonly<Record<ReportFormat, { readonly name: string; readonly mime: string }>> = {
  md: { name: 'Markdown', mime: 'text/markdown' },
  json: { name: 'JSON', mime: 'application/json' },
  csv: { name: 'CSV', mime: 'text/csv' },
  html: { name: 'an HTML page', mime: 'text/html' },
  svg: { name: 'an SVG image', mime: 'image/svg+xml' },
  png: { name: 'a PNG image', mime: 'image/png' },
};

export const RENDERERS: Readonly<Record<TextFormat, (subject: ReportSubject) => Rendering>> = {
  md: renderMarkdownReport,
  json: renderJsonReport,
  csv: renderCsvReport,
  html: renderHtmlReport,
  svg: renderChart,
};

export function renderReport(subject: ReportSubject, format: TextFormat): string {
  return toText(RENDERERS[format](subject));
}

/**
 * Builds a file name such as `timeline-INCIDENT_ID-20261123-044000.md`. It uses only portable characters and includes
 * the time, so that successive exports get different names.
 */
export function buildReportFileName(
  { name, madeAt }: Pick<ReportSubject, 'name' | 'madeAt'>,
  format: ReportFormat,
): string {
  const stamp = new Date(madeAt)
    .toISOString()
    .slice(0, 19)
    .replace('T', '-')
    .replace(/[^0-9-]/g, '')
    .replace(/^(\d+)-(\d+)-(\d+)-/, '$1$2$3-');
  return `timeline-${name.replace(/[^A-Za-z0-9._-]+/g, '-').slice(0, 80)}-${stamp}.${format}`;
}
