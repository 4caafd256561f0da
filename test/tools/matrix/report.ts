/** Prints the matrix results: one line per case, its problems and the command to repeat it, and the totals. */
import { type Failure, printTestSummary } from '../../support/runner/failure-report.ts';
import { readTimelineTail } from '../../support/runner/timeline-tail.ts';
import type { MatrixCase } from './cases.ts';
import type { CaseReport } from './run-case.ts';

export interface CaseResult {
  readonly one: MatrixCase;
  readonly report: CaseReport;
  readonly tookMs: number;
}

export type ResultHandler = (one: MatrixCase, report: CaseReport, tookMs: number) => void;

/** Reports an error in the test harness as a failure of the case. */
export function buildErrorReport(error: unknown, home: string): CaseReport {
  const wrong = [error instanceof Error ? (error.stack ?? error.message) : String(error)];
  return {
    kills: 0,
    pauses: [],
    pressed: [],
    state: 'running',
    wrong,
    blindRepeats: [],
    harm: [],
    timeline: readTimelineTail(home),
  };
}

function listProblems({ wrong, blindRepeats, harm }: CaseReport): readonly string[] {
  return [
    ...wrong.map((text) => `WRONG OUTCOME: ${text}`),
    ...blindRepeats.map((text) => `REPEATED STEP: ${text}`),
    ...harm.map((text) => `INSTANCES: ${text}`),
  ];
}

export function printReport({ one, report, tookMs }: CaseResult, rerunCommand: string): void {
  const problems = listProblems(report);
  const pauses = report.pauses.length === 0 ? '' : `, ${String(report.pauses.length)} pauses`;
  const ended = `${report.state} after ${String(report.kills)} kills${pauses}, ${(tookMs / 1000).toFixed(0)} s`;
  const verdict = problems.length === 0 ? 'ok ' : 'BAD';
  console.log(`${verdict} ${String(one.number)} ${one.situation.name}: ${one.name}: ${ended}`);
  for (const [index, reason] of report.pauses.entries()) {
    console.log(`      paused: ${reason}\n      clicked: ${report.pressed[index] ?? 'nothing'}`);
  }
  for (const text of problems) console.log(`      ${text}`);
  if (problems.length > 0) console.log(`      to repeat: ${rerunCommand} --only ${String(one.number)}`);
}

/** Prints the totals and returns true if all cases passed. The last line counts each run as one test. */
export function printSummary(results: readonly CaseResult[], rerunCommand: string, tookMs: number): boolean {
  const sum = (of: (report: CaseReport) => number): number => results.reduce((all, { report }) => all + of(report), 0);
  const failures = results
    .filter(({ report }) => listProblems(report).length > 0)
    .map(
      ({ one, report }): Failure => ({
        name: `${one.situation.name}: ${one.name}`,
        message: listProblems(report).join('\n'),
        where: `to repeat: ${rerunCommand} --only ${String(one.number)}`,
        timeline: report.timeline,
      }),
    );
  const automatic = results.filter(({ report }) => report.state === 'succeeded' && report.pauses.length === 0).length;
  const parts = [
    `${String(results.length)} runs`,
    `${String(sum(({ kills }) => kills))} kills`,
    `${String(automatic)} finished automatically`,
    `${String(sum(({ pauses }) => pauses.length))} pauses`,
    `${String(sum(({ pressed }) => pressed.length))} buttons clicked`,
    `${String(results.filter(({ report }) => report.wrong.length > 0).length)} wrong outcomes`,
    `${String(sum(({ blindRepeats }) => blindRepeats.length))} steps repeated without a check`,
    `${String(sum(({ harm }) => harm.length))} instances stopped`,
  ];
  console.log(`matrix: ${parts.join(', ')}; ${(tookMs / 1000).toFixed(0)} s; to repeat: ${rerunCommand}`);
  return printTestSummary('matrix', results.length - failures.length, failures);
}
