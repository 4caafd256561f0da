/** What Markdown, HTML and the picture say around their content. Arguments come escaped and marked up. */
import type { ReportSubject } from '../../domain/incident/report-subject.ts';

export const REPORT_PAGE = {
  generated: (at: string, generator: string) => `Made ${at} by ${generator}. All times are UTC.`,
  skip: () => 'Skip to the timeline',
  chart: () => 'Picture of the timeline',
  noResolution: () => 'Nothing is on record.',
  openItems: () => 'Left to do',
  noOpenItems: () => 'Nothing that the record knows of.',
  noRun: () => 'No run belongs to this.',
  nothingSent: () => 'Nothing was sent to any member.',
  toFillIn: () => 'To be filled in.',
  noMember: () => 'none: the cluster',
  impactColumns: () => ['Member', 'Not serving', 'What it did'],
  entryColumns: () => ['#', 'When', 'Who', 'Member', 'What', 'Known'],
  followUps: () => [
    'What would have told us earlier?',
    'What would have made this impossible?',
    'Owner and date for each of these',
  ],
} as const;

/** `code` marks what one types, as the format does that. */
export function formatChainHeadFooter({ head }: ReportSubject, code: (text: string) => string): string {
  if (head === null) return 'The chain is empty.';
  const check = code(`lockstep audit verify --expect ${head.hash}`);
  return `The chain’s head when this was made: entry ${head.sequence}, ${code(head.hash)}. Check it with ${check}.`;
}

export const CHART_MESSAGES = {
  changedBetween: () => 'changed in between',
  notDrawn: (members: number) => ` ${members} more members are not drawn.`,
  description: (range: string, more: string) => `${range} What each member did over time.${more}`,
  older: (entries: number) =>
    ` ${entries === 1 ? 'One entry is' : `${entries} entries are`} older than this and at the left edge.`,
  totalOutage: () => 'No member serves',
  partialOutage: () => 'Some members do not serve',
  totalOutageFor: (duration: string) => `no member serves, ${duration}`,
  ended: () => 'refused, failed, abort',
  started: () => 'run started, resumed',
  monitoringAlert: () => 'the watch spoke',
  monitoringGap: () => 'nobody looked before',
} as const;
