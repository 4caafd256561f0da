/**
 * The smoke suite of the CI gate. It runs each main path once on real LXD daemons, without downloads,
 * and verifies every result on the members. Add a test here only after it has passed ten times in a row.
 */
import { expect } from 'vitest';
import type { Lab } from '../../tools/lab/lab.ts';
import { REVISIONS } from '../../tools/lab/machines.ts';
import { readImpact, readWorkloadPids, newDirectory } from '../../support/lab/cluster.ts';
import { formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';
import { expectClusterRecovered, expectHealthyStatus } from '../../support/lab/assertions.ts';

/** Requests and approves a run in the scenario, and expects all members on `revision` with their instances untouched. */
export async function expectStrategySucceeds(lab: Lab, { strategy, scenario, request, revision }): Promise<void> {
  await lab.scenario(scenario);
  const pids = await readWorkloadPids(lab);
  const commands = [request, '/as bob', 'approve', 'status lab', 'timeline lab'];
  const end = await runConsole({ config: lab.configPath, data: newDirectory(), as: 'alice', commands });
  expect(requireLastData(end, 'run'), formatConsoleResult(end)).toMatchObject({ strategy, state: 'succeeded' });
  expect(requireLastData(end, 'timeline').entries.map(({ kind }) => kind)).toContain('verified');
  expect(end.code).toBe(0);
  expectHealthyStatus(end, REVISIONS[revision].extensions);
  await expectClusterRecovered(lab, REVISIONS[revision].extensions);
  for (const { name } of lab.members) expect(await lab.must(name, 'readlink /snap/lxd/current')).toBe(revision);
  expect(await readWorkloadPids(lab)).toEqual(pids);
  // During an upgrade, the last old daemons have no leader, so the snap's stop script kills them.
  const allowed = (event: string): boolean => strategy === 'upgrade' && event.includes('daemon-killed');
  expect((await readImpact(lab)).filter((event) => !allowed(event))).toEqual([]);
}
