/**
 * Runs consecutive recoveries on real LXD daemons while other processes saturate every core. Under load, crash-looping
 * members appear in a different state on each probe. Counts the plans that were declared stale. The load ends with this
 * process.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { type Lab, startLab } from '../lab/lab.ts';
import { newDirectory } from '../../support/lab/cluster.ts';
import { type ConsoleResult, listData, formatConsoleResult, runConsole } from '../../support/lab/console.ts';

const BUSY_PER_CORE = 8;
/** A busy loop that exits when its parent process is gone. */
const BUSY = 'while kill -0 "$1"; do i=0; while [ $i -lt 300000 ]; do i=$((i + 1)); done; done';

/** Resolves to true if every recovery succeeded. */
export async function runBusy(rounds: number): Promise<boolean> {
  const lab = await startLab();
  const states: string[] = [];
  try {
    for (let round = 1; round <= rounds; round += 1) {
      await lab.scenario('downgraded-all');
      const load = startLoad();
      const begun = Date.now();
      try {
        const { state, text } = await recoverOnce(lab);
        states.push(state);
        const took = ((Date.now() - begun) / 1000).toFixed(0);
        process.stdout.write(`${round} of ${rounds}: ${state} after ${took} s: ${text}\n`);
      } finally {
        await Promise.all(load.map(stop));
      }
    }
  } finally {
    await lab.down();
  }
  const count = (state: string): number => states.filter((one) => one === state).length;
  process.stdout.write(`\n${count('succeeded')} of ${rounds} succeeded, ${count('stale')} stale\n`);
  return count('succeeded') === rounds;
}

interface RecoveryOutcome {
  readonly state: string;
  readonly text: string;
}

async function recoverOnce(lab: Lab): Promise<RecoveryOutcome> {
  const paths = { config: lab.configPath, data: newDirectory() };
  const drafted = await runConsole({ ...paths, as: 'alice', commands: ['recover lab'] });
  if (listData(drafted, 'plan').length === 0) return { state: 'no plan', text: formatRefusals(drafted) };
  const ended = await runConsole({ ...paths, as: 'bob', commands: ['approve'] });
  return { state: listData(ended, 'run').at(-1)?.state ?? 'no run reported', text: getLastSummary(ended) };
}

function formatRefusals(end: ConsoleResult): string {
  return listData(end, 'refusal')
    .flatMap(({ reasons }) => reasons.map(({ text }) => text))
    .join(' ');
}

function getLastSummary(end: ConsoleResult): string {
  const card = end.lines.findLast(({ data }) => data?.kind === 'run');
  return card?.message.summary ?? formatConsoleResult(end);
}

function startLoad(): readonly ChildProcess[] {
  return Array.from({ length: BUSY_PER_CORE * availableParallelism() }, () =>
    spawn('sh', ['-c', BUSY, 'busy', String(process.pid)], { stdio: 'ignore' }),
  );
}

function stop(child: ChildProcess): Promise<void> {
  return new Promise((resolve) => {
    child.once('exit', () => resolve());
    if (child.exitCode !== null || child.signalCode !== null || !child.kill('SIGTERM')) resolve();
  });
}
