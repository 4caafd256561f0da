/**
 * Renders a stored card at delivery time and chooses whom it mentions. A card shows an incident, a plan that awaits
 * approval, a run or a timeline entry.
 */
import type { Action } from '../../chat/message.ts';
import { incidentMessage, type IncidentView } from '../../chat/views/incident.ts';
import { planData, planMessage, type PlanView } from '../../chat/views/plan.ts';
import { runData, runMessage } from '../../chat/views/run.ts';
import { entryMessage, milestoneMessage } from '../../chat/views/timeline.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { isChatPrincipal, limitMentions } from '../../domain/common/person.ts';
import { getApprovalTerms, getCanonicalPrincipal } from '../../domain/policy/policy.ts';
import { findApprovalRequest } from '../../domain/run/admission.ts';
import { isEnded, isPending, type Run } from '../../domain/run/run.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import type { CardPresenter } from '../../ports/card-presenter.ts';
import { canChange, findCluster } from '../context/cluster-lookup.ts';
import type { AppDeps } from '../context/deps.ts';
import { buildCommandActions } from '../button-tokens/command-button.ts';
import { buildIncidentActions } from '../incident/incident-actions.ts';
import { loadMemberStates } from '../status/member-states.ts';
import { loadApprovalValidity } from './approvers.ts';
import { findRecommendation } from './recommendation.ts';
import { buildRunActions } from './run-actions.ts';
import { REMINDER_ACTOR } from './pending-approvals.ts';
import { loadPackaging } from '../status/run-history.ts';

/** Marks a message as progress information, which the run or incident card will also show. */
const INTERIM = { interim: true } as const;

type RenderDeps = Pick<AppDeps, 'store' | 'clock' | 'clusters' | 'tokenKey'>;

export function createCardRenderer(deps: RenderDeps): CardPresenter {
  return {
    async render(subject) {
      switch (subject.kind) {
        case 'run': {
          const run = await deps.store.findRun(subject.run);
          return run === null ? null : renderRun(deps, run);
        }
        case 'incident': {
          const incident = await deps.store.findIncident(subject.incident);
          if (incident === null) return null;
          const pkg = await loadPackaging(deps.store, incident.cluster);
          const message = incidentMessage(await loadIncidentView(deps, incident), pkg);
          const mentioned = incident.state === 'open' ? getIncidentMentions(findCluster(deps, incident.cluster)) : [];
          return { message, data: null, calls: mentioned };
        }
        case 'timeline-entry': {
          const entry = await deps.store.findTimelineEntry(subject.sequence);
          if (entry === null) return null;
          const pkg = await loadPackaging(deps.store, entry.cluster);
          const hasCard = entry.run !== null || entry.incident !== null;
          const mentioned = await loadEntryMentions(deps, entry);
          // A run's timeline entry is shown as a short milestone, because the run card has the details. Monitoring
          // findings and notes have no other card, so they are rendered in full.
          const message =
            entry.run === null
              ? entryMessage(entry, pkg, buildUpdateActions(deps, entry))
              : milestoneMessage(entry, pkg);
          return { message, data: null, calls: mentioned, ...(hasCard ? INTERIM : {}) };
        }
        default:
          return assertNever(subject);
      }
    },
  };
}

/** Adds a "Plan upgrade" button to an entry that announces an available update, unless the cluster is read-only. */
function buildUpdateActions(deps: RenderDeps, { cluster, says }: TimelineEntry): readonly Action[] {
  if (cluster === null || says?.some(({ code }) => code === 'offer') !== true || !canChange(deps, cluster)) return [];
  return buildCommandActions(deps.tokenKey, [{ label: 'Plan upgrade', line: `upgrade ${cluster}`, style: 'primary' }]);
}

/** On a read-only cluster, "Explain" replaces "Plan recovery", which could only be refused. */
function buildIncidentCardActions(deps: RenderDeps, incident: Incident): readonly Action[] {
  const { cluster } = incident;
  return buildIncidentActions(deps.tokenKey, incident).flatMap((action) =>
    action.command === `recover ${cluster}` && !canChange(deps, cluster)
      ? buildCommandActions(deps.tokenKey, [{ label: 'Explain', line: `explain ${cluster}`, style: 'primary' }])
      : [action],
  );
}

/**
 * Returns the mentions for a timeline entry. A reminder mentions the approvers while approval is still pending, and an
 * escalated incident mentions the cluster's `notify` list again.
 */
async function loadEntryMentions(deps: RenderDeps, entry: TimelineEntry): Promise<readonly string[]> {
  if (entry.kind === 'incident-worsened' && entry.cluster !== null) {
    return getIncidentMentions(findCluster(deps, entry.cluster));
  }
  const isReminder = entry.kind === 'approval-asked' && entry.actor === REMINDER_ACTOR;
  const asksAgain = entry.says?.some(({ code }) => code === 'approve-again') === true;
  if (!(isReminder || asksAgain) || entry.run === null) return [];
  const run = await deps.store.findRun(entry.run);
  const cluster = run === null ? undefined : findCluster(deps, run.cluster);
  if (run === null || (run.state !== 'awaiting-approval' && findApprovalRequest(run) === undefined)) return [];
  return getApproverMentions(cluster, run, getApprovalTerms(cluster, run.plan));
}

async function renderRun(deps: RenderDeps, run: Run): Promise<RenderedMessage> {
  if (!isPending(run)) {
    const message = runMessage({ run, now: deps.clock.nowMs(), actions: buildRunActions(deps.tokenKey, run) });
    return { message, data: runData(run), ...(run.state === 'running' ? INTERIM : {}) };
  }
  const view = await loadPlanView(deps, run);
  const mentioned = getApproverMentions(findCluster(deps, run.cluster), run, view);
  return {
    message: planMessage(view),
    data: run.approvals.length === 0 ? planData(view) : runData(run),
    calls: mentioned,
  };
}

/**
 * While a recovery is active, the incident card shows that run's buttons, so that the next action is always on one
 * card.
 */
async function loadIncidentView(deps: RenderDeps, incident: Incident): Promise<IncidentView> {
  const newest = incident.runs.at(-1);
  const newestRun = newest === undefined ? null : await deps.store.findRun(newest);
  const run = newestRun === null || isEnded(newestRun.state) ? null : newestRun;
  const snapshot = await loadMemberStates(deps.store, incident.cluster);
  // Hide member states that were probed before a successful run ended, because that run verified that every member is
  // online.
  const isOutdated = newestRun?.state === 'succeeded' && (newestRun.endedAt ?? 0) > (snapshot?.at ?? 0);
  return {
    incident,
    memberStates: isOutdated
      ? []
      : Object.entries(snapshot?.states ?? {}).map(([member, state]) => ({ member, state })),
    run,
    plan: run !== null && isPending(run) ? await loadPlanView(deps, run) : null,
    now: deps.clock.nowMs(),
    actions: run === null ? buildIncidentCardActions(deps, incident) : buildRunActions(deps.tokenKey, run),
  };
}

/**
 * Builds the view for the approval card. It includes invalidated approvals, so that approvers can see why another one
 * is needed.
 */
export async function loadPlanView(deps: RenderDeps, run: Run): Promise<PlanView> {
  const recommendation = await findRecommendation(deps.store, run.id);
  const cluster = findCluster(deps, run.cluster);
  const { counting, lapsed } = await loadApprovalValidity(deps, run);
  return {
    run: run.id,
    plan: run.plan,
    compiled: run.compiled,
    digest: run.digest,
    expiresAt: run.expiresAt,
    recommended: recommendation.recommended,
    alternatives: recommendation.alternatives,
    ...(recommendation.upgrade === undefined ? {} : { upgrade: recommendation.upgrade }),
    requestedBy: run.requesterDescribedAs,
    reason: run.reason,
    approvals: counting,
    lapsed,
    ...getApprovalTerms(cluster, run.plan),
    now: deps.clock.nowMs(),
    actions: buildRunActions(deps.tokenKey, run),
  };
}

export function getIncidentMentions(cluster: ClusterConfig | undefined): readonly string[] {
  return limitMentions(cluster?.notify ?? []);
}

/**
 * Returns the approvers to mention, excluding the requester. Mentions come only from the configuration, never from free
 * text.
 */
export function getApproverMentions(
  cluster: ClusterConfig | undefined,
  run: Pick<Run, 'requestedBy'>,
  { approvers }: Pick<PlanView, 'approvers'>,
): readonly string[] {
  if (cluster === undefined) return [];
  const requester = getCanonicalPrincipal(cluster, run.requestedBy);
  const mentions = approvers.filter((one) => isChatPrincipal(one) && getCanonicalPrincipal(cluster, one) !== requester);
  return limitMentions(mentions);
}
