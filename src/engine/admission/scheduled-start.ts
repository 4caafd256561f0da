/**
 * An approved run that begins at an appointed moment. Owns the waiting, and the review and reminder an hour before. Nothing of it is
 * kept but in the store: another process waits on.
 */
import type { Run } from '../../domain/run/run.ts';
import { saysOf } from '../../domain/timeline/older-texts.ts';
import type { RunContext } from '../run-context.ts';
import { endAsStale } from '../completion/finish-run.ts';
import { checkStart } from './permission.ts';

const WORD_BEFORE_MS = 60 * 60_000;
/** A host that slept, or whose clock was set, is noticed within so long. */
const LOOK_MS = 60_000;

export function isAhead({ plan }: Run, now: number): boolean {
  return plan.startsAt !== undefined && now < plan.startsAt;
}

/** Ends a scheduled run as `stale` now if it could not start at its time, while there is still time to plan it again. */
export async function reviewScheduled(context: RunContext, run: Run): Promise<Run> {
  const obstacle = await checkStart(context, run, 'all');
  return obstacle === null ? run : endAsStale(context, run, [obstacle]);
}

/** True when its moment has come; false when it ended before, or the process drains. A store that is in trouble is asked again. */
export async function awaitStart(context: RunContext): Promise<boolean> {
  const { deps, draining, id } = context;
  while (!draining.aborted) {
    const left = await untilStart(context).catch((cause: unknown) => {
      deps.log.warn('a run that waits for its time could not be read', { run: id, why: String(cause) });
      return LOOK_MS;
    });
    if (left === null || left <= 0) return left !== null;
    await deps.timers.sleep(Math.min(left, LOOK_MS), draining);
  }
  return false;
}

/** In ms; null when it is not waited for any more. */
async function untilStart(context: RunContext): Promise<number | null> {
  const run = await context.journal.read();
  if (run.state !== 'approved') return null;
  const left = (run.plan.startsAt ?? 0) - context.deps.clock.nowMs();
  if (left > 0 && left <= WORD_BEFORE_MS) await sayIfNews(context, run);
  return left;
}

/** Once; and not to those who approved it within that hour. */
async function sayIfNews(context: RunContext, run: Run): Promise<void> {
  const { deps, journal } = context;
  const { id, plan, approvals } = run;
  const at = plan.startsAt ?? 0;
  if (approvals.some((approval) => approval.at >= at - WORD_BEFORE_MS)) return;
  const entries = await deps.store.listTimeline({ run: id, kind: 'note' });
  if (entries.some((entry) => saysOf(entry).some(({ code }) => code === 'starts-soon'))) return;
  if ((await reviewScheduled(context, run)).state !== 'approved') return;
  await journal.note([journal.entry('note', { code: 'starts-soon', run: id, at })]);
}
