/** Parsers that extract the id, time and text of every timeline entry from each text export format. */
import { z } from 'zod';
import { CSV_COLUMNS, unescapeCell } from '../../src/report/csv.ts';
import type { TextFormat } from '../../src/report/formats.ts';
import { findNodes, readCsv, readMarkdownRows, readMarkup, textContent, type ExportedEntry } from './subjects.ts';

export const READERS: Readonly<Record<TextFormat, (text: string) => readonly ExportedEntry[]>> = {
  md: (text) =>
    readMarkdownRows(text).map((cells) => ({
      id: Number(cells[0]),
      at: (cells[1] ?? '').replace(' ', 'T').replace('Z', ''),
      text: cells[4] ?? '',
    })),
  json: (text) => {
    const { entries } = z
      .object({ entries: z.array(z.object({ sequence: z.int(), happenedAt: z.string(), text: z.string() })) })
      .parse(JSON.parse(text));
    return entries.map(({ sequence, happenedAt, text: entryText }) => ({
      id: sequence,
      at: happenedAt.slice(0, 19),
      text: entryText,
    }));
  },
  csv: (text) =>
    readCsv(text)
      .slice(1)
      .map((row) => ({
        id: Number(row[0]),
        at: (row[1] ?? '').slice(0, 19),
        text: unescapeCell(row[CSV_COLUMNS.indexOf('text')] ?? ''),
      })),
  html: (text) => {
    const [table] = findNodes(readMarkup(text, true), ({ attributes }) => attributes['id'] === 'timeline');
    if (table === undefined) throw new Error('the timeline table is missing');
    return findNodes(table, ({ attributes }) => /^e\d+$/.test(attributes['id'] ?? '')).map((row) => ({
      id: Number((row.attributes['id'] ?? '').slice(1)),
      at: (findNodes(row, ({ name }) => name === 'time')[0]?.attributes['datetime'] ?? '').slice(0, 19),
      text: findNodes(row, ({ attributes }) => attributes['class'] === 'x')
        .map(textContent)
        .join(''),
    }));
  },
  svg: (text) =>
    findNodes(readMarkup(text), ({ attributes }) => 'data-entry' in attributes).map((mark) => ({
      id: Number(mark.attributes['data-entry']),
      at: (mark.attributes['data-at'] ?? '').slice(0, 19),
      text: findNodes(mark, ({ name }) => name === 'title')
        .map(textContent)
        .join('')
        .replace(/^#\d+ \S+ /, ''),
    })),
};
