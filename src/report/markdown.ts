/**
 * Renders a report as Markdown. An incident's begins with its summary, and the rest is folded. Text from entries and
 * members is escaped. Quoted output and scripts go in code fences that they cannot close.
 */
import type { Run } from '../domain/run/run.ts';
import type { OrderedEntry } from '../domain/timeline/timeline-order.ts';
import { formatRunExplanation } from '../messages/runs/run.ts';
import { escapeMarkdown as escape, fenceMarkdown } from './escape-markdown.ts';
import {
  buildReportDetection,
  buildReportResolution,
  buildReportImpact,
  listOpenItems,
  listReportFacts,
  type LabeledValue,
} from '../messages/report/sections.ts';
import { selectKeyEvents } from '../messages/report/key-events.ts';
import { buildIncidentSummary, type IncidentSummary } from '../messages/report/summary.ts';
import { formatReportTitle } from '../messages/report/title.ts';
import { buildIncidentTables, type ReportTable } from '../messages/report/problems.ts';
import type { ReportSubject } from '../domain/incident/report-subject.ts';
import { listExecutedScripts } from './executed-scripts.ts';
import {
  listEntryAnnotations,
  formatReportRunSummary,
  formatStepResult,
  formatTimestamp,
} from '../messages/report/common.ts';
import { shortTime } from '../text/time.ts';
import { REPORT_PAGE, formatChainHeadFooter } from '../messages/report/page.ts';
import { getPackaging } from '../domain/observation/packaging.ts';

export function renderMarkdownReport(subject: ReportSubject): string {
  const summary = buildIncidentSummary(subject);
  const body =
    summary === null
      ? renderDetails(subject, 'Summary')
      : [...renderSummary(summary), ...renderFold(renderDetails(subject, REPORT_PAGE.details()))];
  return [`# ${escape(formatReportTitle(subject))}`, '', ...body].join('\n');
}

function renderSummary({ dateline, impact, course, fix, accuracy }: IncidentSummary): readonly string[] {
  return [
    escape(dateline),
    '',
    ...renderSection(REPORT_PAGE.impact(), [escape(impact)]),
    ...renderSection(
      REPORT_PAGE.course(),
      course.map(({ time, text }) => `- **${time}** ${escape(text)}`),
    ),
    ...renderSection(REPORT_PAGE.fix(), renderList(fix)),
    `*${accuracy}*`,
    '',
  ];
}

function renderFold(lines: readonly string[]): readonly string[] {
  return ['<details>', `<summary>${REPORT_PAGE.foldedPart()}</summary>`, '', ...lines, '</details>', ''];
}

function renderDetails(subject: ReportSubject, title: string): readonly string[] {
  const resolution = buildReportResolution(subject);
  return [
    ...renderSection(title, renderOverview(subject)),
    ...renderSection(REPORT_PAGE.downtime(), renderImpact(subject)),
    ...renderSection('Detection', renderList(buildReportDetection(subject))),
    ...renderSection('Timeline', renderTimeline(subject.entries)),
    ...renderSection('Commands run', renderCommands(subject.runs)),
    ...(resolution.length === 0 ? [] : renderSection('Resolution', renderList(resolution))),
    ...renderSection('Follow-ups', [
      ...listOpenItems(subject).map((line) => `- [ ] ${escape(line)}`),
      ...REPORT_PAGE.followUps().map((line) => `- [ ] ${line}`),
    ]),
    REPORT_PAGE.generated(shortTime(subject.madeAt), escape(subject.generator)),
    formatChainHeadFooter(subject, (text) => `\`${text}\``),
    '',
  ];
}

function renderSection(title: string, lines: readonly string[]): readonly string[] {
  return [`## ${title}`, '', ...lines, ''];
}

function renderList(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `- ${escape(line)}`);
}

function renderOverview(subject: ReportSubject): readonly string[] {
  const renderFact = ([label, value]: LabeledValue): string => `- **${escape(label)}:** ${escape(value)}`;
  const { events, omitted } = selectKeyEvents(subject);
  const lines = events.map(({ at, line }) => `- ${formatTimestamp(at, subject)} ${escape(line)}`);
  const opening = [
    ...buildIncidentTables(subject).map(renderTable),
    lines.length === 0 ? [] : [`**${REPORT_PAGE.keyEvents()}**`, '', ...lines],
    omitted === 0 ? [] : [REPORT_PAGE.omittedEvents(omitted)],
  ].flatMap((block) => (block.length === 0 ? [] : [...block, '']));
  return [...opening, `**${REPORT_PAGE.milestones()}**`, '', ...listReportFacts(subject).map(renderFact)];
}

function renderTable({ title, columns, rows }: ReportTable): readonly string[] {
  const renderCells = (cells: readonly string[]): string => `| ${cells.map(escape).join(' | ')} |`;
  return [`**${title}**`, '', renderCells(columns), `|${'---|'.repeat(columns.length)}`, ...rows.map(renderCells)];
}

function renderImpact(subject: ReportSubject): readonly string[] {
  const { sentences, members } = buildReportImpact(subject);
  const rows = members.map(({ member, out, states }) => `| ${escape(member)} | ${escape(out)} | ${escape(states)} |`);
  const table =
    rows.length === 0 ? [] : ['', `| ${REPORT_PAGE.impactColumns().join(' | ')} |`, '|---|---:|---|', ...rows];
  return [...renderList(sentences), ...table];
}

function renderTimeline(entries: readonly OrderedEntry[]): readonly string[] {
  if (entries.length === 0) return ['No entries.'];
  return [
    `| ${REPORT_PAGE.entryColumns().join(' | ')} |`,
    '|---:|---|---|---|---|---|',
    ...entries.map(renderRow),
    ...entries.flatMap(renderEvidence),
  ];
}

function renderRow(ordered: OrderedEntry): string {
  const { entry } = ordered;
  const { author, link } = entry;
  const source = [...(author === undefined ? [] : [`written by ${author}`]), ...(link === undefined ? [] : [link])];
  const remarks = [...listEntryAnnotations(ordered), ...source].map(escape).join('; ');
  return `| ${entry.sequence} | ${shortTime(entry.happenedAt)} | ${escape(entry.actor)} | ${escape(entry.member ?? '')} | ${escape(entry.text)} | ${remarks} |`;
}

function renderEvidence({ entry }: OrderedEntry): readonly string[] {
  if (entry.evidence === null || entry.evidence.trim() === '') return [];
  return ['', `Entry ${entry.sequence}:`, '', ...fenceMarkdown(entry.evidence, 'text')];
}

function renderCommands(runs: readonly Run[]): readonly string[] {
  if (runs.length === 0) return [REPORT_PAGE.noRun()];
  return runs.flatMap((run) => {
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
  });
}
