/** What the benchmarks of `reboot` and `update-hosts` share. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runConsole } from '../../support/lab/console.ts';
import type { LabMember, Machines } from '../lab/machines.ts';
import { extractTimes } from './recovery/lockstep.ts';

/** Returns the members in Lockstep's order. */
export async function listLeaderLast(lab: Machines, client: string): Promise<readonly LabMember[]> {
  const leader = /^(\w+),.*database-leader/m.exec(await lab.must('m1', `${client} cluster list -f csv`))?.[1];
  return lab.members.toSorted((a, b) => Number(a.name === leader) - Number(b.name === leader));
}

/** Shows where the time of the run in this data directory went. The gates are evaluated between the steps. */
export async function logStepTimes(config: string, data: string): Promise<void> {
  // Only an export has all entries of a long run.
  await runConsole({ config, data, as: 'alice', commands: ['timeline lab --format json'] });
  const [file] = readdirSync(join(data, 'exports')).filter((name) => name.endsWith('.json'));
  const { entries } = JSON.parse(readFileSync(join(data, 'exports', file), 'utf8'));
  const { approvedAt, endedAt, stages } = extractTimes(entries, entries.find(({ run }) => run !== null).run);
  const totals = new Map([['between steps', endedAt - approvedAt]]);
  for (const { title, from, to } of stages) {
    const kind = title.replace(/^\d+-/, '');
    totals.set(kind, (totals.get(kind) ?? 0) + to - from);
    totals.set('between steps', (totals.get('between steps') ?? 0) - (to - from));
  }
  process.stderr.write(`${[...totals].map(([name, ms]) => `${name} ${(ms / 1000).toFixed(1)} s`).join(', ')}\n`);
}
