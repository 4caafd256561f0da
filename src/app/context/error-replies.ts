/** Renders and sends the two error replies that all command handlers share: refusals and problems. */
import type { Action } from '../../chat/message.ts';
import { problemData, problemMessage, refusalData, refusalMessage } from '../../chat/views/answers.ts';
import type { RefusalCode } from '../../domain/finding/refusal-codes.ts';
import type { Problem } from '../../domain/common/problem.ts';
import type { Refusal } from '../../domain/remediation/refusal.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import { isOwnChannel, limitReplies } from './audience.ts';
import type { CommandContext } from './command-context.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { findCluster } from './cluster-lookup.ts';
import { listOnePerPerson } from '../../domain/policy/policy.ts';

export function renderRefusal(title: string, refusal: Refusal, actions: readonly Action[] = []): RenderedMessage {
  const pkg = getPackaging(refusal);
  return { message: refusalMessage(title, refusal, pkg, actions), data: refusalData(refusal, pkg) };
}

export function renderProblem(problem: Problem): RenderedMessage {
  return { message: problemMessage(problem), data: problemData(problem) };
}

/**
 * Refusals about the user or their input, which only that user sees. All other refusals concern the cluster or the run
 * and are public in the cluster's channel.
 */
const PRIVATE_REFUSALS: ReadonlySet<RefusalCode> = new Set([
  'not-allowed',
  'own-approval',
  'accounts-unlinked',
  'console-approval-disallowed',
  'already-decided',
  'ambiguous-run',
  'ambiguous-incident',
  'no-pending-run',
  'confirm-stop',
  'confirm-dead',
]);

export async function refuse(ctx: CommandContext, title: string, refusal: Refusal): Promise<void> {
  const isPrivate = refusal.reasons.every(({ code }) => PRIVATE_REFUSALS.has(code));
  const cluster = findCluster(ctx.deps, refusal.cluster ?? '');
  const reasons = refusal.reasons.map((reason) =>
    cluster === undefined || reason.named === undefined
      ? reason
      : { ...reason, named: listOnePerPerson(cluster, reason.named, ctx.address.platform) },
  );
  const rendered = renderRefusal(title, { ...refusal, reasons });
  if (isPrivate) return ctx.replyPrivately(rendered);
  await (cluster === undefined ? ctx : limitReplies(ctx, [cluster])).post(rendered);
}

/** Internal and database errors are public in a cluster's channel. Input errors go only to the user who made them. */
export async function replyWithProblem(ctx: CommandContext, problem: Problem): Promise<void> {
  const isInternal = problem.code === 'internal' || problem.code.startsWith('data-');
  if (!isInternal) return ctx.replyPrivately(renderProblem(problem));
  const owners = ctx.deps.clusters.filter((cluster) => isOwnChannel(cluster, ctx.address));
  await limitReplies(ctx, owners).post(renderProblem(problem));
}
