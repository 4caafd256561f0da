/** Asks the engine to resume a paused run, and tells the person who asked if the admission check refuses it. */
import { findApprovalRequest } from '../../domain/run/admission.ts';
import { notDone } from '../../messages/answers/not-done.ts';
import { nextStepWords, runWords } from '../../messages/runs/run.ts';
import { refuse } from '../context/answer.ts';
import type { Call } from '../context/command-context.ts';
import type { Runs } from '../context/deps.ts';
import { waitForRun } from '../context/wait.ts';

export async function resumeRun(
  call: Call,
  request: Parameters<Runs['resume']>[0],
  { wait }: { readonly wait: boolean },
): Promise<void> {
  call.handles(request.run);
  const run = await call.deps.runs.resume(request);
  call.deps.outbox.kick();
  const refusal = run.state === 'paused' ? run.explanation?.find((says) => says.code === 'not-resumed') : undefined;
  if (refusal !== undefined) {
    const code = findApprovalRequest(run) === undefined ? 'not-admitted' : 'approval-required';
    const reasons = [{ code, text: runWords(refusal.why) }] as const;
    return refuse(call, notDone('resume', run.id), { cluster: run.cluster, reasons, next: nextStepWords(run) });
  }
  if (wait) await waitForRun(call, run.id);
}
