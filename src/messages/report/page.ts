/** Headings, labels and placeholders of the Markdown, HTML and SVG reports. Callers escape and format the arguments. */
import type { ReportSubject } from '../../domain/incident/report-subject.ts';

export const REPORT_PAGE = {
  generated: (at: string, generator: string) => `Generated ${at} by ${generator}. All times are UTC.`,
  skip: () => 'Skip to the full log',
  chart: () => 'Timeline chart',
  fullLog: () => 'Full log',
  details: () => 'Details',
  foldedPart: () => 'Details: exact times and the full log',
  commands: () => 'Commands run',
  noRun: () => 'This report includes no runs.',
  nothingSent: () => 'No commands were sent to any member.',
  noMember: () => 'none (cluster-wide)',
  entryColumns: () => ['#', 'Time', 'Actor', 'Member', 'Event', 'Remarks'],
} as const;

/**
 * Formats the footer that shows how to verify the hash chain. `code` applies the report format's inline code markup.
 */
export function formatChainHeadFooter({ head }: ReportSubject, code: (text: string) => string): string {
  if (head === null) return 'The timeline is empty.';
  const check = code(`lockstep audit verify --expect ${head.hash}`);
  return `Head of the timeline's hash chain when this report was generated: entry ${head.sequence}, ${code(head.hash)}. Verify it with ${check}.`;
}

export const CHART_MESSAGES = {
  changedBetween: () => 'changed between probes',
  notDrawn: (members: number) => ` ${members} more members are not shown.`,
  moreProblems: (count: number) => (count === 0 ? '' : ` Problems that did less harm are not shown (${count}).`),
  moreInstances: (count: number) => (count === 0 ? '' : ' The table has more instances.'),
  description: (range: string, more: string) => `${range} The state of each member over time.${more}`,
  older: (entries: number) =>
    ` ${entries === 1 ? 'One older entry is' : `${entries} older entries are`} shown at the left edge.`,
  totalOutage: () => 'No member online',
  partialOutage: () => 'Some members not online',
  totalOutageFor: (duration: string | null) => `no member online${duration === null ? '' : `, ${duration}`}`,
  failed: () => 'rejected, expired, failed',
  monitoringGap: () => 'gap in monitoring',
} as const;
