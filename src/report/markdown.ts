/**
 * Renders a report as Markdown. Text from people, entries and members is escaped. Quoted output and scripts go in code
 * fences that they cannot close.
 */
import { assertNever } from '../domain/common/assert-never.ts';
import type { ReportSubject } from '../domain/incident/report-subject.ts';
import { getPackaging } from '../domain/observation/packaging.ts';
import type { Run } from '../domain/run/run.ts';
import type { OrderedEntry } from '../domain/timeline/timeline-order.ts';
import type { Block, Section } from '../messages/report/blocks.ts';
import {
  formatLogText,
  formatReportRunSummary,
  formatStepResult,
  listEntryAnnotations,
} from '../messages/report/common.ts';
import { layOutReport } from '../messages/report/layout.ts';
import { formatChainHeadFooter, REPORT_PAGE } from '../messages/report/page.ts';
import { formatReportTitle } from '../messages/report/title.ts';
import { formatRunExplanation } from '../messages/runs/run.ts';
import { shortTime } from '../text/time.ts';
import { escapeMarkdown as escape, fenceMarkdown } from './escape-markdown.ts';
import { listExecutedScripts } from './executed-scripts.ts';
import { joinLines, renderEntries, type Rendering, renderRuns } from './rendering.ts';

export function* renderMarkdownReport(subject: ReportSubject): Rendering {
  const { dateline, draftNotice, opening, tables, details } = layOutReport(subject);
  yield joinLines([
    `# ${escape(formatReportTitle(subject))}`,
    '',
    ...(dateline === null ? [] : [escape(dateline), '']),
    ...(draftNotice === null ? [] : [`**${escape(draftNotice)}**`, '']),
    ...[...opening, ...tables].flatMap(renderSection),
    '<details>',
    `<summary>${REPORT_PAGE.foldedPart()}</summary>`,
    '',
    ...details.flatMap(renderSection),
  ]);
  yield joinLines(['## Timeline', '']);
  yield* renderTimeline(subject.entries);
  yield joinLines(['', `## ${REPORT_PAGE.commands()}`, '']);
  if (subject.runs.length === 0) yield joinLines([REPORT_PAGE.noRun()]);
  yield* renderRuns(subject.runs, (run) => joinLines(renderCommands(run)));
  yield joinLines([
    '',
    REPORT_PAGE.generated(shortTime(subject.madeAt), escape(subject.generator)),
    formatChainHeadFooter(subject, (text) => `\`${text}\``),
    '',
    '</details>',
  ]);
}

function renderSection({ title, blocks }: Section): readonly string[] {
  return [`## ${title}`, '', blocks.map((block) => renderBlock(block).join('\n')).join('\n\n'), ''];
}

function renderBlock(block: Block): readonly string[] {
  switch (block.kind) {
    case 'text':
      return [escape(block.text)];
    case 'remark':
      return [`*${escape(block.text)}*`];
    case 'list':
      return block.items.map((item) => `- ${escape(item)}`);
    case 'facts':
      return block.facts.map(([label, value]) => `- **${escape(label)}:** ${escape(value)}`);
    case 'table':
      return [renderCells(block.columns), `|${'---|'.repeat(block.columns.length)}`, ...block.rows.map(renderCells)];
    default:
      return assertNever(block);
  }
}

function renderCells(cells: readonly string[]): string {
  return `| ${cells.map(escape).join(' | ')} |`;
}

function* renderTimeline(entries: readonly OrderedEntry[]): Rendering {
  const header = [`| ${REPORT_PAGE.entryColumns().join(' | ')} |`, '|---:|---|---|---|---|---|'];
  yield joinLines(entries.length === 0 ? ['No entries.'] : header);
  yield* renderEntries(entries, (ordered) => `${renderRow(ordered)}\n`);
  const quoting = entries.filter(({ entry }) => entry.evidence !== null);
  yield* renderEntries(quoting, (ordered) => joinLines(renderEvidence(ordered)));
}

function renderRow(ordered: OrderedEntry): string {
  const { entry } = ordered;
  const { author, link } = entry;
  const source = [...(author === undefined ? [] : [`written by ${author}`]), ...(link === undefined ? [] : [link])];
  const remarks = [...listEntryAnnotations(ordered), ...source].map(escape).join('; ');
  return `| ${entry.sequence} | ${shortTime(entry.happenedAt)} | ${escape(entry.actor)} | ${escape(entry.member ?? '')} | ${escape(formatLogText(entry))} | ${remarks} |`;
}

function renderEvidence({ entry }: OrderedEntry): readonly string[] {
  if (entry.evidence === null || entry.evidence.trim() === '') return [];
  return ['', `Entry ${entry.sequence}:`, '', ...fenceMarkdown(entry.evidence, 'text')];
}

function renderCommands(run: Run): readonly string[] {
  const sent = listExecutedScripts(run).flatMap(({ id, text, steps }) => [
    `#### ${escape(id)} on ${escape(steps.map(({ member }) => member).join(', '))}`,
    '',
    ...steps.map((step) => `- **${escape(step.member)}:** ${escape(formatStepResult(step, getPackaging(run.plan)))}`),
    '',
    ...fenceMarkdown(text, 'sh'),
    '',
  ]);
  const reasonLines = run.reason === null ? [] : [`Reason: ${escape(run.reason)}`, ''];
  const explanation = formatRunExplanation(run, getPackaging(run.plan));
  const end = explanation === null ? [] : [escape(explanation), ''];
  const none = sent.length === 0 ? [REPORT_PAGE.nothingSent(), ''] : sent;
  return [
    `### Run ${run.id}: ${run.strategy}`,
    '',
    escape(formatReportRunSummary(run)),
    '',
    ...reasonLines,
    ...end,
    ...none,
  ];
}
