/**
 * `npm run faults [-- NAME…]` injects faults into recoveries on real LXD daemons over real SSH, and runs the failover
 * scenarios. It prints each card and outcome, and exits 1 if a run falsely reported success or ended in an unexpected
 * state. Requires root.
 *
 * `--runs` selects only the fault cases, and `--lives` only the failover scenarios. `--jobs N` uses N labs in parallel.
 * `--busy N` runs N consecutive recoveries under full CPU load.
 */
import { parseArgs } from 'node:util';
import { buildPrograms } from '../matrix/build.ts';
import { removeDirectories } from '../lab/support/cluster.ts';
import { FAILOVER_SCENARIOS } from '../matrix/failover-scenarios.ts';
import { killConsoles } from '../lab/support/console.ts';
import { printTestSummary } from '../support/failure-report.ts';
import { readTimelineTail } from '../support/timeline-tail.ts';
import { runBusy } from './busy.ts';
import { FAULTS } from './cases.ts';
import { runFailoverScenario } from './run-failover.ts';
import { type FaultReport, runFault } from './run-case.ts';
import { openWorld, type World } from './world.ts';

const MAX_CARD_LENGTH = 600;

interface Case {
  readonly name: string;
  readonly run: (world: World) => Promise<FaultReport>;
}

const FAULT_CASES: readonly Case[] = FAULTS.map((testCase) => ({
  name: testCase.name,
  run: (world) => runFault(world, testCase),
}));
const FAILOVER_CASES: readonly Case[] = FAILOVER_SCENARIOS.map((scenario) => ({
  name: scenario.name,
  run: (world) => runFailoverScenario(world, scenario),
}));

process.exitCode = await main(process.argv.slice(2));

async function main(args: readonly string[]): Promise<number> {
  const options = {
    busy: { type: 'string' },
    jobs: { type: 'string' },
    runs: { type: 'boolean' },
    lives: { type: 'boolean' },
  } as const;
  const { positionals: filters, values } = parseArgs({ args: [...args], options, allowPositionals: true });
  if (process.getuid?.() !== 0) {
    process.stderr.write('faults: the lab requires root on Debian\n');
    return 2;
  }
  if (values.busy !== undefined) {
    buildPrograms();
    return (await runBusy(Number(values.busy))) ? 0 : 1;
  }
  const cases = [...(values.lives === true ? [] : FAULT_CASES), ...(values.runs === true ? [] : FAILOVER_CASES)];
  const chosen = cases.filter(({ name }) => filters.length === 0 || filters.some((filter) => name.includes(filter)));
  if (chosen.length === 0) {
    process.stderr.write(
      `faults: no case name matches. Available cases:\n${cases.map(({ name }) => `  ${name}`).join('\n')}\n`,
    );
    return 2;
  }
  buildPrograms();
  const reports: FaultReport[] = [];
  const worlds: World[] = [];
  const closeAll = (): Promise<unknown> => Promise.all(worlds.splice(0).map((world) => world.close()));
  const interrupted = (): void => {
    void closeAll().finally(() => process.exit(130));
  };
  process.once('SIGINT', interrupted).once('SIGTERM', interrupted);
  const queue = [...chosen];
  const runQueue = async (world: World): Promise<void> => {
    for (let testCase = queue.shift(); testCase !== undefined; testCase = queue.shift()) {
      const { name } = testCase;
      const report = await testCase.run(world).catch((error: unknown) => buildErrorReport(name, error, world));
      reports.push(report);
      print(report);
    }
  };
  try {
    while (worlds.length < Math.min(Number(values.jobs ?? 1), chosen.length)) worlds.push(await openWorld());
    await Promise.all(worlds.map(runQueue));
  } finally {
    await killConsoles();
    await closeAll();
    removeDirectories();
  }
  const failures = reports
    .filter(({ wrong }) => wrong.length > 0)
    .map(({ name, wrong, timeline }) => ({ name, message: wrong.join('\n'), where: null, timeline }));
  return printTestSummary('faults', reports.length - failures.length, failures) ? 0 : 1;
}

/** Reports an error in the test harness as a failure of the case. */
function buildErrorReport(name: string, error: unknown, { data }: World): FaultReport {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return { name, states: [], card: '', wrong: [text], timeline: readTimelineTail(data), tookMs: 0 };
}

function print({ name, states, card, wrong, tookMs }: FaultReport): void {
  const lines = [
    `${wrong.length === 0 ? 'ok ' : 'BAD'} ${name}: ${states.join(', then ')} (${(tookMs / 1000).toFixed(0)} s)`,
    ...(card === '' ? [] : [`      card: ${card.slice(0, MAX_CARD_LENGTH)}`]),
    ...wrong.map((text) => `      PROBLEM: ${text}`),
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
}
