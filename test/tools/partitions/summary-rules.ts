/** Holds the unfolded part of a Markdown report to itself: it says nothing twice, and agrees on what is over. */

/** Returns what precedes the folded part. */
export function readSummary(report: string): string {
  return report.split('<details>')[0].trim();
}

export function readImpact(report: string): readonly string[] {
  const impact = /^## Impact\n\n(.*)/m.exec(readSummary(report))?.[1] ?? '';
  return impact.replaceAll('\\', '').split(/(?<=\.) /);
}

export function readTable(report: string, header: string): readonly string[][] {
  const table = report.split('\n\n').find((block) => block.startsWith(header)) ?? '';
  const rows = table.replaceAll('\\', '').trimEnd().split('\n').slice(2);
  return rows.map((row) => row.slice(2, -2).split(' | '));
}

/** Lockstep 0.7.0 and earlier have prose instead of these tables. */
export function hasTables(report: string): boolean {
  return !report.includes('\n## Fix\n') && !report.startsWith('# Post-incident report');
}

const STILL_OPEN = / so far\)$|\(incident open for|^Not (?:resolved|fixed) yet$/;
const RESOLVED = /when the incident was resolved|\(incident lasted/;

export function listSummaryErrors(report: string): readonly string[] {
  const summary = readSummary(report);
  if (!['## Impact', '## Still open'].every((heading) => summary.includes(`\n${heading}\n`)))
    return ['the summary lacks a section'];
  const [title, , dateline] = summary.replaceAll('\\', '').split('\n');
  const isResolved = !dateline.includes(', since ');
  const [events, open] = [readTable(summary, '| Time | Event |'), readTable(summary, '| What | State |')];
  const lists = [readImpact(report), open.map((row) => row.join(': '))];
  return [
    ...lists
      .flatMap((list) => list.filter((text, at) => list.indexOf(text) < at))
      .map((text) => `"${text}" is said twice`),
    ...[title, ...open.map(([, state]) => state)]
      .filter((text) => (isResolved ? STILL_OPEN : RESOLVED).test(text))
      .map((text) => `"${text}" contradicts "${dateline}"`),
    ...listContradictions(events, open),
  ];
}

/** A problem is listed as unfixed exactly if its event has no end. */
function listContradictions(events: readonly string[][], open: readonly string[][]): readonly string[] {
  const unfixed = open.filter(([what]) => what !== 'The incident').map(([what]) => what);
  const unended = events.filter(([time]) => time.startsWith('since ')).map(([, text]) => text);
  const isListed = (title: string): boolean => events.some(([, text]) => text.startsWith(title));
  return [
    ...unended.filter((text) => !unfixed.some((title) => text.startsWith(title))),
    ...open
      .filter(([what, state]) => state === 'Not fixed yet' && isListed(what))
      .map(([what]) => what)
      .filter((title) => !unended.some((text) => text.startsWith(title))),
  ].map((text) => `the events' end of "${text}" contradicts what is still open`);
}
