/** Records that the stages for a reboot are not needed. */
import type { MemberName } from '../../domain/common/ids.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { getStageDecision, listCoveredStages } from '../../domain/run/skipped-stages.ts';
import { listRunSteps } from '../../domain/run/steps.ts';
import type { SkipReason } from '../../domain/timeline/run-details.ts';
import { formatSkippedReboot } from '../../procedures/shared/host-messages.ts';
import type { RunContext } from '../run-context.ts';

/** `undecidable` are the members for which it is unknown whether a reboot is due. */
export async function skipStages(
  { deps, journal }: RunContext,
  stage: PlanStage,
  undecidable: readonly MemberName[],
): Promise<{ readonly kind: 'skipped' }> {
  const run = await journal.read();
  // A parallel step may have found a reboot due with a later probe, and begun. The caller then runs the others.
  if (getStageDecision(run, stage) === 'runs') return { kind: 'skipped' };
  const stages = listCoveredStages(run.plan, stage);
  const text = formatSkippedReboot(stage.ifRebootDue ?? [], undecidable);
  const steps = listRunSteps(run).filter((step) => stages.includes(step.stage));
  for (const step of steps) {
    const why: SkipReason = undecidable.includes(step.member) ? 'not-decidable' : 'not-due';
    await deps.store.recordOutcome({
      run: run.id,
      step: step.id,
      member: step.member,
      state: 'done',
      at: deps.clock.nowMs(),
      exitCode: null,
      note: { code: 'skipped', why },
      output: null,
      entries: step === steps.at(-1) ? [journal.entry('note', { code: 'text', text })] : [],
    });
  }
  deps.onChange();
  return { kind: 'skipped' };
}
