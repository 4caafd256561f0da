/**
 * Untrusted text must stay plain text in every export format: it is read back as written and cannot break the
 * surrounding structure.
 */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { toVisibleLine, toVisibleLines } from '../../src/domain/common/escape-text.ts';
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';
import { CSV_COLUMNS, unescapeCell } from '../../src/report/csv.ts';
import { renderReport } from '../../src/report/formats.ts';
import { renderSvgReport } from '../../src/report/svg/chart.ts';
import { createIncident } from '../../src/domain/incident/incident.ts';
import { requireIncidentId } from '../../src/domain/common/ids.ts';
import { NOW } from '../support/observation/observation.ts';
import {
  findNodes,
  anEntry,
  aSubject,
  M1,
  PROD,
  readCsv,
  readMarkdownRows,
  readMarkup,
  textContent,
} from './subjects.ts';

const ATTACKS = [
  '=HYPERLINK("http://e")',
  '+1',
  '-1+1',
  '@SUM(A1)',
  '\t=1',
  ' =1',
  'a;=1',
  "';'=1",
  '|calc',
  '＝1',
  '</title><script>alert(1)</script>',
  '" onload="alert(1)',
  "' x='",
  ']]>',
  '<!-- -->',
  '&lt;&#0;&amp',
  '| a | b |',
  '\\| x',
  '[x](http://e "y")',
  '![x](http://e)',
  '```\n# out\n```',
  '~~~',
  '<details>',
  '# head',
  '- item',
  '1. one',
  'http://evil.example www.evil.example a@b.c @team #1',
  'a\r\nb\u2028c\u2029d',
  '\u202e\u0000\u001b[31m\ud800\uffff\ufffe',
  '$x$ $$y$$',
];

const HEADINGS = [
  'Summary',
  'Cause',
  'Follow-ups',
  'Impact',
  'Events',
  'Still open',
  'Member downtime',
  'Milestones',
  'Timeline',
  'Commands run',
];

const hostile = fc.oneof(
  { weight: 3, arbitrary: fc.constantFrom(...ATTACKS) },
  fc.string({ unit: 'binary' }),
  fc
    .array(fc.constantFrom(...`=+-@;'"\\|\`<>&#*_[]()!~$\n\r\t ,.1a:/`.split('')), { maxLength: 20 })
    .map((chars) => chars.join('')),
);

const entry: fc.Arbitrary<TimelineEntry> = fc
  .record({ text: hostile, actor: hostile, evidence: hostile, author: hostile, link: hostile, named: fc.boolean() })
  .map(({ named, ...part }) => anEntry({ ...part, member: named ? M1 : null }));
const entries = fc
  .array(entry, { maxLength: 5 })
  .map((list) => list.map((each, index) => ({ ...each, sequence: index + 1, happenedAt: NOW + index * 1000 })));

const lines = (text: string | null): string => toVisibleLines(text ?? '').join('\n');
/** Replaces U+FFFE and U+FFFF, which XML cannot represent even as character references. */
const inXml = (text: string): string => text.replace(/[\ufffe\uffff]/g, '\ufffd');

function subjectWith(list: readonly TimelineEntry[], title: string): ReturnType<typeof aSubject> {
  const incident = createIncident({
    id: requireIncidentId('iaaaaaa'),
    cluster: PROD,
    title,
    severity: 'major',
    origin: 'person',
    place: { platform: 'console', channel: 'here', thread: null },
    opened: { at: NOW, by: title },
  });
  const writeUp = { cause: title, followUps: [{ text: title, owner: title }], saved: { at: NOW, by: title } };
  return aSubject(list, {
    kind: 'incident',
    name: incident.id,
    incident: { ...incident, lead: title, summary: title, writeUp },
  });
}

describe('with arbitrary text', () => {
  test('CSV round-trips the text, and no cell starts like a formula', () => {
    fc.assert(
      fc.property(entries, (list) => {
        const rows = readCsv(renderReport(aSubject(list), 'csv'));
        expect(rows).toHaveLength(list.length + 1);
        for (const row of rows) {
          expect(row).toHaveLength(CSV_COLUMNS.length);
          for (const cell of row) {
            expect(cell).not.toMatch(/^\s*[=+\-@|%＝＋－＠]/);
            expect(cell).not.toMatch(/;\s*[=+\-@＝＋－＠]/);
          }
        }
        const read = rows
          .slice(1)
          .map((row) =>
            ['actor', 'text', 'evidence', 'author', 'link'].map((name) =>
              unescapeCell(row[CSV_COLUMNS.findIndex((each) => each === name)] ?? ''),
            ),
          );
        expect(read).toEqual(
          list.map(({ actor, text, evidence, author, link }) => [
            toVisibleLine(actor),
            toVisibleLine(text),
            lines(evidence),
            toVisibleLine(author ?? ''),
            toVisibleLine(link ?? ''),
          ]),
        );
      }),
    );
  });

  test('Markdown keeps one row of six cells per entry, without markup', () => {
    fc.assert(
      fc.property(entries, hostile, (list, title) => {
        const rows = readMarkdownRows(renderReport(subjectWith(list, title), 'md'));
        expect(rows.map((row) => row.length)).toEqual(list.map(() => 6));
        expect(rows.map((row) => [row[2], row[4]])).toEqual(
          list.map(({ actor, text }) => [toVisibleLine(actor).trim(), toVisibleLine(text).trim()]),
        );
      }),
    );
  });

  test('Markdown has no injected headings outside code fences', () => {
    fc.assert(
      fc.property(entries, hostile, (list, title) => {
        const report = renderReport(subjectWith(list, title), 'md');
        const headings = outsideFences(report).filter((line) => /^#+ /.test(line));
        expect(HEADINGS.map((name) => `## ${name}`)).toEqual(expect.arrayContaining(headings.slice(1)));
        expect(new Set(headings).size).toBe(headings.length);
      }),
    );
  });

  test('HTML is well-formed, has no injected scripts and round-trips the text', () => {
    fc.assert(
      fc.property(entries, hostile, (list, title) => {
        const root = readMarkup(renderReport(subjectWith(list, title), 'html'), true);
        expect(findNodes(root, ({ name }) => name === 'script')).toHaveLength(1);
        expect(
          findNodes(root, ({ attributes }) => Object.keys(attributes).some((key) => key.startsWith('on'))),
        ).toEqual([]);
        expect(findNodes(root, ({ attributes }) => attributes['class'] === 'x').map(textContent)).toEqual(
          list.map(({ text }) => inXml(toVisibleLine(text))),
        );
        expect(findNodes(root, ({ name }) => name === 'pre').map(textContent)).toEqual(
          list.filter(({ evidence }) => (evidence ?? '').trim() !== '').map(({ evidence }) => inXml(lines(evidence))),
        );
      }),
    );
  });

  test('SVG is well-formed and round-trips the text', () => {
    fc.assert(
      fc.property(
        entries,
        hostile,
        fc.constantFrom('light' as const, 'dark' as const, 'auto' as const),
        (list, title, theme) => {
          const root = readMarkup(renderSvgReport(subjectWith(list, title), theme));
          const marks = findNodes(root, ({ attributes }) => 'data-entry' in attributes);
          expect(marks.map((mark) => textContent(mark).replace(/^#\d+ \S+ /, ''))).toEqual(
            list.map(({ text }) => inXml(toVisibleLine(text))),
          );
          expect(findNodes(root, ({ name }) => !ALLOWED_SVG_ELEMENTS.has(name)).map(({ name }) => name)).toEqual(['']);
        },
      ),
    );
  });
});

test.each([
  ['elements closed in the wrong order', () => readMarkup('<a><b></a></b>')],
  ['an unescaped < in markup', () => readMarkup('<a>1 < 2</a>')],
  ['an invalid entity', () => readMarkup('<a>R&D</a>')],
  ['a quote inside an unquoted cell', () => readCsv('a"b\r\n')],
  ['a line break inside an unquoted cell', () => readCsv('a\nb\r\n')],
  [
    'an unescaped asterisk in a Markdown cell',
    () => readMarkdownRows('## Timeline\n\n| 1 | 2 | a*b* |\n## Commands run\n'),
  ],
])('the test parsers reject %s', (_name, read) => {
  expect(read).toThrow();
});

test('quoted evidence cannot close its code fence', () => {
  const report = renderReport(aSubject([anEntry({ evidence: '```\n# not a heading' })]), 'md');
  expect(report).toContain('````text\n```\n# not a heading\n````');
});

test('the export does not depend on the order or duplication of the input entries', () => {
  const list = [
    anEntry({ sequence: 1, text: 'first' }),
    anEntry({ sequence: 2, happenedAt: NOW - 300_000, text: 'late' }),
    anEntry({ sequence: 3, corrects: 1, text: 'corrected' }),
    anEntry({ sequence: 4, kind: 'member-state', member: M1, state: 'waiting', text: 'm1 waits', since: NOW - 1000 }),
  ];
  const expected = ['md', 'csv', 'html', 'svg'].length;
  const baseline = allFormats(list);
  expect(baseline).toHaveLength(expected);
  const shuffled = fc.array(fc.constantFrom(...list), { maxLength: 8 }).map((duplicates) => [...duplicates, ...list]);
  fc.assert(
    fc.property(shuffled, fc.array(fc.nat(), { minLength: 12, maxLength: 12 }), (copies, keys) => {
      const mixed = copies.map((each, index) => ({ each, key: keys[index] ?? 0 })).sort((a, b) => a.key - b.key);
      expect(allFormats(mixed.map(({ each }) => each))).toEqual(baseline);
    }),
  );
});

const ALLOWED_SVG_ELEMENTS = new Set([
  'svg',
  'title',
  'desc',
  'style',
  'defs',
  'pattern',
  'linearGradient',
  'stop',
  'rect',
  'path',
  'text',
  'g',
]);

function allFormats(list: readonly TimelineEntry[]): readonly string[] {
  const subject = aSubject(list, { head: null });
  return [
    renderReport(subject, 'md'),
    renderReport(subject, 'csv'),
    renderReport(subject, 'html'),
    renderSvgReport(subject),
  ];
}

function outsideFences(markdown: string): readonly string[] {
  let fence: string | null = null;
  return markdown.split('\n').filter((line) => {
    const ticks = /^(`{3,})/.exec(line)?.[1];
    if (fence !== null) {
      if (line === fence) fence = null;
      return false;
    }
    if (ticks !== undefined) fence = ticks;
    return fence === null;
  });
}
