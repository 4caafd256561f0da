/**
 * `npm run mutate [-- --shard N/M] [--only WORD,…] [--most N] [--concurrency N] [--report FILE]` runs Stryker mutation
 * tests on diagnosis and planning. Shards consist of whole files, balanced by size. Exits 1 if the overall score is below the
 * limit. `--most` runs at most N tests per test file for each mutant, which is faster and can only lower the score.
 */
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Stryker } from '@stryker-mutator/core';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const DECISIONS = ['src/domain', 'src/procedures', 'src/planner'];
const MIN_SCORE = 85;
/** Mutant states that count toward the score. Ignored mutants and those that do not compile are excluded. */
const MUTANT_STATES = ['Killed', 'Timeout', 'Survived', 'NoCoverage'] as const;

interface Shard {
  readonly number: number;
  readonly of: number;
}

interface Tally {
  readonly file: string;
  readonly found: number;
  readonly missed: number;
}

process.exitCode = await main(process.argv.slice(2));

async function main(argv: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      shard: { type: 'string', default: '1/1' },
      only: { type: 'string', default: '' },
      most: { type: 'string' },
      concurrency: { type: 'string', default: '2' },
      report: { type: 'string' },
    },
  });
  const filters = values.only.split(',');
  const named = domainFiles().filter((file) => filters.some((filter) => file.includes(filter)));
  const files = selectShard(named, parseShard(values.shard));
  // Stryker's child processes need tsx, because the runner and its worker thread are TypeScript.
  process.env['NODE_OPTIONS'] = `--import ${import.meta.resolve('tsx')}`;
  if (values.most !== undefined) process.env['LOCKSTEP_MUTANT_TESTS'] = values.most;
  const directory = mkdtempSync(join(tmpdir(), 'lockstep-mutation-'));
  try {
    const tallies = await mutate(files, Number(values.concurrency), directory);
    if (values.report !== undefined) copyFileSync(join(directory, 'report.json'), values.report);
    return printSummary(tallies);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function parseShard(text: string): Shard {
  const [, number, of] = /^(\d+)\/(\d+)$/.exec(text) ?? [];
  if (number === undefined || of === undefined)
    throw new Error(`${JSON.stringify(text)} is not a valid shard; use a value such as 1/4`);
  return { number: Number(number), of: Number(of) };
}

function domainFiles(): readonly string[] {
  return DECISIONS.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)),
  )
    .filter((name) => name.endsWith('.ts') && !name.endsWith('messages.ts'))
    .sort((a, b) => statSync(join(ROOT, b)).size - statSync(join(ROOT, a)).size);
}

/** Distributes the files round-robin, largest first, so that all shards take about the same time. */
function selectShard(files: readonly string[], { number, of }: Shard): readonly string[] {
  return files.filter((_, index) => index % of === number - 1);
}

async function mutate(files: readonly string[], concurrency: number, directory: string): Promise<readonly Tally[]> {
  const stryker = new Stryker({
    mutate: [...files],
    testRunner: 'domain',
    plugins: [fileURLToPath(new URL('runner.ts', import.meta.url))],
    // Long enough for a busy machine. Most infinite loops are detected by the hit limit, not by this timeout.
    timeoutMS: 300_000,
    // The native TypeScript compiler has no JavaScript API, so keep Stryker from processing a tsconfig file.
    tsconfigFile: 'absent.json',
    checkers: [],
    concurrency,
    tempDirName: join(directory, 'sandbox'),
    ignorePatterns: ['dist', 'coverage', 'test/lab', 'test/matrix'],
    reporters: ['progress-append-only', 'json'],
    jsonReporter: { fileName: join(directory, 'report.json') },
    disableTypeChecks: false,
    allowEmpty: true,
  });
  await stryker.runMutationTest();
  return readTallies(join(directory, 'report.json'));
}

interface Report {
  readonly files: Readonly<
    Record<string, { readonly mutants: readonly { readonly status: string; readonly location: Location }[] }>
  >;
}

interface Location {
  readonly start: { readonly line: number };
}

function readTallies(path: string): readonly Tally[] {
  // Stryker's report format: https://github.com/stryker-mutator/mutation-testing-elements (report-schema)
  const report = JSON.parse(readFileSync(path, 'utf8')) as Report;
  return Object.entries(report.files).map(([file, { mutants }]) => {
    const counted = mutants.filter(({ status }) => MUTANT_STATES.some((state) => state === status));
    const missed = counted.filter(({ status }) => status === 'Survived' || status === 'NoCoverage');
    for (const { status, location } of missed) {
      process.stdout.write(`${status.padEnd(10)} ${file}:${location.start.line}\n`);
    }
    return { file, found: counted.length - missed.length, missed: missed.length };
  });
}

function printSummary(tallies: readonly Tally[]): number {
  const score = ({ found, missed }: Omit<Tally, 'file'>): number => (100 * found) / Math.max(1, found + missed);
  const total = { found: 0, missed: 0 };
  for (const tally of [...tallies].sort((a, b) => score(a) - score(b))) {
    total.found += tally.found;
    total.missed += tally.missed;
    if (tally.found + tally.missed > 0) {
      process.stdout.write(`${score(tally).toFixed(1).padStart(6)} %  ${tally.file} (${tally.missed} missed)\n`);
    }
  }
  const all = score(total);
  process.stdout.write(
    `mutation score ${all.toFixed(1)} % of ${total.found + total.missed} mutants (at least ${MIN_SCORE} %)${all < MIN_SCORE ? '   UNDER' : ''}\n`,
  );
  return all < MIN_SCORE ? 1 : 0;
}
