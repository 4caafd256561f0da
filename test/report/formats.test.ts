/** All export formats of a timeline contain the same entries, and each format has its documented structure. */
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { buildReportFileName, renderReport, REPORT_FORMATS, TEXT_FORMATS } from '../../src/report/formats.ts';
import { REPORT_SCHEMA } from '../../src/report/schema.ts';
import type { ReportSubject } from '../../src/domain/incident/report-subject.ts';
import { sampleSubject } from '../support/records/incident-sample.ts';
import { READERS } from './readers.ts';
import { findNodes, anEntry, aSubject, readCsv, readMarkup, textContent, type ExportedEntry } from './subjects.ts';

const SUBJECT = sampleSubject();

function expectedEntries(subject: ReportSubject): readonly ExportedEntry[] {
  return subject.entries.map(({ entry }) => ({
    id: entry.sequence,
    at: new Date(entry.happenedAt).toISOString().slice(0, 19),
    text: entry.text,
  }));
}

describe('a timeline in every format', () => {
  test('uses a sample incident with at least 400 entries, five members and two runs', () => {
    expect(SUBJECT.entries.length).toBeGreaterThanOrEqual(400);
    expect(SUBJECT.members).toHaveLength(5);
    expect(SUBJECT.runs.map(({ state }) => state)).toEqual(['aborted', 'succeeded']);
  });

  test.each(TEXT_FORMATS)('%s lists every entry in chronological order with its time and text', (format) => {
    expect(READERS[format](renderReport(SUBJECT, format))).toEqual(expectedEntries(SUBJECT));
  });

  test.each(TEXT_FORMATS)('%s is valid for an empty timeline', (format) => {
    expect(READERS[format](renderReport(aSubject([]), format))).toEqual([]);
  });

  test('places a backdated entry at the time it happened and marks it as recorded later', () => {
    const late = anEntry({ sequence: 2, happenedAt: anEntry().happenedAt - 600_000, text: 'Earlier.' });
    const subject = aSubject([anEntry(), late]);
    expect(subject.entries.map(({ entry }) => entry.sequence)).toEqual([2, 1]);
    for (const format of ['md', 'html'] as const)
      expect(renderReport(subject, format)).toContain('recorded 10 min later');
    expect(readCsv(renderReport(subject, 'csv'))[1]?.[4]).toBe('600000');
  });

  test('starts CSV with a byte-order mark only for non-ASCII text, which Excel on Windows would otherwise garble', () => {
    expect(renderReport(aSubject([anEntry({ text: 'The rack in the Büro.' })]), 'csv')).toMatch(/^\ufeffsequence,/);
    expect(renderReport(aSubject([anEntry()]), 'csv')).toMatch(/^sequence,/);
  });

  test('renders a CSV of 10 million characters, of which only the last row has one beyond ASCII', () => {
    const entries = Array.from({ length: 5_000 }, (_, at) => anEntry({ sequence: at + 1, text: 'a'.repeat(2_000) }));
    const csv = renderReport(aSubject([...entries, anEntry({ sequence: 5_001, text: '…' })]), 'csv');
    expect([csv[0], csv.split('\r\n').length]).toEqual(['\ufeff', 5_003]);
  });
});

describe('the JSON export', () => {
  const schema = z.fromJSONSchema(REPORT_SCHEMA);

  test.each([
    ['an incident', SUBJECT],
    ['an empty timeline', aSubject([])],
    ['one entry', aSubject([anEntry()])],
    [
      'everything',
      aSubject([anEntry({ kind: 'member-state', state: 'serving' })], {
        kind: 'everything',
        name: 'everything',
        cluster: null,
      }),
    ],
  ])('matches the schema for %s', (_name, subject) => {
    const value: unknown = JSON.parse(renderReport(subject, 'json'));
    expect(schema.safeParse(value).error).toBeUndefined();
  });

  test.each([
    ['an extra field', { extra: 1 }],
    ['another version', { version: 2 }],
    ['an entry without its hash', { entries: [{ sequence: 1 }] }],
  ])('fails schema validation with %s', (_name, part) => {
    const value: object = JSON.parse(renderReport(SUBJECT, 'json'));
    expect(schema.safeParse({ ...value, ...part }).success).toBe(false);
  });
});

describe('the HTML export', () => {
  const page = renderReport(SUBJECT, 'html');

  test('loads no external resources', () => {
    const root = readMarkup(page, true);
    const externalReferences = findNodes(root, ({ attributes }) =>
      Object.entries(attributes).some(
        ([key, value]) => /^(?:src|srcset|action|poster|data)$/.test(key) || (key === 'href' && !value.startsWith('#')),
      ),
    );
    expect(externalReferences).toEqual([]);
    expect(
      findNodes(root, ({ name }) => ['link', 'iframe', 'img', 'object', 'base', 'use', 'image'].includes(name)),
    ).toEqual([]);
    expect(page).not.toMatch(/@import|url\((?!#)/);
    expect(page).toContain("default-src 'none'");
  });

  test('prints compactly, with no dates for a single day, no controls and a table header on each page', () => {
    const findTimelineTable = (subject: ReportSubject) =>
      findNodes(
        readMarkup(renderReport(subject, 'html'), true),
        ({ attributes }) => attributes['id'] === 'timeline',
      )[0];
    expect(findTimelineTable(SUBJECT)?.attributes['class']).toBe('one-day');
    const twoDays = [anEntry(), anEntry({ sequence: 2, happenedAt: anEntry().happenedAt + 86_400_000 })];
    expect(findTimelineTable(aSubject(twoDays))?.attributes).not.toHaveProperty('class');
    const printStyles = page.slice(page.indexOf('@media print{:root'));
    for (const rule of [
      '.one-day .d{display:none}',
      'form{display:none!important}',
      'thead{display:table-header-group}',
    ])
      expect(printStyles).toContain(rule);
  });

  test('can be filtered by member and kind, and shows every entry without JavaScript', () => {
    const root = readMarkup(page, true);
    const [form] = findNodes(root, ({ name }) => name === 'form');
    expect(form?.attributes).toHaveProperty('hidden');
    expect(findNodes(form ?? root, ({ name }) => name === 'option').map(textContent)).toEqual([
      'all',
      'none (cluster-wide)',
      'm1',
      'm2',
      'm3',
      'm4',
      'm5',
    ]);
    expect(
      findNodes(form ?? root, ({ attributes }) => attributes['name'] === 'kind').map(
        ({ attributes }) => attributes['value'],
      ),
    ).toContain('step');
    expect(findNodes(root, ({ name, attributes }) => name === 'tr' && 'hidden' in attributes)).toEqual([]);
  });
});

test('export file names are valid on every platform', () => {
  for (const format of REPORT_FORMATS) {
    expect(buildReportFileName({ name: 'prod.example', madeAt: 0 }, format)).toBe(
      `timeline-prod.example-19700101-000000.${format}`,
    );
  }
  expect(buildReportFileName({ name: '../x y', madeAt: 0 }, 'md')).toMatch(/^[A-Za-z0-9._-]+$/);
});
