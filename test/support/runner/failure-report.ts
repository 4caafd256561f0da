/**
 * The report printed at the end of a failed test command. Its length is bounded so that it always fits in the last 60
 * lines of a CI log.
 */
import { stripVTControlCharacters } from 'node:util';

export interface Failure {
  readonly name: string;
  /** The failed assertion or the error, with its diff if it has one. */
  readonly message: string;
  /** The source line of the failure, or the command that reproduces it. */
  readonly where: string | null;
  /** The last entries of the run's timeline; empty if the test has none. */
  readonly timeline: readonly string[];
}

const MAX_OTHER_NAMES = 4;
const MAX_MESSAGE_LINES = 24;
export const MAX_TIMELINE_LINES = 15;
const MAX_LINE_LENGTH = 300;

/** Formats the first failure in detail, because it often causes the later ones, and lists the others by name. */
export function formatFailures([first, ...others]: readonly Failure[]): string {
  if (first === undefined) return '';
  const unnamed = others.length - MAX_OTHER_NAMES;
  const timeline = first.timeline.slice(-MAX_TIMELINE_LINES);
  return [
    `FAILED: ${first.name}`,
    ...(first.where === null ? [] : [`  ${first.where}`]),
    ...truncateLines(first.message.split('\n').filter((line) => line.trim() !== '')).map((line) => `  ${line}`),
    ...(timeline.length === 0 ? [] : ['End of the timeline:', ...timeline.map((line) => `  ${line}`)]),
    ...others.slice(0, MAX_OTHER_NAMES).map(({ name }) => `Also failed: ${name}`),
    ...(unnamed > 0 ? [`Also failed: ${unnamed} more, listed above`] : []),
  ]
    .map(truncateLine)
    .join('\n');
}

/**
 * Prints the summary of a test runner other than vitest; `.ci/lib.sh` parses the counts. Returns true if at least one
 * test passed and none failed.
 */
export function printTestSummary(runner: string, passed: number, failures: readonly Failure[]): boolean {
  if (failures.length > 0) console.log(`\n${formatFailures(failures)}`);
  console.log(`${runner}: ${passed} passed, ${failures.length} failed`);
  return passed > 0 && failures.length === 0;
}

function truncateLines(lines: readonly string[]): readonly string[] {
  if (lines.length <= MAX_MESSAGE_LINES) return lines;
  const half = MAX_MESSAGE_LINES / 2;
  return [
    ...lines.slice(0, half - 1),
    `… ${lines.length - MAX_MESSAGE_LINES + 1} lines omitted`,
    ...lines.slice(-half),
  ];
}

/** Truncates a long line in the middle, because vitest appends the assertion to the end of a custom message. */
export function truncateLine(text: string): string {
  const line = stripVTControlCharacters(text).replaceAll('\n', ' ');
  const half = MAX_LINE_LENGTH / 2;
  return line.length <= MAX_LINE_LENGTH ? line : `${line.slice(0, half - 1)}…${line.slice(-half)}`;
}
