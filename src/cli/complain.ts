/** What goes wrong before anything starts: one sentence and the next step on standard error, and exit code 2. */
import { visibleLine } from '../chat/visible.ts';
import type { Problem } from '../domain/common/problem.ts';
import { phraseText } from '../domain/common/rich-text.ts';

export const USAGE_EXIT = 2;

export function tell(line: string): void {
  process.stderr.write(`${line}\n`);
}

export function complain(problem: Pick<Problem, 'text' | 'next'>): number {
  tell(`lockstep: ${visibleLine(problem.text)}`);
  tell(`Next: ${visibleLine(phraseText(problem.next))}`);
  return USAGE_EXIT;
}
