/** An attempt to decide about a run by somebody who may not: on record, and once in the thread of the run's card, where others see it. */
import { canonicalJson } from '../../domain/common/canonical.ts';
import type { RefusalReason } from '../../domain/plan/refusal.ts';
import type { Run } from '../../domain/run/run.ts';
import type { RunFacts } from '../../domain/message-params/run.ts';
import type { Call } from './command-context.ts';
import { entryBy } from './entries.ts';
import { announceEntry } from './milestones.ts';

export async function recordRefusal(
  call: Call,
  run: Run,
  act: RunFacts['refused']['act'],
  refused: readonly RefusalReason[],
): Promise<void> {
  const reasons = refused.map(({ code }) => code);
  const about = { cluster: run.cluster, run: run.id };
  const entry = entryBy(call, 'approval-refused', about, { code: 'refused', run: run.id, act, reasons });
  const before = await call.deps.store.listTimeline({ run: run.id });
  const [added] = await call.deps.store.appendTimeline([entry], call.deps.clock.nowMs());
  const isNew = !before.some(
    ({ kind, actor, says }) =>
      kind === entry.kind && actor === entry.actor && canonicalJson(says ?? null) === canonicalJson(entry.says ?? null),
  );
  if (added === undefined || !isNew || call.address.platform === 'console') return;
  // Only who looks at that moment sees a private answer: the thread keeps it.
  await announceEntry(call.deps, { kind: 'run', run: run.id }, added);
  call.deps.outbox.kick();
}
