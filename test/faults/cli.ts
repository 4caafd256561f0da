/**
 * `npm run faults [-- NAME…]`: everything that can go wrong around a recovery, on real LXD daemons over real SSH, and what can become of the
 * installation that runs it. Prints what the card said and how it ended; exits 1 when a run was called a success that was none, or ended
 * as it must not. `--runs` plays only the former, `--lives` only the latter, `--jobs 2` on so many labs at once; `--busy 20` so many
 * recoveries in a row while every core is busy. Needs root.
 */
import { parseArgs } from 'node:util';
import { buildPrograms } from '../matrix/build.ts';
import { removeDirectories } from '../lab/support/cluster.ts';
import { LIVES } from '../matrix/lives.ts';
import { killConsoles } from '../lab/support/console.ts';
import { printVerdict } from '../support/failure-report.ts';
import { readTimelineTail } from '../support/timeline-tail.ts';
import { runBusy } from './busy.ts';
import { FAULTS } from './cases.ts';
import { runLife } from './lives.ts';
import { type FaultReport, runFault } from './run-case.ts';
import { openWorld, type World } from './world.ts';

const LONGEST_CARD = 600;

interface Case {
  readonly name: string;
  readonly run: (world: World) => Promise<FaultReport>;
}

const OF_THE_RUN: readonly Case[] = FAULTS.map((one) => ({ name: one.name, run: (world) => runFault(world, one) }));
const OF_THE_INSTALLATION: readonly Case[] = LIVES.map((life) => ({
  name: life.name,
  run: (world) => runLife(world, life),
}));

process.exitCode = await main(process.argv.slice(2));

async function main(args: readonly string[]): Promise<number> {
  const options = {
    busy: { type: 'string' },
    jobs: { type: 'string' },
    runs: { type: 'boolean' },
    lives: { type: 'boolean' },
  } as const;
  const { positionals: words, values } = parseArgs({ args: [...args], options, allowPositionals: true });
  if (process.getuid?.() !== 0) {
    process.stderr.write('faults: needs root on Debian, as the lab does\n');
    return 2;
  }
  if (values.busy !== undefined) {
    buildPrograms();
    return (await runBusy(Number(values.busy))) ? 0 : 1;
  }
  const cases = [...(values.lives === true ? [] : OF_THE_RUN), ...(values.runs === true ? [] : OF_THE_INSTALLATION)];
  const chosen = cases.filter(({ name }) => words.length === 0 || words.some((word) => name.includes(word)));
  if (chosen.length === 0) {
    process.stderr.write(
      `faults: none of them has that in its name:\n${cases.map(({ name }) => `  ${name}`).join('\n')}\n`,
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
  const left = [...chosen];
  const play = async (world: World): Promise<void> => {
    for (let one = left.shift(); one !== undefined; one = left.shift()) {
      const { name } = one;
      const report = await one.run(world).catch((error: unknown) => broken(name, error, world));
      reports.push(report);
      print(report);
    }
  };
  try {
    while (worlds.length < Math.min(Number(values.jobs ?? 1), chosen.length)) worlds.push(await openWorld());
    await Promise.all(worlds.map(play));
  } finally {
    await killConsoles();
    await closeAll();
    removeDirectories();
  }
  const failures = reports
    .filter(({ wrong }) => wrong.length > 0)
    .map(({ name, wrong, timeline }) => ({ name, message: wrong.join('\n'), where: null, timeline }));
  return printVerdict('faults', reports.length - failures.length, failures) ? 0 : 1;
}

/** What goes wrong around a case is a wrong end of it. */
function broken(name: string, error: unknown, { data }: World): FaultReport {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return { name, states: [], card: '', wrong: [text], timeline: readTimelineTail(data), tookMs: 0 };
}

function print({ name, states, card, wrong, tookMs }: FaultReport): void {
  const lines = [
    `${wrong.length === 0 ? 'ok ' : 'BAD'} ${name}: ${states.join(', then ')} (${(tookMs / 1000).toFixed(0)} s)`,
    ...(card === '' ? [] : [`      card: ${card.slice(0, LONGEST_CARD)}`]),
    ...wrong.map((text) => `      WRONG: ${text}`),
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
}
