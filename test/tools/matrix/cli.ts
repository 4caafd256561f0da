/**
 * `npm run matrix` kills Lockstep with SIGKILL at every failpoint and after random delays, on simulated clusters or on
 * a lab of real daemons. This file parses the options and starts the cases. Exits 1 if any case fails.
 */
import { parseArgs } from 'node:util';
import { buildPrograms } from './build.ts';
import { runBusy } from './busy.ts';
import { findSituations, listCases, type MatrixCase, type Selection } from './cases.ts';
import { runOnLab } from './lab-backend.ts';
import { printReport, printSummary, type CaseResult } from './report.ts';
import { runFailoverScenarios, runOnSimulators } from './run-simulated.ts';

const USAGE = `npm run matrix -- [--failpoints | --once] [--random N] [--seed S] [--strategy NAME] [--only NUMBERS] [--jobs J] [--lab]
  --failpoints  kill at every failpoint in every situation (--once: in one situation each)
  --random      number of runs to kill after random delays
  --strategy    run only this strategy or situation
  --only        run only these case numbers, such as 3,7-12 (does not change the generated cases)
  --lab         run on real daemons, one case at a time (requires root)
  --lives       run the failover scenarios instead, each on its own simulated cluster (accepts --only and --jobs)
  --busy        run this many recoveries on real daemons instead, with eight busy processes per core (requires root)`;

interface Options {
  readonly selection: Selection;
  readonly only: readonly number[] | null;
  readonly jobs: number;
  readonly lab: boolean;
  readonly lives: boolean;
  readonly busy: number;
  /** The command that repeats this run, without the `--only` selection. */
  readonly again: string;
}

function readOptions(argv: readonly string[]): Options {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      failpoints: { type: 'boolean' },
      once: { type: 'boolean' },
      random: { type: 'string' },
      seed: { type: 'string' },
      strategy: { type: 'string' },
      only: { type: 'string' },
      jobs: { type: 'string' },
      lab: { type: 'boolean' },
      lives: { type: 'boolean' },
      busy: { type: 'string' },
    },
  });
  const situations = findSituations(values.strategy);
  if (situations.length === 0) throw new Error(`unknown strategy or situation ${String(values.strategy)}`);
  const failpoints = values.once === true ? 'once' : values.failpoints === true ? 'each' : 'none';
  const selection: Selection = {
    seed: parseWholeNumber(values.seed, Date.now() % 1_000_000),
    failpoints,
    random: parseWholeNumber(values.random, failpoints === 'none' ? 30 : 0),
    situations,
  };
  return {
    selection,
    only: values.only === undefined ? null : values.only.split(',').flatMap(parseRange),
    jobs: Math.max(1, parseWholeNumber(values.jobs, 4)),
    lab: values.lab === true,
    lives: values.lives === true,
    busy: parseWholeNumber(values.busy, 0),
    again: buildRerunCommand(selection, values),
  };
}

/** Parses a case number such as `7` or a range such as `7-12`. */
function parseRange(text: string): readonly number[] {
  const [from, to] = text.split('-');
  const first = parseWholeNumber(from, 0);
  const last = parseWholeNumber(to, first);
  return Array.from({ length: Math.max(0, last - first + 1) }, (_, index) => first + index);
}

function buildRerunCommand(
  { seed, random, failpoints }: Selection,
  { strategy, lab }: { readonly strategy?: string | undefined; readonly lab?: boolean | undefined },
): string {
  const args = [
    ...(lab === true ? ['--lab'] : []),
    ...(failpoints === 'none' ? [] : [failpoints === 'once' ? '--once' : '--failpoints']),
    `--random ${String(random)} --seed ${String(seed)}`,
    ...(strategy === undefined ? [] : [`--strategy '${strategy}'`]),
  ];
  return `npm run matrix -- ${args.join(' ')}`;
}

function parseWholeNumber(text: string | undefined, fallback: number): number {
  if (text === undefined) return fallback;
  if (!/^\d{1,9}$/.test(text)) throw new Error(`${JSON.stringify(text)} is not a number`);
  return Number(text);
}

async function main({ selection, only, jobs, lab, lives, busy, again }: Options): Promise<boolean> {
  buildPrograms();
  if (busy > 0) return runBusy(busy);
  if (lives) return runFailoverScenarios(only, jobs);
  const cases = listCases(selection).filter(({ number }) => only === null || only.includes(number));
  const where = lab ? 'on real daemons' : `on simulated clusters, ${String(jobs)} at a time`;
  console.log(`matrix: seed ${String(selection.seed)}, ${String(cases.length)} runs ${where}`);
  const begun = Date.now();
  const results: CaseResult[] = [];
  const onResult = (one: MatrixCase, report: CaseResult['report'], tookMs: number): void => {
    results.push({ one, report, tookMs });
    printReport({ one, report, tookMs }, again);
  };
  await (lab ? runOnLab(cases, onResult) : runOnSimulators(cases, jobs, onResult));
  return printSummary(results, again, Date.now() - begun);
}

let options: Options;
try {
  options = readOptions(process.argv.slice(2));
} catch (error) {
  console.error(`matrix: ${error instanceof Error ? error.message : String(error)}\n${USAGE}`);
  process.exit(2);
}
process.exit((await main(options)) ? 0 : 1);
