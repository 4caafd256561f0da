/** What the benchmarks of `reboot` and `update-hosts` share. */
import { join } from 'node:path';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import type { LabMember, Machines } from '../lab/machines.ts';

/** Returns the members in Lockstep's order. */
export async function listLeaderLast(lab: Machines, client: string): Promise<readonly LabMember[]> {
  const leader = /^(\w+),.*database-leader/m.exec(await lab.must('m1', `${client} cluster list -f csv`))?.[1];
  return lab.members.toSorted((a, b) => Number(a.name === leader) - Number(b.name === leader));
}

/** Shows where the time of the run in this data directory went. The gates are evaluated between the steps. */
export function logStepTimes(data: string): void {
  const database = openDatabase(join(data, 'lockstep.db'));
  const runMs = Number(database.prepare('SELECT ended_at - started_at FROM run').pluck().get());
  // The timeline has no entry for a read-only step that succeeds at once.
  const stages = database
    .prepare('SELECT id, MAX(ended_at) - MIN(started_at) AS ms FROM step WHERE attempts > 0 GROUP BY id')
    .all() as readonly { readonly id: string; readonly ms: number }[];
  database.close();
  const totals = new Map([['between steps', stages.reduce((left, { ms }) => left - ms, runMs)]]);
  for (const { id, ms } of stages) {
    const kind = id.replace(/^\d+-/, '');
    totals.set(kind, (totals.get(kind) ?? 0) + ms);
  }
  const parts = [...totals].sort(([, a], [, b]) => b - a).map(([name, ms]) => `${name} ${formatSeconds(ms)}`);
  process.stderr.write(`${formatSeconds(runMs)} after the run's start: ${parts.join(', ')}\n`);
}

export function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
