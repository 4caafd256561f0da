/** Holds the summary of a Markdown report to itself: it says no sentence twice, and agrees on what is over. */

/** Returns what precedes the folded part. */
export function readSummary(report: string): string {
  return report.split('<details>')[0].trim();
}

export function readImpact(report: string): readonly string[] {
  return listSentences(/^## Impact\n\n(.*)/m.exec(readSummary(report))?.[1] ?? '');
}

/** What people have written is replaced by its position, because it can say anything. */
function listSentences(markdown: string): readonly string[] {
  return markdown
    .replaceAll('\\', '')
    .replaceAll(/“.*?”/g, (_, position) => `“${position}”`)
    .split(/\n+|(?<=[.”]) /)
    .map((sentence) => sentence.replace(/^- (?:\*\*.*?\*\* )?/, ''))
    .filter((sentence) => sentence !== '');
}

const STILL_OPEN = / so far\)$|\(incident open for| yet\.$|is still open\.$|at the last probe\.$/;
const RESOLVED = /resolved the incident at|when the incident was resolved|\(incident lasted/;
const ENDED = /^That fixed (.*)\.$|^(.*) ended at /;
const NOT_ENDED = /^(.*) (?:(?:is|are) not fixed yet|(?:was|were) (?:still open when|accepted at))/;

export function listSummaryErrors(report: string): readonly string[] {
  const sentences = listSentences(readSummary(report));
  if (!['## Impact', '## What happened', '## Fix'].every((heading) => sentences.includes(heading)))
    return ['the summary lacks a section'];
  const isResolved = !sentences[1].includes(', since ');
  return [
    ...sentences.filter((text, index) => sentences.indexOf(text) < index).map((text) => `"${text}" is said twice`),
    ...sentences
      .filter((text) => (isResolved ? STILL_OPEN : RESOLVED).test(text))
      .map((text) => `"${text}" contradicts "${sentences[1]}"`),
    ...listContradictions(sentences),
  ];
}

function listContradictions(sentences: readonly string[]): readonly string[] {
  const read = (pattern: RegExp, text: string) => pattern.exec(text)?.slice(1).find(Boolean)?.toLowerCase();
  const readMembers = (pattern: RegExp, text: string) => read(pattern, text)?.split(/, | and /) ?? [];
  const isAll = (problems: string) => /^the problems?$/.test(problems);
  const contradicts = (over: string, open: string): boolean => {
    const [ended, notEnded] = [read(ENDED, over), read(NOT_ENDED, open)];
    const missing = readMembers(/^(.*) ha(?:s|ve|d) not been seen back/, open);
    if (ended !== undefined && notEnded !== undefined) return ended === notEnded || isAll(ended) || isAll(notEnded);
    return readMembers(/^(.*) came back at/, over).some((member) => missing.includes(member));
  };
  return sentences.flatMap((over) =>
    sentences.filter((open) => contradicts(over, open)).map((open) => `"${over}" contradicts "${open}"`),
  );
}
