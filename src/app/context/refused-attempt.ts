/** Records a denied decision on a run in the timeline, and posts it once in the run's thread. */
import { canonicalJson } from '../../domain/common/canonical.ts';
import type { RefusalReason } from '../../domain/plan/refusal.ts';
import type { Run } from '../../domain/run/run.ts';
import type { RunEventFields } from '../../domain/message-params/run.ts';
import type { CommandContext } from './command-context.ts';
import { buildUserEntry } from './entries.ts';
import { announceEntry } from './milestones.ts';

export async function recordRefusal(
  ctx: CommandContext,
  run: Run,
  action: RunEventFields['refused']['act'],
  refused: readonly RefusalReason[],
): Promise<void> {
  const reasons = refused.map(({ code }) => code);
  const about = { cluster: run.cluster, run: run.id };
  const entry = buildUserEntry(ctx, 'approval-refused', about, { code: 'refused', run: run.id, act: action, reasons });
  const earlierEntries = await ctx.deps.store.listTimeline({ run: run.id });
  const [added] = await ctx.deps.store.appendTimeline([entry], ctx.deps.clock.nowMs());
  const isNew = !earlierEntries.some(
    ({ kind, actor, says }) =>
      kind === entry.kind && actor === entry.actor && canonicalJson(says ?? null) === canonicalJson(entry.says ?? null),
  );
  if (added === undefined || !isNew || ctx.address.platform === 'console') return;
  // A private reply is ephemeral, so also post the denial in the run's thread, where it stays visible.
  await announceEntry(ctx.deps, { kind: 'run', run: run.id }, added);
  ctx.deps.outbox.kick();
}
