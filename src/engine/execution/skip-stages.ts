/** Records that the stages for a reboot are not needed. */
import type { MemberName } from '../../domain/common/ids.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { listCoveredStages, maySkipStage } from '../../domain/run/skipped-stages.ts';
import { listRunSteps } from '../../domain/run/steps.ts';
import type { SkipReason } from '../../domain/timeline/run-details.ts';
import { formatSkippedReboot } from '../../procedures/shared/host-messages.ts';
import type { RunContext } from '../run-context.ts';

export async function skipStages(
  { deps, journal }: RunContext,
  stage: PlanStage,
  reasons: ReadonlyMap<MemberName, SkipReason>,
): Promise<{ readonly kind: 'skipped' }> {
  const run = journal.read();
  // A parallel step may have found a reboot due with a later probe, and begun. The caller then runs the others.
  if (!maySkipStage(run, stage)) return { kind: 'skipped' };
  const stages = listCoveredStages(run.plan, stage);
  const steps = listRunSteps(run).filter((step) => stages.includes(step.stage));
  const findReason = (member: MemberName): SkipReason => reasons.get(member) ?? 'not-due';
  const text = formatSkippedReboot((why) => (stage.ifRebootDue ?? []).filter((member) => findReason(member) === why));
  const at = deps.clock.nowMs();
  await deps.store.transaction((tx) => {
    for (const { id, member } of steps) {
      const note = { code: 'skipped', why: findReason(member) } as const;
      tx.recordOutcome({
        run: run.id,
        step: id,
        member,
        state: 'done',
        at,
        exitCode: null,
        note,
        output: null,
        entries: [],
      });
    }
    tx.appendTimeline([journal.entry('note', { code: 'text', text })], at);
  });
  deps.onChange();
  return { kind: 'skipped' };
}
