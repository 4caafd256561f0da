/** Converts a log line that explains a failed LXD start into message params. `log-analysis.ts` selects the line. */
import type { LogFact } from '../observation/observation.ts';
import type { FailureLine } from '../message-params/daemon.ts';
import { toSingleLine } from './text.ts';

export function toFailureLine(line: LogFact): FailureLine {
  const tool = line.pattern === 'tool_missing' ? line.captures.find((name) => name !== '') : undefined;
  return { pattern: line.pattern, said: getErrorText(line), tool: tool ?? null };
}

/**
 * Returns the line's innermost error, or else its full text, on a single line. The result is untrusted member output.
 */
export function getErrorText(line: LogFact): string {
  return toSingleLine(line.said ?? line.text);
}

/** Returns a key for grouping the same error across members, ignoring numbers and addresses. */
export function getErrorKey(line: LogFact): string {
  return `${line.pattern} ${(line.said ?? '').replace(/[\d.:]+/g, '#')}`;
}
