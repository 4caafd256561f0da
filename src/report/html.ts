/**
 * Renders a report as a self-contained HTML page that loads no external resources. The page works from a local file, is
 * printable and supports keyboard navigation. Untrusted text is escaped, and the Content Security Policy allows only
 * the page's own script.
 */
import type { Run } from '../domain/run/run.ts';
import type { OrderedEntry } from '../domain/timeline/timeline-order.ts';
import { formatRunExplanation } from '../messages/runs/run.ts';
import { escapeXml as escape, escapeXmlLines } from './escape-xml.ts';
import { assertNever } from '../domain/common/assert-never.ts';
import type { Block, Section } from '../messages/report/blocks.ts';
import { layOutReport } from '../messages/report/layout.ts';
import { formatReportTitle } from '../messages/report/title.ts';
import { PAGE_SCRIPT, PAGE_STYLE, buildContentSecurityPolicy } from './html-page.ts';
import type { ReportSubject } from '../domain/incident/report-subject.ts';
import { joinLines, renderEntries, type Rendering, renderRuns } from './rendering.ts';
import { renderChart } from './svg/chart.ts';
import { listExecutedScripts } from './executed-scripts.ts';
import {
  formatEntryKind,
  getDisplayKind,
  getKindGroup,
  isOneDay,
  KIND_GROUPS,
  formatLogText,
  listEntryAnnotations,
  formatReportRunSummary,
  formatStepResult,
} from '../messages/report/common.ts';
import { isoTime, shortTime } from '../text/time.ts';
import { REPORT_PAGE, formatChainHeadFooter } from '../messages/report/page.ts';
import { getPackaging } from '../domain/observation/packaging.ts';

export function* renderHtmlReport(subject: ReportSubject): Rendering {
  const title = escape(formatReportTitle(subject));
  const { dateline, draftNotice, opening, tables, details } = layOutReport(subject);
  yield joinLines([
    '<!doctype html>',
    '<html lang="en">',
    '<head>',
    '<meta charset="utf-8">',
    `<meta http-equiv="Content-Security-Policy" content="${buildContentSecurityPolicy()}">`,
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    '<meta name="color-scheme" content="light dark">',
    '<meta name="referrer" content="no-referrer">',
    `<title>${title}</title>`,
    `<style>${PAGE_STYLE}</style>`,
    '</head>',
    '<body>',
    `<a class="skip" href="#timeline">${REPORT_PAGE.skip()}</a>`,
    `<header><h1>${title}</h1>${dateline === null ? '' : `<p>${escape(dateline)}</p>`}</header>`,
    '<main>',
    ...(draftNotice === null ? [] : [`<p class="draft">${escape(draftNotice)}</p>`]),
    '<div class="opening">',
    ...opening.flatMap(renderSection),
    '</div>',
  ]);
  yield `<figure aria-label="${REPORT_PAGE.chart()}">`;
  yield* renderChart(subject, 'auto', 'embedded');
  yield* renderChart(subject, 'auto', 'phone');
  yield joinLines([
    '</figure>',
    ...tables.flatMap(renderSection),
    openFold(REPORT_PAGE.details()),
    ...details.flatMap(renderSection),
    `<p><small>${formatChainHeadFooter(subject, (text) => `<code>${text}</code>`)}</small></p>`,
    '</details>',
    openFold(REPORT_PAGE.fullLog()),
  ]);
  yield* renderTimeline(subject);
  yield joinLines(['</details>', openFold(REPORT_PAGE.commands())]);
  if (subject.runs.length === 0) yield `<p>${REPORT_PAGE.noRun()}</p>\n`;
  yield* renderRuns(subject.runs, (run) => joinLines(renderCommands(run)));
  yield joinLines([
    '</details>',
    '</main>',
    `<footer><p>${REPORT_PAGE.generated(renderTime(subject.madeAt), escape(subject.generator))}</p></footer>`,
    `<script>${PAGE_SCRIPT}</script>`,
    '</body>',
    '</html>',
  ]);
}

function renderSection({ id, title, blocks }: Section): readonly string[] {
  const heading = `<h2 id="h-${id}">${title}</h2>`;
  return [
    `<section class="s-${id}" aria-labelledby="h-${id}">${heading}`,
    ...blocks.flatMap(renderBlock),
    '</section>',
  ];
}

function openFold(title: string): string {
  return `<details class="fold"><summary><h2>${title}</h2></summary>`;
}

function renderBlock(block: Block): readonly string[] {
  switch (block.kind) {
    case 'text':
      return [`<p>${escape(block.text)}</p>`];
    case 'remark':
      return [`<p><small>${escape(block.text)}</small></p>`];
    case 'list':
      return ['<ul>', ...block.items.map((item) => `<li>${escape(item)}</li>`), '</ul>'];
    case 'facts':
      return [
        '<dl>',
        ...block.facts.map(([label, value]) => `<div><dt>${escape(label)}</dt><dd>${escape(value)}</dd></div>`),
        '</dl>',
      ];
    case 'table':
      return renderTable(block.columns.map(escape), block.rows);
    default:
      return assertNever(block);
  }
}

/** On a phone, each cell shows its column's name instead of a header. */
function renderTable(columns: readonly string[], rows: readonly (readonly string[])[]): readonly string[] {
  const renderCell = (cell: string, index: number): string =>
    index === 0
      ? `<th scope="row">${escape(cell)}</th>`
      : `<td data-label="${columns[index] ?? ''}">${escape(cell)}</td>`;
  return [
    `<table class="rows"><thead><tr>${columns.map(renderColumnHeader).join('')}</tr></thead><tbody>`,
    ...rows.map((cells) => `<tr>${cells.map(renderCell).join('')}</tr>`),
    '</tbody></table>',
  ];
}

function* renderTimeline({ entries, members, range }: ReportSubject): Rendering {
  const kinds = new Set(entries.map(({ entry }) => getKindGroup(getDisplayKind(entry))));
  const shown = KIND_GROUPS.filter((kind) => kinds.has(kind));
  yield joinLines([
    '<form id="filter" hidden><fieldset><legend>Filter</legend>',
    `<label>Member <select id="member"><option value="">all</option><option value="-">${REPORT_PAGE.noMember()}</option>${members.map((name) => `<option>${escape(name)}</option>`).join('')}</select></label>`,
    ...shown.map(
      (kind) => `<label class="k"><input type="checkbox" name="kind" value="${kind}" checked> ${kind}</label>`,
    ),
    '<label>Search <input type="search" id="words" autocomplete="off"></label>',
    '<button type="reset">Reset</button></fieldset></form>',
    `<p id="count" role="status">${entries.length} ${entries.length === 1 ? 'entry' : 'entries'}.</p>`,
    '<div class="wide" tabindex="0" role="region" aria-label="Entries">',
    `<table id="timeline"${isOneDay(range) ? ' class="one-day"' : ''}><thead><tr>`,
    ...['#', 'Time', 'Kind', 'Actor', 'Member', 'Event'].map(renderColumnHeader),
    '</tr></thead><tbody>',
  ]);
  yield* renderEntries(entries, (ordered) => `${renderRow(ordered)}\n`);
  yield '</tbody></table></div>\n';
}

function renderColumnHeader(name: string): string {
  return `<th scope="col">${name}</th>`;
}

function renderRow(ordered: OrderedEntry): string {
  const { entry } = ordered;
  const group = getKindGroup(getDisplayKind(entry));
  const { author, link } = entry;
  const annotations = [
    ...listEntryAnnotations(ordered),
    ...(author === undefined ? [] : [`written by ${author}`]),
    ...(link === undefined ? [] : [link]),
  ].map((mark) => `<small>${escape(mark)}</small>`);
  const quoted =
    entry.evidence === null || entry.evidence.trim() === '' ? '' : `<pre>${escapeXmlLines(entry.evidence)}</pre>`;
  return [
    `<tr id="e${entry.sequence}" data-kind="${group}" data-member="${escape(entry.member ?? '-')}" class="g-${group}${entry.kind === 'finding-cleared' ? ' gone' : ''}">`,
    `<td class="n"><a href="#e${entry.sequence}">${entry.sequence}</a></td>`,
    `<td class="t">${renderRowTime(entry.happenedAt)}</td><td>${escape(formatEntryKind(getDisplayKind(entry)))}</td><td>${escape(entry.actor)}</td><td>${escape(entry.member ?? '')}</td>`,
    `<td><span class="x">${escape(formatLogText(entry))}</span>${annotations.join(' ')}${quoted}</td></tr>`,
  ].join('');
}

function renderCommands(run: Run): readonly string[] {
  const sent = listExecutedScripts(run).map(({ id, text, steps }) => {
    const members = steps.map(
      (step) =>
        `<li><strong>${escape(step.member)}</strong>: ${escape(formatStepResult(step, getPackaging(run.plan)))}</li>`,
    );
    const on = escape(steps.map(({ member }) => member).join(', '));
    return `<details><summary>${escape(id)} on ${on}</summary><ul>${members.join('')}</ul><pre>${escapeXmlLines(text)}</pre></details>`;
  });
  const reasonLines = run.reason === null ? [] : [`<p>Reason: ${escape(run.reason)}</p>`];
  const explanation = formatRunExplanation(run, getPackaging(run.plan));
  const end = explanation === null ? [] : [`<p>${escape(explanation)}</p>`];
  const none = sent.length === 0 ? [`<p>${REPORT_PAGE.nothingSent()}</p>`] : sent;
  return [
    `<h3>Run ${run.id}: ${run.strategy}</h3>`,
    `<p>${escape(formatReportRunSummary(run))}</p>`,
    ...reasonLines,
    ...end,
    '<div class="sent">',
    ...none,
    '</div>',
  ];
}

/** Wraps the date in its own element, so that the print style can hide it when the report covers a single day. */
function renderRowTime(at: number): string {
  const [date = '', rest = ''] = shortTime(at).split(' ');
  return `<time datetime="${isoTime(at)}"><span class="d">${date} </span>${rest}</time>`;
}

function renderTime(at: number): string {
  return `<time datetime="${isoTime(at)}">${shortTime(at)}</time>`;
}
