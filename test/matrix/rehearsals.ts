/** All cases on rehearsal clusters, several side by side: most of a run is waiting. Each has a directory of its own. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { stopRehearsal } from '../../src/rehearsal/ensure.ts';
import { ensureBuilt } from '../support/build.ts';
import { run } from '../e2e/cli.ts';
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
      let report: CaseReport;
      try {
        report = await playOne(one, host);
      } catch (error) {
        report = reportOfError(error);
        await host.end();
        host = startHost();
      }
      done(one, report, Date.now() - begun);
    }
    await host.end();
  };
  await Promise.all(Array.from({ length: Math.min(jobs, cases.length) }, worker));
}

async function playOne(one: MatrixCase, host: Host): Promise<CaseReport> {
  const home = makeTemporaryDirectory('lockstep-matrix-');
  try {
    const ground = await openRehearsal({ host, situation: one.situation, home: home.path, seed: one.seed });
    const report = await runCase(one, ground);
    await ground.close();
    return report;
  } finally {
    await removeLate(home.path);
  }
}

/** Each on a cluster of its own; `only` has their numbers, from 1. */
export async function playLives(only: readonly number[] | null, jobs: number): Promise<boolean> {
  ensureBuilt();
  const chosen = LIVES.filter((_life, index) => only === null || only.includes(index + 1));
  const left = [...chosen];
  let bad = 0;
  const worker = async (): Promise<void> => {
    for (let life = left.shift(); life !== undefined; life = left.shift()) {
      const begun = Date.now();
      const wrong = await playLife(life).catch((error: unknown) => [String(error)]);
      if (wrong.length > 0) bad += 1;
      const took = ((Date.now() - begun) / 1000).toFixed(0);
      console.log(`${wrong.length === 0 ? 'ok ' : 'BAD'} ${life.name} (${took} s)`);
      for (const text of wrong) console.log(`      WRONG: ${text}`);
    }
  };
  await Promise.all(Array.from({ length: Math.min(jobs, chosen.length) }, worker));
  console.log(`matrix: ${String(chosen.length - bad)} passed, ${String(bad)} failed`);
  return bad === 0 && chosen.length > 0;
}

async function playLife(life: Life): Promise<readonly string[]> {
  const home = makeTemporaryDirectory('lockstep-lives-');
  const dir = join(home.path, 'rehearsal');
  try {
    await run(['console', '--json', '--data', home.path, '--as', 'alice'], 'status');
    return await life.play({ cluster: 'rehearsal', config: join(dir, 'clusters.yaml'), dir: home.path });
  } finally {
    await stopRehearsal(dir);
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
