/** Rehearsal clusters for the cluster contract: one after the other in one directory, each new, behind the same addresses and keys. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';
import type { Series } from '../../src/simulator/builds.ts';
import { runSimulator } from '../../src/simulator/run.ts';
import type { MakeCluster } from '../contract/cluster.ts';

/** Called at the top of a test file; the directory goes with the file. */
export function rehearsalOf(series: Series): MakeCluster {
  const dir = mkdtempSync(join(tmpdir(), 'lockstep-rehearsal-'));
  afterAll(() => rmSync(dir, { recursive: true, force: true }));
  return async (scenario) => {
    const rehearsal = await runSimulator({ scenario, series, dir, idleMs: 0, fresh: true });
    return { config: rehearsal.config, dispose: () => rehearsal.close() };
  };
}
