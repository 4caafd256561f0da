/** Asks the engine to resume a paused run, and replies with a refusal if the engine's checks keep the run paused. */
import { findApprovalRequest } from '../../domain/run/admission.ts';
import { formatRefusedActionTitle } from '../../messages/answers/refusal-titles.ts';
import { formatRunNextSteps, formatRunEvents } from '../../messages/runs/run.ts';
import { refuse } from '../context/error-replies.ts';
import { type CommandContext, waitForRun } from '../context/command-context.ts';
import type { RunControl } from '../context/deps.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { formatResumeAccepted } from '../../messages/answers/decisions.ts';
import { confirmDecision } from '../routing/card-link.ts';

export async function resumeRun(
  ctx: CommandContext,
  request: Parameters<RunControl['resume']>[0],
  { wait, isTyped = false }: { readonly wait: boolean; readonly isTyped?: boolean },
): Promise<void> {
  ctx.trackRun(request.run);
  const run = await ctx.deps.runs.resume(request);
  ctx.deps.outbox.kick();
  const refusal = run.state === 'paused' ? run.explanation?.find((says) => says.code === 'not-resumed') : undefined;
  if (refusal !== undefined) {
    const code = findApprovalRequest(run) === undefined ? 'not-admitted' : 'approval-required';
    const reasons = [{ code, text: formatRunEvents(refusal.why, getPackaging(run.plan)) }] as const;
    return refuse(ctx, formatRefusedActionTitle('resume', run.id), {
      cluster: run.cluster,
      reasons,
      next: formatRunNextSteps(run),
    });
  }
  if (isTyped) await confirmDecision(ctx, run.id, formatResumeAccepted(run, request.verdict));
  if (wait) await waitForRun(ctx, run.id);
}
