/** A line that says why LXD fails at its start, as a value; which line it is decides `log.ts`. */
import type { LogFact } from '../observation/observation.ts';
import type { Line } from '../message-params/daemon.ts';
import { oneLine } from './text.ts';

export function lineOf(line: LogFact): Line {
  const tool = line.pattern === 'tool_missing' ? line.captures.find((name) => name !== '') : undefined;
  return { pattern: line.pattern, said: saidIn(line), tool: tool ?? null };
}

/** The member's own text. */
export function saidIn(line: LogFact): string {
  return oneLine(line.said ?? line.text);
}

/** Lines that tell of the same trouble on several members: numbers and addresses apart. */
export function kindOfTrouble(line: LogFact): string {
  return `${line.pattern} ${(line.said ?? '').replace(/[\d.:]+/g, '#')}`;
}
