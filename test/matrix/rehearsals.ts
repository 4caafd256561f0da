/** All cases on rehearsal clusters, several side by side: most of a run is waiting. Each has a directory of its own. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { stopSimulator } from '../../src/simulator/ensure.ts';
import { type Failure, printVerdict } from '../support/failure-report.ts';
import { readTimelineTail } from '../support/timeline-tail.ts';
import { run } from '../e2e/cli.ts';
import { killConsoles } from '../lab/support/console.ts';
import type { MatrixCase } from './cases.ts';
import { LIVES, type Life } from './lives.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import { openRehearsal, startHost, type Host } from './rehearsal-ground.ts';
import { reportOfError, type Done } from './report.ts';
import { runCase, type CaseReport } from './run-case.ts';

export async function playOnRehearsals(cases: readonly MatrixCase[], jobs: number, done: Done): Promise<void> {
  const left = [...cases];
  const worker = async (): Promise<void> => {
    let host = startHost();
    for (let one = left.shift(); one !== undefined; one = left.shift()) {
      const begun = Date.now();
      const home = makeTemporaryDirectory('lockstep-matrix-');
      let report: CaseReport;
      try {
        report = await playOne(one, host, home.path);
      } catch (error) {
        report = reportOfError(error, home.path);
        await host.end();
        host = startHost();
      }
      await removeLate(home.path);
      done(one, report, Date.now() - begun);
    }
    await host.end();
  };
  await Promise.all(Array.from({ length: Math.min(jobs, cases.length) }, worker));
}

async function playOne(one: MatrixCase, host: Host, home: string): Promise<CaseReport> {
  const ground = await openRehearsal({ host, situation: one.situation, home, seed: one.seed });
  const report = await runCase(one, ground);
  await ground.close();
  return report;
}

/** Each on a cluster of its own; `only` has their numbers, from 1. */
export async function playLives(only: readonly number[] | null, jobs: number): Promise<boolean> {
  const chosen = LIVES.filter((_life, index) => only === null || only.includes(index + 1));
  const left = [...chosen];
  const failures: Failure[] = [];
  const worker = async (): Promise<void> => {
    for (let life = left.shift(); life !== undefined; life = left.shift()) {
      const begun = Date.now();
      const { wrong, timeline } = await playLife(life);
      const where = `to repeat: npm run matrix -- --lives --only ${String(LIVES.indexOf(life) + 1)}`;
      if (wrong.length > 0) failures.push({ name: life.name, message: wrong.join('\n'), where, timeline });
      const took = ((Date.now() - begun) / 1000).toFixed(0);
      console.log(`${wrong.length === 0 ? 'ok ' : 'BAD'} ${life.name} (${took} s)`);
      for (const text of wrong) console.log(`      WRONG: ${text}`);
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, chosen.length) }, worker));
  await killConsoles();
  return printVerdict('matrix', chosen.length - failures.length, failures);
}

async function playLife(life: Life): Promise<Pick<CaseReport, 'wrong' | 'timeline'>> {
  const home = makeTemporaryDirectory('lockstep-lives-');
  const dir = join(home.path, 'rehearsal');
  try {
    await run(['console', '--json', '--data', home.path, '--as', 'alice'], 'status');
    const wrong = await life.play({ cluster: 'rehearsal', config: join(dir, 'clusters.yaml'), dir: home.path });
    return { wrong, timeline: readTimelineTail(home.path) };
  } catch (error) {
    return reportOfError(error, home.path);
  } finally {
    await stopSimulator(dir);
    await removeLate(home.path);
  }
}

/** A script of a member may still be writing its last file. */
async function removeLate(path: string): Promise<void> {
  try {
    await rm(path, { recursive: true, force: true, maxRetries: 20, retryDelay: 200 });
  } catch (error) {
    console.log(`      ${path} could not be removed: ${error instanceof Error ? error.message : String(error)}`);
  }
}
