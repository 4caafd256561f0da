/** Records that the stages for a reboot are not needed. */
import type { MemberName } from '../../domain/common/ids.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { getStageDecision, listCoveredStages } from '../../domain/run/skipped-stages.ts';
import { isSkipped, listRunSteps } from '../../domain/run/steps.ts';
import type { SkipReason } from '../../domain/timeline/run-details.ts';
import { formatSkippedReboot } from '../../procedures/shared/host-messages.ts';
import type { RunContext } from '../run-context.ts';

/** After a restart, `reasons` is empty, and the steps that were already skipped have them. */
export async function skipStages(
  { deps, journal }: RunContext,
  stage: PlanStage,
  reasons: ReadonlyMap<MemberName, SkipReason>,
): Promise<{ readonly kind: 'skipped' }> {
  const run = journal.read();
  // A parallel step may have found a reboot due with a later probe, and begun. The caller then runs the others.
  if (getStageDecision(run, stage) === 'runs') return { kind: 'skipped' };
  const stages = listCoveredStages(run.plan, stage);
  const steps = listRunSteps(run).filter((step) => stages.includes(step.stage));
  const findReason = (member: MemberName): SkipReason => {
    const note = run.steps.findLast((step) => step.member === member && isSkipped(step))?.note;
    return reasons.get(member) ?? (note?.code === 'skipped' ? note.why : 'not-due');
  };
  const text = formatSkippedReboot((why) => (stage.ifRebootDue ?? []).filter((member) => findReason(member) === why));
  for (const step of steps) {
    await deps.store.recordOutcome({
      run: run.id,
      step: step.id,
      member: step.member,
      state: 'done',
      at: deps.clock.nowMs(),
      exitCode: null,
      note: { code: 'skipped', why: findReason(step.member) },
      output: null,
      entries: step === steps.at(-1) ? [journal.entry('note', { code: 'text', text })] : [],
    });
  }
  deps.onChange();
  return { kind: 'skipped' };
}
