/** Reports usage and startup errors: prints the error and the next step to standard error, and returns exit code 2. */
import { toVisibleLine } from '../../chat/visible.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { richTextToString } from '../../domain/common/rich-text.ts';

export const USAGE_EXIT = 2;

export function printStderr(line: string): void {
  process.stderr.write(`${line}\n`);
}

export function reportUsageError(problem: Pick<Problem, 'text' | 'next'>): number {
  printStderr(`lockstep: ${toVisibleLine(problem.text)}`);
  printStderr(`Next: ${toVisibleLine(richTextToString(problem.next))}`);
  return USAGE_EXIT;
}

/** Reports a failure that is not the caller's mistake, and returns exit code 1. The text is not escaped. */
export function reportFailure(problem: Pick<Problem, 'text' | 'next'>): number {
  printStderr(`lockstep: ${problem.text}`);
  printStderr(`Next: ${richTextToString(problem.next)}`);
  return 1;
}
