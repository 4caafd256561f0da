/**
 * Turns a plan into a run that awaits approval, storing its cards, buttons and timeline entries in one transaction. A
 * cluster can have only one active run, so a second one is refused.
 */
import type { RunId } from '../../domain/common/ids.ts';
import { formatPerson, toPrincipal } from '../../domain/common/person.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { requiresBreakGlass } from '../../domain/plan/plan.ts';
import type { PlanResult } from '../../domain/remediation/plan-result.ts';
import type { Refusal } from '../../domain/remediation/refusal.ts';
import type { CompiledStep } from '../../domain/plan/step.ts';
import { createRun } from '../../domain/run/new-run.ts';
import { isScheduled, isPending, type Run } from '../../domain/run/run.ts';
import {
  type BlockingRunState,
  formatRunAlreadyActive,
  formatBlockingRunCommands,
} from '../../messages/answers/control.ts';
import { formatStartTimeError } from '../../messages/answers/start-time.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import type { Result } from '../../domain/common/result.ts';
import type { DraftRun, Writing } from '../../ports/store.ts';
import { replyWithProblem, refuse } from '../context/error-replies.ts';
import { buildClusterRefusal } from '../context/role-checks.ts';
import { buildUserEntry } from '../context/user-entry.ts';
import { listRepairable, takeProblems } from '../../domain/incident/incident-record.ts';
import { updateIncidentRecord } from '../problems/stored-incident-record.ts';
import { buildOpenIncidentRequest, type IncidentDetails } from '../incident/incidents.ts';
import { listCardAddresses } from '../routing/card-addresses.ts';
import { replyWithCardLink } from '../routing/card-link.ts';
import { buildActionRecord } from '../button-tokens/action-token.ts';
import { loadDurationForecast, saveRecommendation } from './recommendation.ts';
import { getApprovalTerms } from '../../domain/policy/policy.ts';
import type { RolloutCardContext, UpgradeCardContext } from '../../procedures/procedure.ts';

type AcceptedPlan = Extract<PlanResult, { kind: 'plan' }>;

export interface PlanSubmission {
  readonly run: RunId;
  readonly planned: AcceptedPlan;
  readonly compiled: readonly CompiledStep[];
  readonly reason: string | null;
  /** The incident to open or join. Null if the run is not a recovery, in which case it gets top-level cards. */
  readonly incident: IncidentDetails | null;
  /** Extra details for the card of an upgrade. */
  readonly upgrade?: UpgradeCardContext;
  readonly rollout: RolloutCardContext | undefined;
  /** The title to use if the run is refused, such as `Not recovering prod`. */
  readonly refusalTitle: string;
}

/**
 * Stores the plan as a run that awaits approval. Returns false, after replying, if the cluster got another active run
 * first or the scheduled start time has passed.
 */
export async function submitForApproval(
  ctx: CommandContext,
  cluster: ClusterConfig,
  submission: PlanSubmission,
): Promise<boolean> {
  const { deps } = ctx;
  const { run: id, reason, incident } = submission;
  const run = buildRun(ctx, cluster, submission);
  // Probing and staging take time, so a start time that was in the future at request time may have passed.
  if (run.plan.startsAt !== undefined && run.plan.startsAt <= run.createdAt) {
    await replyWithProblem(ctx, {
      code: 'bad-argument',
      text: formatStartTimeError({ of: 'passed', at: run.plan.startsAt }, run.createdAt),
      next: 'Choose a later time, or omit --at to start as soon as the run is approved.',
    });
    return false;
  }
  const about = { cluster: cluster.name, run: id };
  const draft: DraftRun = {
    run,
    ...(incident === null ? {} : { incident: buildOpenIncidentRequest(ctx, cluster, incident) }),
    actions: (['approve', 'reject', 'abort'] as const).map((kind) =>
      buildActionRecord(deps.tokenKey, { kind, run: id, step: null, member: null }),
    ),
    cards: listCardAddresses(ctx, cluster).map((address) => ({
      id: deps.ids.messageId(),
      subject: { kind: 'run', run: id },
      address,
      parent: null,
    })),
    entries: [
      buildUserEntry(ctx, 'plan-drafted', about, {
        code: 'drafted',
        run: id,
        strategy: run.strategy,
        digest: run.digest.slice(0, 12),
      }),
      buildUserEntry(ctx, 'approval-asked', about, {
        code: 'approval-asked',
        run: id,
        needs: requiresBreakGlass(run.plan) ? 'glass' : getApprovalTerms(cluster, run.plan).required,
        why: reason,
      }),
    ],
  };
  const drafted = await deps.store.transaction((tx) => storeDraft({ ...deps, tx }, draft, submission));
  if (!drafted.ok) {
    await refuse(ctx, submission.refusalTitle, activeRunRefusal(cluster, drafted.error));
    return false;
  }
  deps.outbox.kick();
  await replyWithCardLink(ctx, run);
  return true;
}

function storeDraft(deps: Writing<AppDeps>, draft: DraftRun, submission: PlanSubmission): Result<Run, Run> {
  const { run, planned, incident, rollout, upgrade } = submission;
  const drafted = deps.tx.draftRun(draft);
  if (!drafted.ok) return drafted;
  const { recommended, alternatives } = planned;
  const duration = loadDurationForecast(deps.store, planned.plan);
  saveRecommendation(deps.tx, run, { recommended, alternatives, rollout, duration, ...(upgrade && { upgrade }) });
  const joined = incident === null || incident.isRoutine ? null : deps.store.findOpenIncident(draft.run.cluster);
  if (joined !== null)
    updateIncidentRecord(deps, joined, (owned, record) => takeProblems(owned, record, listRepairable(record)));
  return drafted;
}

function buildRun(
  { deps, person }: CommandContext,
  cluster: ClusterConfig,
  { run: id, planned, compiled, reason }: PlanSubmission,
): Run {
  const createdAt = deps.clock.nowMs();
  // The approval request expires no later than the scheduled start. Nobody would repeat one that Lockstep has made.
  const { startsAt } = planned.plan;
  const { expiresMs, scheduledExpiresMs = expiresMs } = cluster.approvals;
  const maxWaitMs = person.actsFor === undefined ? scheduledExpiresMs : Infinity;
  return createRun({
    id,
    plan: planned.plan,
    compiled,
    requestedBy: toPrincipal(person),
    requesterDescribedAs: formatPerson(person),
    reason,
    createdAt,
    expiresMs: startsAt === undefined ? expiresMs : Math.min(maxWaitMs, startsAt - createdAt),
    codeVersion: deps.codeVersion,
  });
}

function getActiveRunKind(activeRun: Run): BlockingRunState {
  if (isPending(activeRun)) return 'waits';
  if (isScheduled(activeRun)) return 'appointed';
  return activeRun.state === 'paused' ? 'paused' : 'works';
}

export function activeRunRefusal(cluster: ClusterConfig, activeRun: Run): Refusal {
  const blockingState = getActiveRunKind(activeRun);
  const text = formatRunAlreadyActive(cluster.name, activeRun, blockingState);
  return buildClusterRefusal(
    cluster,
    [{ code: 'run-active', text }],
    formatBlockingRunCommands(activeRun.id, blockingState),
  );
}
