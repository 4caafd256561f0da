/**
 * "File gone and rows unchanged" is not done: LXD removes the file inside a transaction that it may still roll back. Then the
 * patch is written again, at most three times; the decision rests on a fresh probe, never on the waiting alone.
 */
import type { Run } from '../../domain/run/run.ts';
import { stepsOf, type RunStep } from '../../domain/run/steps.ts';
import type { RunContext } from '../run-context.ts';
import { lookAgain } from '../reprobe.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { patchAgainWords } from '../../messages/changed.ts';

const MOST_WRITES = 4;

/** `again` and `spent`: it is proven to be gone without effect, with and without a write left to this run. */
type PatchFate = 'again' | 'spent' | 'unproven';

/** With `again`, the steps that write and wait are marked to run again. */
export async function preparePatchAgain(context: RunContext, run: Run): Promise<PatchFate> {
  const steps = stepsOf(run);
  const writing = steps.filter(({ call }) => call.kind === 'write-patch');
  const wasWritten = writing.length > 0 && writing.every((step) => step.record.state === 'done');
  if (!wasWritten || !(await isGoneWithoutEffect(context, run, writing))) return 'unproven';
  if (writing.some((step) => step.record.attempts >= MOST_WRITES)) return 'spent';
  const { journal } = context;
  await journal.note([journal.entry('note', { code: 'patch-again' })]);
  context.deps.tell(run.id, patchAgainWords(run.id));
  const again = [
    ...writing,
    ...steps.filter(({ call }) => call.kind === 'await-patch-consumed' || call.kind === 'await-ready'),
  ];
  for (const step of again) if (step.record.attempts > 0) context.again.add(step.key);
  return 'again';
}

async function isGoneWithoutEffect(context: RunContext, run: Run, writing: readonly RunStep[]): Promise<boolean> {
  const { observation, diagnosis } = await lookAgain(context);
  // Nothing was written on the member that was given up.
  const members = observation.members.filter(({ member }) => member !== run.plan.givenUp?.member);
  const call = writing[0]?.call;
  if (call?.kind !== 'write-patch' || diagnosis.rows === null) return false;
  const { rowIds, oldCounts } = call.patch;
  const rows = diagnosis.rows.rows.filter(({ id }) => rowIds.includes(id));
  const unchanged = rows.length === rowIds.length && rows.every((row) => oldCounts.includes(row.apiExtensions));
  const gone = members.every(({ facts }) => facts?.leftovers?.patchGlobal === null);
  const nobodyServes = diagnosis.members.every(({ phase }) => phase !== 'serving');
  return unchanged && gone && nobodyServes;
}

/** Only a member that does not become ready raises the question whether the patch had an effect. */
export async function reviewPatch(context: RunContext, run: Run, stage: PlanStage): Promise<PatchFate> {
  if (!stage.steps.some(({ call }) => call.kind === 'await-ready')) return 'unproven';
  if (run.steps.some(({ id, state }) => state === 'unknown' && stage.steps.some((step) => step.id === id)))
    return 'unproven';
  return preparePatchAgain(context, run);
}
