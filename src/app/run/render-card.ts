/**
 * Renders a stored card at delivery time and chooses whom it mentions. A card shows an incident, a plan that awaits
 * approval, a run or a timeline entry.
 */
import { loadRuns } from '../incident/timeline-export.ts';
import type { IncidentId, RunId } from '../../domain/common/ids.ts';
import { formatIncidentTopic } from '../../messages/cards/incident.ts';
import { formatRunTopic } from '../../messages/cards/run.ts';
import type { Action } from '../../chat/message.ts';
import { incidentMessage, type IncidentView } from '../../chat/views/incident.ts';
import { planData, planMessage, type PlanView } from '../../chat/views/plan.ts';
import { runData, runMessage } from '../../chat/views/run.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { Platform } from '../../domain/common/person.ts';
import { type IncidentRecord, listOpenProblems, selectProblems } from '../../domain/incident/incident-record.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import { isRepair } from '../../domain/plan/plan.ts';
import { requiresBreakGlass } from '../../domain/plan/plan.ts';
import {
  findClosedWindow,
  findRequesterLink,
  getApprovalTerms,
  listRemainingApprovers,
} from '../../domain/policy/policy.ts';
import { findApprovalRequest } from '../../domain/run/admission.ts';
import { isEnded, isPending, type Run } from '../../domain/run/run.ts';
import type { StepButton } from '../../messages/remediation-steps.ts';
import type { CardPresenter } from '../../ports/card-presenter.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import { buildCommandActions, getCommandLabel, type CommandButton } from '../button-tokens/command-button.ts';
import { findCluster } from '../context/cluster-lookup.ts';
import { buildEditReportActions, buildIncidentAction, listStateButtons } from '../incident/incident-actions.ts';
import { findLatestNote, findRelatedRun } from '../incident/handover.ts';
import { findUnansweredCall } from '../incident/unanswered-call.ts';
import { getApprovalScope, loadApprovalValidity } from './approvers.ts';
import { getApproverMentions, loadIncidentMentions } from './mentions.ts';
import { findRecommendation } from './recommendation.ts';
import { renderEntry, type RenderDeps } from './render-entry.ts';
import { buildRunActions } from './run-actions.ts';
import { describeWindow } from './start-time.ts';
import { findDaemonBackTime } from '../../domain/run/steps.ts';
import { listProblems } from '../../domain/problems/record.ts';
import { isOnlyLossOfSight } from '../../domain/problems/sightings.ts';
import { summarizeImpact } from '../../domain/problems/instances.ts';
import { loadRecord, type StoredRecord } from '../problems/stored-record.ts';
import { findOngoingOutage } from '../problems/stored-outages.ts';
import { loadIncidentRecord } from '../problems/stored-incident-record.ts';

export function createCardRenderer(deps: RenderDeps): CardPresenter {
  return {
    async render(subject, platform) {
      switch (subject.kind) {
        case 'run': {
          const run = deps.store.findRun(subject.run);
          return run === null ? null : withTopic(deps, await renderRun(deps, run, platform), run.id, run.incident);
        }
        case 'incident': {
          const incident = deps.store.findIncident(subject.incident);
          if (incident === null) return null;
          const view = await loadIncidentView(deps, incident, platform);
          // A console follows a run through the run's own card.
          const isFollowed =
            platform === 'console' && (view.run?.state === 'approved' || view.run?.state === 'running');
          // A card that follows that of a shared outage comes with a message that mentions people.
          const isCall = incident.state === 'open' && view.owned.isGrouped !== true;
          const mentioned = isCall ? loadIncidentMentions(deps, incident.cluster) : [];
          return withTopic(
            deps,
            {
              message: incidentMessage(view),
              data: null,
              calls: mentioned,
              ...(isFollowed ? { interim: true } : {}),
            },
            null,
            incident.id,
          );
        }
        case 'timeline-entry': {
          const entry = deps.store.findTimelineEntry(subject.sequence);
          if (entry === null) return null;
          const rendered = await renderEntry(deps, entry, platform);
          return rendered === null ? null : withTopic(deps, rendered, entry.run, entry.incident);
        }
        default:
          return assertNever(subject);
      }
    },
  };
}

/** Names the message's thread after its incident or, for a run outside any incident, after the run. */
function withTopic(
  { store }: RenderDeps,
  rendered: RenderedMessage,
  runId: RunId | null,
  incidentId: IncidentId | null,
): RenderedMessage {
  const run = runId === null ? null : store.findRun(runId);
  const id = run === null ? incidentId : run.incident;
  const incident = id === null ? null : store.findIncident(id);
  const topic = incident === null ? run && formatRunTopic(run) : formatIncidentTopic(incident);
  return topic === null ? rendered : { ...rendered, message: { ...rendered.message, topic } };
}

/** The card has the button that `status` offers. Unless that plans a repair, Acknowledge is highlighted first. */
function buildIncidentCardActions(
  deps: RenderDeps,
  incident: Incident,
  { next, hasAlert }: { readonly next: string | undefined; readonly hasAlert: boolean },
): readonly Action[] {
  const { cluster, id, state } = incident;
  if (state === 'resolved') {
    const reading = buildCommandActions(deps.tokenKey, [
      { label: 'Report', line: `timeline ${id} --format html`, style: 'primary' },
      { label: 'Timeline', line: `timeline ${id}` },
    ]);
    return [...reading, ...buildEditReportActions(deps.tokenKey, id)];
  }
  const line = next ?? `status ${cluster}`;
  const plansRepair = !READING_COMMANDS.test(line);
  const main: CommandButton = {
    label: next === undefined ? 'Status' : getCommandLabel(next),
    line,
    style: plansRepair || (next !== undefined && state !== 'open') ? 'primary' : 'plain',
  };
  const stateActions = listStateButtons(incident, { hasAlert }).map((button) =>
    buildIncidentAction(
      deps.tokenKey,
      incident,
      button,
      button === 'acknowledge' && !plansRepair ? 'primary' : 'plain',
    ),
  );
  return [...stateActions, ...buildCommandActions(deps.tokenKey, [main])];
}

/** The run's buttons are joined by Acknowledge if the run does not answer the last call. */
function loadRunCardActions(
  { store, tokenKey }: RenderDeps,
  incident: Incident,
  runActions: readonly Action[],
): readonly Action[] {
  if (findUnansweredCall(store, incident) === null) return runActions;
  return [buildIncidentAction(tokenKey, incident, 'acknowledge'), ...runActions];
}

const READING_COMMANDS = /^(?:doctor|explain|logs|runs|status)\b/;

/** `doctor` and `logs` do not take the step, so the card does not point to them. */
function describeButton({ command, hasCommands }: NonNullable<StoredRecord['next']>): StepButton | undefined {
  const label = getCommandLabel(command);
  if (!READING_COMMANDS.test(command) || /^(?:runs|status) /.test(command)) return { label, showsCommands: false };
  return hasCommands === true && command.startsWith('explain ') ? { label, showsCommands: true } : undefined;
}

async function renderRun(deps: RenderDeps, run: Run, platform: Platform): Promise<RenderedMessage> {
  const plan = await findPlanView(deps, run, platform);
  if (plan === null || !isPending(run)) {
    const message = runMessage({ run, plan, now: deps.clock.nowMs(), actions: buildRunActions(deps.tokenKey, run) });
    return { message, data: runData(run), ...(run.state === 'running' ? { interim: true } : {}) };
  }
  return {
    message: planMessage({ ...plan, outage: findOutageTitle(deps, run) }),
    data: run.approvals.length === 0 ? planData(plan) : runData(run),
    calls: getApproverMentions(findCluster(deps, run.cluster), run, deps.clock.nowMs()),
  };
}

/** The approver's notification is that of the run's card, so it must say what is down. */
function findOutageTitle({ store }: RenderDeps, { incident, cluster }: Run): string | undefined {
  if (incident === null) return undefined;
  const { record, headline } = loadRecord(store, cluster);
  return listProblems(record).some(({ isAlert }) => isAlert) ? headline?.text : undefined;
}

/**
 * While a recovery is active, the incident card shows that run's buttons, so that the next action is always on one
 * card.
 */
/** On the card of an outage, planned work that has not started would be taken for its repair. */
function belongsOnCard({ state, startedAt, plan }: Run, { problems }: IncidentRecord): boolean {
  if (isEnded(state)) return false;
  return startedAt !== null || isRepair(plan) || !problems.some(({ wasAlert }) => wasAlert);
}

async function loadIncidentView(deps: RenderDeps, incident: Incident, platform: Platform): Promise<IncidentView> {
  const { store } = deps;
  const newest = incident.runs.at(-1);
  const newestRun = newest === undefined ? null : store.findRun(newest);
  const owned = loadIncidentRecord(store, incident);
  const run = newestRun !== null && belongsOnCard(newestRun, owned) ? newestRun : null;
  const { record, members: snapshot, ...stored } = loadRecord(store, incident.cluster);
  // A run that has brought LXD back has changed what the last probe found. Its verification is the next probe.
  const isOutdated = ((newestRun && findDaemonBackTime(newestRun)) ?? 0) > (snapshot?.at ?? 0);
  const probe = isOutdated || incident.state === 'resolved' ? null : snapshot;
  const next = probe === null || run !== null ? undefined : stored.next;
  const outage = probe === null ? undefined : findOngoingOutage(store, incident.cluster);
  // A console prints the run's own approval card directly below.
  const isRepeated = platform === 'console' && run !== null && isPending(run);
  const plan = run === null || isRepeated ? null : await findPlanView(deps, run, platform);
  const related = findRelatedRun(store, incident);
  const hasAlert = listOpenProblems(owned).some(({ wasAlert }) => wasAlert);
  const actions =
    run === null
      ? buildIncidentCardActions(deps, incident, { next: next?.command, hasAlert })
      : loadRunCardActions(deps, incident, plan?.actions ?? buildRunActions(deps.tokenKey, run));
  return {
    incident,
    headline: probe === null ? undefined : stored.headline,
    problems: probe === null ? [] : selectProblems(owned, record),
    impact: probe === null ? null : summarizeImpact(record),
    next: next && { ...next, button: describeButton(next) },
    latestNote: findLatestNote(store, incident),
    related: related && { run: related, affected: record.instances },
    shared: outage?.lead === incident.cluster && listOpenProblems(owned).every(isOnlyLossOfSight) ? outage : undefined,
    owned,
    runs: incident.state === 'resolved' ? loadRuns(store, [], incident.runs) : [],
    run,
    plan,
    now: deps.clock.nowMs(),
    actions: isRepeated ? [] : actions,
  };
}

/** Returns null unless the run's card has an Approve button. */
function findPlanView(deps: RenderDeps, run: Run, platform: Platform): Promise<PlanView | null> {
  const needsApproval = isPending(run) || findApprovalRequest(run) !== undefined;
  return needsApproval ? loadPlanView(deps, run, platform) : Promise.resolve(null);
}

/**
 * Builds the view for the approval card. It includes invalidated approvals, so that approvers can see why another one
 * is needed.
 */
export async function loadPlanView(deps: RenderDeps, run: Run, platform: Platform): Promise<PlanView> {
  const recommendation = findRecommendation(deps.store, run.id);
  const cluster = findCluster(deps, run.cluster);
  const renewal = findApprovalRequest(run);
  const { counting, lapsed } = await loadApprovalValidity(deps, run, getApprovalScope(run));
  const now = deps.clock.nowMs();
  const windowOpensAt =
    renewal === undefined && !requiresBreakGlass(run.plan) ? findClosedWindow(cluster, run, now) : null;
  const circumstances = { isWindowClosed: windowOpensAt !== null };
  const approvers =
    cluster === undefined ? [] : listRemainingApprovers(cluster, run, counting, platform, circumstances);
  const actions = buildRunActions(deps.tokenKey, run);
  return {
    run: run.id,
    plan: run.plan,
    compiled: run.compiled,
    digest: run.digest,
    expiresAt: renewal === undefined ? run.expiresAt : null,
    recommended: recommendation.recommended,
    alternatives: recommendation.alternatives,
    ...(recommendation.upgrade === undefined ? {} : { upgrade: recommendation.upgrade }),
    rollout: recommendation.rollout,
    requestedBy: run.requesterDescribedAs,
    reason: run.reason,
    approvals: counting,
    lapsed,
    ...getApprovalTerms(cluster, run.plan, circumstances),
    approvers,
    missingLink: cluster === undefined ? null : findRequesterLink(cluster, run, circumstances),
    ...(windowOpensAt !== null && { windowOpensAt }),
    duration: renewal === undefined ? recommendation.duration : null,
    ...describeWindow(cluster, run.plan, now),
    now,
    // The button gives an ordinary approval.
    actions:
      windowOpensAt === null ? actions : actions.filter(({ command }) => command?.startsWith('approve ') !== true),
  };
}
