/** Plans that wait for an approval: one reminder when half of the time is over, one line when all of it is. */
import type { Run } from '../../domain/run/run.ts';
import { runWords } from '../../messages/runs/run.ts';
import type { AppDeps } from '../context/deps.ts';
import { announce, announceEntry } from '../context/milestones.ts';

type Deps = Pick<AppDeps, 'store' | 'clock' | 'outbox'>;

/** Ends the plans whose time is over, and says so in their threads. */
export async function expirePlans(deps: Deps): Promise<void> {
  const expired = await deps.store.expireRuns(deps.clock.nowMs());
  for (const run of expired) await announce(deps, run, 'expired');
  if (expired.length > 0) deps.outbox.kick();
}

export async function watchApprovals(deps: Deps): Promise<void> {
  const now = deps.clock.nowMs();
  await expirePlans(deps);
  const waiting = await deps.store.listRuns({ states: ['awaiting-approval'] });
  const late = waiting.filter(({ createdAt, expiresAt }) => now - createdAt >= (expiresAt - createdAt) / 2);
  const reminded = await Promise.all(late.map((run) => remind(deps, run, now)));
  if (reminded.includes(true)) deps.outbox.kick();
}

/** False when it was done before, also by an earlier process. */
async function remind({ store }: Deps, run: Run, now: number): Promise<boolean> {
  const asked = (await store.listTimeline({ run: run.id })).filter(({ kind }) => kind === 'approval-asked');
  if (asked.some(({ actor }) => actor === REMINDER)) return false;
  const says = [{ code: 'still-waits', run: run.id, leftMs: run.expiresAt - now }] as const;
  const about = { cluster: run.cluster, run: run.id, incident: run.incident, member: null };
  const told = { actor: REMINDER, text: runWords(says), evidence: null, says };
  const entry = { ...about, ...told, happenedAt: now, kind: 'approval-asked' } as const;
  for (const made of await store.appendTimeline([entry], now)) {
    await announceEntry({ store }, { kind: 'run', run: run.id }, made);
  }
  return true;
}

export const REMINDER = 'lockstep';
