/** Records that the stages for a reboot are not needed, or that the maintenance window has no room for more hosts. */
import type { MemberName } from '../../domain/common/ids.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { listCoveredStages, maySkipStage } from '../../domain/run/skipped-stages.ts';
import { listRunSteps, type RunStep } from '../../domain/run/steps.ts';
import { listStepsAfterWindow } from '../../domain/run/window-end.ts';
import type { SkipReason } from '../../domain/timeline/run-details.ts';
import { formatSkippedReboot, WINDOW_CLOSED } from '../../procedures/shared/host-messages.ts';
import type { RunContext } from '../run-context.ts';

export async function skipStages(
  context: RunContext,
  stage: PlanStage,
  reasons: ReadonlyMap<MemberName, SkipReason>,
): Promise<{ readonly kind: 'skipped' }> {
  const run = context.journal.read();
  // A parallel step may have found a reboot due with a later probe, and begun. The caller then runs the others.
  if (!maySkipStage(run, stage)) return { kind: 'skipped' };
  const stages = listCoveredStages(run.plan, stage);
  const steps = listRunSteps(run).filter((step) => stages.includes(step.stage));
  const findReason = (member: MemberName): SkipReason => reasons.get(member) ?? 'not-due';
  const text = formatSkippedReboot((why) => (stage.ifRebootDue ?? []).filter((member) => findReason(member) === why));
  await recordSkipped(context, steps, findReason, text);
  return { kind: 'skipped' };
}

export async function skipRemainingHosts(context: RunContext): Promise<{ readonly kind: 'skipped' }> {
  await recordSkipped(context, listStepsAfterWindow(context.journal.read()), () => 'window-closed', WINDOW_CLOSED);
  return { kind: 'skipped' };
}

async function recordSkipped(
  { deps, journal, id: run }: RunContext,
  steps: readonly RunStep[],
  findReason: (member: MemberName) => SkipReason,
  text: string,
): Promise<void> {
  const at = deps.clock.nowMs();
  await deps.store.transaction((tx) => {
    for (const { id, member } of steps) {
      const note = { code: 'skipped', why: findReason(member) } as const;
      tx.recordOutcome({
        run,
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
}
