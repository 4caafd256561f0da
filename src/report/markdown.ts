/**
 * A post-incident report as Markdown: what the record knows is filled in, what only people know has its place. Pure. All text of
 * entries and of members is escaped, quotations and commands stand in fences that they can't close.
 */
import type { Run } from '../domain/run/run.ts';
import type { OrderedEntry } from '../domain/timeline/timeline-order.ts';
import { explanationWords } from '../messages/runs/run.ts';
import { escapeMarkdown as escape, fenceMarkdown } from './escape-markdown.ts';
import { detectionOf, helpedBy, impactOf, leftToDo, summaryOf } from '../messages/report/sections.ts';
import type { ReportSubject } from '../domain/timeline/subject.ts';
import { commandsRun } from './commands-run.ts';
import { marksOf, runSummaryWords, stepOutcomeWords, reportTitle } from '../messages/report/phrases.ts';
import { shortTime } from '../messages/cards/values.ts';
import { REPORT_PAGE, chainHeadWords } from '../messages/report/page.ts';

const TO_FILL_IN = `*${REPORT_PAGE.toFillIn()}*`;

export function reportMarkdown(subject: ReportSubject): string {
  return [
    `# ${escape(reportTitle(subject))}`,
    '',
    REPORT_PAGE.made(shortTime(subject.madeAt), escape(subject.generator)),
    '',
    ...section('Summary', pairs(subject)),
    ...section('Impact', impact(subject)),
    ...section('Detection', bullets(detectionOf(subject))),
    ...section('Timeline', timeline(subject.entries)),
    ...section('Commands run', commands(subject.runs)),
    ...section('What helped', [...bullets(helpedBy(subject)), '', TO_FILL_IN]),
    ...section('Follow-ups', [
      ...leftToDo(subject).map((line) => `- [ ] ${escape(line)}`),
      ...REPORT_PAGE.followUps().map((line) => `- [ ] ${line}`),
    ]),
    chainHeadWords(subject, (text) => `\`${text}\``),
    '',
  ].join('\n');
}

function section(title: string, lines: readonly string[]): readonly string[] {
  return [`## ${title}`, '', ...lines, ''];
}

function bullets(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `- ${escape(line)}`);
}

function pairs(subject: ReportSubject): readonly string[] {
  return summaryOf(subject).map(([label, value]) => `- **${escape(label)}:** ${escape(value)}`);
}

function impact(subject: ReportSubject): readonly string[] {
  const { sentences, members } = impactOf(subject);
  const rows = members.map(({ member, out, states }) => `| ${escape(member)} | ${escape(out)} | ${escape(states)} |`);
  const table =
    rows.length === 0 ? [] : ['', `| ${REPORT_PAGE.impactColumns().join(' | ')} |`, '|---|---:|---|', ...rows];
  return [...bullets(sentences), ...table, '', TO_FILL_IN];
}

function timeline(entries: readonly OrderedEntry[]): readonly string[] {
  if (entries.length === 0) return ['No entries.'];
  return [
    `| ${REPORT_PAGE.entryColumns().join(' | ')} |`,
    '|---:|---|---|---|---|---|',
    ...entries.map(row),
    ...entries.flatMap(quotation),
  ];
}

function row(ordered: OrderedEntry): string {
  const { entry } = ordered;
  const { author, link } = entry;
  const source = [...(author === undefined ? [] : [`written by ${author}`]), ...(link === undefined ? [] : [link])];
  const known = [...marksOf(ordered), ...source].map(escape).join('; ');
  return `| ${entry.sequence} | ${shortTime(entry.happenedAt)} | ${escape(entry.actor)} | ${escape(entry.member ?? '')} | ${escape(entry.text)} | ${known} |`;
}

function quotation({ entry }: OrderedEntry): readonly string[] {
  if (entry.evidence === null || entry.evidence.trim() === '') return [];
  return ['', `Entry ${entry.sequence}:`, '', ...fenceMarkdown(entry.evidence, 'text')];
}

function commands(runs: readonly Run[]): readonly string[] {
  if (runs.length === 0) return [REPORT_PAGE.noRun()];
  return runs.flatMap((run) => {
    const sent = commandsRun(run).flatMap(({ id, text, steps }) => [
      `#### ${escape(id)} on ${escape(steps.map(({ member }) => member).join(', '))}`,
      '',
      ...steps.map((step) => `- **${escape(step.member)}:** ${escape(stepOutcomeWords(step))}`),
      '',
      ...fenceMarkdown(text, 'sh'),
      '',
    ]);
    const why = run.reason === null ? [] : [`Reason: ${escape(run.reason)}`, ''];
    const told = explanationWords(run);
    const end = told === null ? [] : [escape(told), ''];
    const none = sent.length === 0 ? [REPORT_PAGE.nothingSent(), ''] : sent;
    return [`### Run ${run.id}: ${run.strategy}`, '', escape(runSummaryWords(run)), '', ...why, ...end, ...none];
  });
}
