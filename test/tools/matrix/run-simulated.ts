/**
 * Runs cases on simulated clusters, each in its own directory. Several run in parallel, because a run spends most of
 * its time waiting.
 */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { stopSimulator } from '../../../src/simulator/ensure.ts';
import { type Failure, printTestSummary } from '../../support/runner/failure-report.ts';
import { readTimelineTail } from '../../support/runner/timeline-tail.ts';
import { run } from '../../support/e2e/cli.ts';
import { killConsoles } from '../../support/lab/console.ts';
import type { MatrixCase } from './cases.ts';
import { FAILOVER_SCENARIOS, type FailoverScenario } from './failover-scenarios.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { openSimulatorBackend, startSimulatorHost, type SimulatorHost } from './simulator-backend.ts';
import { buildErrorReport, type ResultHandler } from './report.ts';
import { runCase, type CaseReport } from './run-case.ts';

export async function runOnSimulators(
  cases: readonly MatrixCase[],
  jobs: number,
  onResult: ResultHandler,
): Promise<void> {
  const queue = [...cases];
  const worker = async (): Promise<void> => {
    let host = startSimulatorHost();
    for (let testCase = queue.shift(); testCase !== undefined; testCase = queue.shift()) {
      const begun = Date.now();
      const home = makeTemporaryDirectory('lockstep-matrix-');
      let report: CaseReport;
      try {
        report = await runOne(testCase, host, home.path);
      } catch (error) {
        report = buildErrorReport(error, home.path);
        await host.end();
        host = startSimulatorHost();
      }
      await removeWithRetries(home.path);
      onResult(testCase, report, Date.now() - begun);
    }
    await host.end();
  };
  await Promise.all(Array.from({ length: Math.min(jobs, cases.length) }, worker));
}

async function runOne(testCase: MatrixCase, host: SimulatorHost, home: string): Promise<CaseReport> {
  const backend = await openSimulatorBackend({ host, situation: testCase.situation, home, seed: testCase.seed });
  const report = await runCase(testCase, backend);
  await backend.close();
  return report;
}

/** Runs each failover scenario on its own simulated cluster. `only` selects scenarios by number, starting at 1. */
export async function runFailoverScenarios(only: readonly number[] | null, jobs: number): Promise<boolean> {
  const chosen = FAILOVER_SCENARIOS.filter((_scenario, index) => only === null || only.includes(index + 1));
  const queue = [...chosen];
  const failures: Failure[] = [];
  const worker = async (): Promise<void> => {
    for (let scenario = queue.shift(); scenario !== undefined; scenario = queue.shift()) {
      const begun = Date.now();
      const { wrong, timeline } = await runScenario(scenario);
      const where = `to repeat: npm run matrix -- --lives --only ${String(FAILOVER_SCENARIOS.indexOf(scenario) + 1)}`;
      if (wrong.length > 0) failures.push({ name: scenario.name, message: wrong.join('\n'), where, timeline });
      const took = ((Date.now() - begun) / 1000).toFixed(0);
      console.log(`${wrong.length === 0 ? 'ok ' : 'BAD'} ${scenario.name} (${took} s)`);
      for (const text of wrong) console.log(`      PROBLEM: ${text}`);
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, chosen.length) }, worker));
  await killConsoles();
  return printTestSummary('matrix', chosen.length - failures.length, failures);
}

async function runScenario(scenario: FailoverScenario): Promise<Pick<CaseReport, 'wrong' | 'timeline'>> {
  const home = makeTemporaryDirectory('lockstep-lives-');
  const dir = join(home.path, 'rehearsal');
  try {
    await run(['console', '--json', '--data', home.path, '--as', 'alice'], 'status');
    const wrong = await scenario.play({ cluster: 'rehearsal', config: join(dir, 'clusters.yaml'), dir: home.path });
    return { wrong, timeline: readTimelineTail(home.path) };
  } catch (error) {
    return buildErrorReport(error, home.path);
  } finally {
    await stopSimulator(dir);
    await removeWithRetries(home.path);
  }
}

/** Removes a directory with retries, because a member's script may still be writing a file. */
async function removeWithRetries(path: string): Promise<void> {
  try {
    await rm(path, { recursive: true, force: true, maxRetries: 20, retryDelay: 200 });
  } catch (error) {
    console.log(`      ${path} could not be removed: ${error instanceof Error ? error.message : String(error)}`);
  }
}
