/**
 * Automatic retries for the step that writes `patch.global.sql` and for the wait steps that follow it.
 *
 * A missing patch file does not prove that the patch was applied, because LXD deletes the file inside a transaction
 * that it may still roll back. If a fresh probe shows that the file is gone and the rows in the nodes table are
 * unchanged, the patch is written again, up to three times. A timeout alone never triggers a rewrite.
 *
 * A wait that ended early is repeated instead of pausing the run, because LXD may have failed on the old rows just
 * before they were corrected. Waits are read-only, so repeating them is safe.
 */
import { getStepTraits } from '../../domain/plan/step-table.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import type { Run } from '../../domain/run/run.ts';
import { listRunSteps, type RunStep } from '../../domain/run/steps.ts';
import { formatPatchRetry } from '../../messages/plan-changes.ts';
import { reprobeCluster } from '../reprobe.ts';
import type { RunContext } from '../run-context.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';

const MAX_PATCH_WRITES = 4;

/**
 * `again` and `spent` both mean that the patch file is gone and had no effect. With `again` it will be rewritten, and
 * with `spent` the run has no attempts left.
 */
type PatchRetryResult = 'again' | 'spent' | 'unproven';

/**
 * Checks whether the patch must be rewritten. If the result is `again`, the write and wait steps are marked to be
 * repeated.
 */
export async function preparePatchRetry(context: RunContext, run: Run): Promise<PatchRetryResult> {
  const steps = listRunSteps(run);
  const writing = steps.filter(({ call }) => call.kind === 'write-patch');
  const wasWritten = writing.length > 0 && writing.every((step) => step.record.state === 'done');
  if (!wasWritten || !(await isGoneWithoutEffect(context, run, writing))) return 'unproven';
  if (writing.some((step) => step.record.attempts >= MAX_PATCH_WRITES)) return 'spent';
  const { journal } = context;
  await journal.note([journal.entry('note', { code: 'patch-again' })]);
  context.deps.notify(run.id, formatPatchRetry(run.id, getPackaging(run.plan)));
  const toRepeat = [
    ...writing,
    ...steps.filter(({ call }) => call.kind === 'await-patch-consumed' || call.kind === 'await-ready'),
  ];
  for (const step of toRepeat) if (step.record.attempts > 0) context.stepsToRepeat.add(step.key);
  return 'again';
}

async function isGoneWithoutEffect(context: RunContext, run: Run, writing: readonly RunStep[]): Promise<boolean> {
  const { observation, diagnosis } = await reprobeCluster(context);
  // If the plan excludes a dead member, skip it: no patch file was written there.
  const members = observation.members.filter(({ member }) => member !== run.plan.givenUp?.member);
  const call = writing[0]?.call;
  if (call?.kind !== 'write-patch' || diagnosis.rows === null) return false;
  const { rowIds, oldCounts } = call.patch;
  const rows = diagnosis.rows.rows.filter(({ id }) => rowIds.includes(id));
  const unchanged = rows.length === rowIds.length && rows.every((row) => oldCounts.includes(row.apiExtensions));
  const gone = members.every(({ facts }) => facts?.leftovers?.patchGlobal === null);
  const noneOnline = diagnosis.members.every(({ phase }) => phase !== 'serving');
  return unchanged && gone && noneOnline;
}

/** Checks whether the database patch had an effect, but only after a member has failed to become ready. */
export async function reviewPatch(context: RunContext, run: Run, stage: PlanStage): Promise<PatchRetryResult> {
  if (!stage.steps.some(({ call }) => call.kind === 'await-ready')) return 'unproven';
  if (run.steps.some(({ id, state }) => state === 'unknown' && stage.steps.some((step) => step.id === id)))
    return 'unproven';
  return preparePatchRetry(context, run);
}

/** Maximum attempts of a wait step: one after each of the four possible writes of the patch file, plus two more. */
const MAX_WAITS = 6;

/** If the only unfinished steps in the stage are waits that ended early, marks them to be repeated and returns true. */
export async function prepareWaitRetry(
  { stepsToRepeat, journal }: RunContext,
  run: Run,
  stage: PlanStage,
): Promise<boolean> {
  const open = listRunSteps(run).filter(({ id, record }) => id === stage.steps[0]?.id && record.state !== 'done');
  if (open.length === 0 || !open.every((step) => endedEarly(step) && step.record.attempts < MAX_WAITS)) return false;
  await journal.note([journal.entry('note', { code: 'wait-again', members: open.map(({ member }) => member) })]);
  for (const { key } of open) stepsToRepeat.add(key);
  return true;
}

function endedEarly(step: RunStep): boolean {
  const { note } = step.record;
  const reason = getStepTraits(step.call.kind).earlyExitReason;
  return reason !== undefined && note?.code === 'answer' && note.values['reason'] === reason;
}
