/**
 * Creates simulated clusters for the cluster contract tests. Each cluster starts fresh, but they run one at a time in
 * the same directory with the same addresses and keys.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';
import type { Series } from '../../src/simulator/builds.ts';
import { runSimulator } from '../../src/simulator/run.ts';
import type { MakeCluster } from '../support/contract/cluster.ts';

/** Call this at the top level of a test file. The directory is removed after the file's tests have run. */
export function simulatedClusterFactory(series: Series): MakeCluster {
  const dir = mkdtempSync(join(tmpdir(), 'lockstep-rehearsal-'));
  afterAll(() => rmSync(dir, { recursive: true, force: true }));
  return async (scenario) => {
    const simulator = await runSimulator({ scenario, series, dir, idleMs: 0, heartbeatMs: 1000, fresh: true });
    return { config: simulator.config, dispose: () => simulator.close() };
  };
}
