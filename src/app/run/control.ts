/**
 * Implements `abort`, `resume` and `wait`. An abort of an executing run is a request that takes effect before the next
 * step. A run that is not executing ends immediately.
 */
import { message, nextCommand, text } from '../../chat/build.ts';
import { runData, runLineMessage } from '../../chat/views/run.ts';
import type { RefusalCode } from '../../domain/finding/refusal-codes.ts';
import { formatPerson } from '../../domain/common/person.ts';
import { type RichText, lxdCommand } from '../../domain/common/rich-text.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Refusal } from '../../domain/remediation/refusal.ts';
import { authorizeManualOverride } from '../../domain/policy/policy.ts';
import { requiresApprover } from '../../domain/run/manual-override.ts';
import { isEnded, listOpenSteps, acceptsDecision, type Run } from '../../domain/run/run.ts';
import { listUnrevertedChanges } from '../../domain/run/unreverted-changes.ts';
import { toAccessRefusalReason } from '../../messages/access.ts';
import { formatBlockingRunCommands, formatStepNeedsNoDecision } from '../../messages/answers/control.ts';
import { formatAbortAccepted, formatClusterNotConfigured } from '../../messages/answers/decisions.ts';
import { formatRefusedActionTitle } from '../../messages/answers/refusal-titles.ts';
import { findCluster } from '../context/cluster-lookup.ts';
import { type CommandContext, waitForRun } from '../context/command-context.ts';
import { refuse } from '../context/error-replies.ts';
import { buildClusterRefusal, findRoleRefusal } from '../context/role-checks.ts';
import { buildUserEntry } from '../context/user-entry.ts';
import { confirmDecision, ensureConsoleCard } from '../routing/card-link.ts';
import { cleanUpStagedFiles } from '../staged-snaps/cleanup.ts';
import { recordRefusal } from './refuse-decision.ts';
import { resumeRun } from './resume.ts';
import { listHostReports } from '../../domain/run/reverted-updates.ts';

/** States in which no step is executing, so the run can be aborted immediately. */
const IDLE_STATES = ['awaiting-approval', 'approved', 'paused'] as const;

export async function abort(
  ctx: CommandContext,
  run: Run,
  { isTyped = false }: { readonly isTyped?: boolean } = {},
): Promise<void> {
  const title = formatRefusedActionTitle('abort', run.id);
  const blocker = checkRunRole(ctx, run, 'intervene') ?? (isEnded(run.state) ? alreadyEndedRefusal(run) : null);
  if (blocker !== null) return refuse(ctx, title, blocker);
  const { store, clock, outbox } = ctx.deps;
  const by = formatPerson(ctx.person);
  ctx.trackRun(run.id);
  const requested = await store.requestAbort({
    run: run.id,
    by,
    at: clock.nowMs(),
    entries: [
      buildUserEntry(ctx, 'abort-asked', { cluster: run.cluster, run: run.id }, { code: 'abort-asked', run: run.id }),
    ],
  });
  await ensureConsoleCard(ctx, run.id);
  // The worker that executes the run sees the abort request in Lockstep's database. If the run has no worker, starting
  // one ends the run.
  if (requested.state === 'running') ctx.deps.runs.begin(run.id);
  else await abortIdleRun(ctx, requested, by);
  outbox.kick();
  if (isTyped) await confirmDecision(ctx, run.id, formatAbortAccepted(store.findRun(run.id) ?? requested));
}

async function abortIdleRun(ctx: CommandContext, run: Run, by: string): Promise<void> {
  const instances = (run.explanation ?? []).filter(({ code }) => code === 'instances' || code === 'instances-moved');
  const ended = await ctx.deps.store.changeState({
    run: run.id,
    from: IDLE_STATES,
    to: 'aborted',
    at: ctx.deps.clock.nowMs(),
    explanation: [
      { code: 'aborted', by, when: 'at-rest' },
      ...listHostReports(run),
      ...instances,
      ...listUnrevertedChanges(run, { isEnding: true }),
    ],
    entries: [
      buildUserEntry(
        ctx,
        'run-ended',
        { cluster: run.cluster, run: run.id },
        { code: 'ended-at-rest', run: run.id, was: run.state },
      ),
    ],
  });
  // If the state change failed, the run has started in the meantime, and the abort takes effect before its next step.
  if (!ended.ok) return;
  if (ended.value.startedAt !== null) ctx.deps.runs.release(run.id);
  await cleanUpStagedFiles(ctx.deps);
}

export interface ResumeDecision {
  readonly verdict: 'retry' | 'done';
  readonly step: string | null;
  /** The member name as typed. */
  readonly member: string | null;
  readonly wait: boolean;
  /** A typed command gets a confirmation, while a button's card shows the result. */
  readonly isTyped?: boolean;
}

export async function resume(ctx: CommandContext, run: Run, decision: ResumeDecision): Promise<void> {
  const namedStep = run.steps.find(
    (step) => step.id === decision.step && (decision.member === null || step.member === decision.member),
  );
  const requested = {
    verdict: decision.verdict,
    step: decision.step,
    member: decision.member === null ? null : (namedStep?.member ?? null),
  };
  const missing = decision.step !== null && namedStep === undefined;
  const needsApprover = run.state === 'paused' && requiresApprover(run, requested);
  const title = formatRefusedActionTitle('resume', run.id);
  const roleRefusal = needsApprover ? await checkManualOverride(ctx, run) : checkRunRole(ctx, run);
  const blocker =
    roleRefusal ?? checkPaused(run) ?? (missing || !acceptsDecision(run, requested) ? stepNotOpenRefusal(run) : null);
  if (blocker !== null) return refuse(ctx, title, blocker);
  await ensureConsoleCard(ctx, run.id);
  const request = { run: run.id, ...requested, by: formatPerson(ctx.person) };
  await resumeRun(ctx, needsApprover ? request : { ...request, onlyLight: true }, decision);
}

/**
 * Waits until the run ends or pauses. Replies immediately if the run is not executing, because it then needs a user's
 * action to proceed.
 */
export async function wait(ctx: CommandContext, run: Run): Promise<void> {
  const blocker = checkRunRole(ctx, run, 'view');
  if (blocker !== null) return refuse(ctx, formatRefusedActionTitle('wait', run.id), blocker);
  ctx.trackRun(run.id);
  if (run.state === 'approved' || run.state === 'running') await ensureConsoleCard(ctx, run.id);
  ctx.deps.outbox.kick();
  await waitForRun(ctx, run.id);
  if (ctx.detached.aborted) return postDetached(ctx, run);
  const current = ctx.deps.store.findRun(run.id) ?? run;
  await ctx.post({ message: runLineMessage(current), data: runData(current) });
}

async function postDetached(ctx: CommandContext, run: Run): Promise<void> {
  const messageText = `Stopped waiting. Run ${run.id} continues.`;
  await ctx.post({
    message: message(messageText, 'neutral', [text(messageText), nextCommand(`wait ${run.id}`, `abort ${run.id}`)]),
    data: null,
  });
}

/**
 * Marking a step as done by hand requires an approver. Returns the refusal, if any, and records denied attempts in the
 * timeline.
 */
async function checkManualOverride(ctx: CommandContext, run: Run): Promise<Refusal | null> {
  const cluster = findCluster(ctx.deps, run.cluster);
  if (cluster === undefined) return checkRunRole(ctx, run);
  const decision = authorizeManualOverride({ person: ctx.person, cluster, requestedBy: run.requestedBy });
  if (decision.allowed) return null;
  const reason = toAccessRefusalReason(decision.reason);
  await recordRefusal(ctx, run, 'vouch', [reason]);
  return buildClusterRefusal(cluster, [reason], formatBlockingRunCommands(run.id, 'paused'));
}

function checkRunRole(
  ctx: CommandContext,
  run: Run,
  action: 'view' | 'operate' | 'intervene' = 'operate',
): Refusal | null {
  const cluster: ClusterConfig | undefined = findCluster(ctx.deps, run.cluster);
  if (cluster === undefined) {
    return buildRefusal(run, 'not-allowed', formatClusterNotConfigured(run.cluster), 'runs');
  }
  return findRoleRefusal(ctx.person, action, cluster);
}

function alreadyEndedRefusal(run: Run): Refusal {
  return buildRefusal(
    run,
    'already-decided',
    `Run ${run.id} has already ended (${run.state}).`,
    lxdCommand(`runs ${run.id}`),
  );
}

function checkPaused(run: Run): Refusal | null {
  if (run.state === 'paused') return null;
  return buildRefusal(
    run,
    'already-decided',
    `Run ${run.id} is not paused (state: ${run.state}). Only a paused run can be resumed.`,
    lxdCommand(`runs ${run.id}`),
  );
}

function stepNotOpenRefusal(run: Run): Refusal {
  const open = listOpenSteps(run);
  const next = open.length === 0 ? lxdCommand(`resume ${run.id} retry`) : lxdCommand(`runs ${run.id}`);
  return buildRefusal(run, 'already-decided', formatStepNeedsNoDecision(run.id, open), next);
}

function buildRefusal(run: Run, code: RefusalCode, messageText: string, next: RichText): Refusal {
  return { cluster: run.cluster, reasons: [{ code, text: messageText }], next };
}
