/** Renders the message that posts a timeline entry, and chooses whom it mentions. */
import { isHostMaintenance } from '../../domain/common/operation-names.ts';
import { type Platform, isChatPrincipal, SCHEDULE_PRINCIPAL } from '../../domain/common/person.ts';
import type { Action } from '../../chat/message.ts';
import { alertMessage, eventMessage, warningMessage } from '../../chat/views/thread.ts';
import { findUnreportedImpact } from '../../domain/incident/incident-impact.ts';
import { findApprovalRequest } from '../../domain/run/admission.ts';
import type { Run } from '../../domain/run/run.ts';
import { isByLockstep, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { planAgainLabel } from '../../messages/answers/buttons.ts';
import { omitNamedInstances } from '../../messages/cards/problem-lines.ts';
import { formatTimelineSubject, TIMELINE_CARD } from '../../messages/cards/timeline.ts';
import { formatImpact } from '../../messages/impact.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import {
  buildCommandActions,
  buildAcceptActions,
  type CommandButton,
  getCommandLabel,
  storeCommandActions,
} from '../button-tokens/command-button.ts';
import { canChange, findCluster } from '../context/cluster-lookup.ts';
import type { AppDeps } from '../context/deps.ts';
import { buildEditReportActions, buildIncidentAction } from '../incident/incident-actions.ts';
import { loadRecord } from '../problems/stored-record.ts';
import { findOngoingOutage } from '../problems/stored-outages.ts';
import { listQuotes, loadIncidentSubject, MAX_FILE_ENTRIES, renderExportFile } from '../incident/timeline-export.ts';
import { loadPackaging } from '../status/run-history.ts';
import {
  asksForAcknowledgment,
  isAlertReminder,
  isOutdatedReminder,
  isReportReminder,
  reportsPause,
} from './late-reminders.ts';
import {
  getApproverMentions,
  getRequesterMentions,
  loadIncidentMentions,
  loadLeadMentions,
  loadStoppedRunMentions,
} from './mentions.ts';
import { formatRequestLine } from './request-line.ts';
import { chooseRetryTime } from './start-time.ts';

export type RenderDeps = Pick<AppDeps, 'store' | 'clock' | 'clusters' | 'tokenKey' | 'codeVersion'>;

/** Returns null for a reminder that is outdated. */
export async function renderEntry(
  deps: RenderDeps,
  entry: TimelineEntry,
  platform: Platform,
): Promise<RenderedMessage | null> {
  if (isOutdatedReminder(deps.store, entry)) return null;
  const pkg = loadPackaging(deps.store, entry.cluster);
  const run = (entry.run === null ? null : deps.store.findRun(entry.run)) ?? undefined;
  const actions = asksForAcknowledgment(entry)
    ? loadAcknowledgeActions(deps, entry, platform)
    : [...buildActions(deps, entry, platform), ...(await storePlanAgainActions(deps, entry, run))];
  const view = { entry, run, impact: loadImpact(deps, entry), actions };
  return {
    message:
      (platform === 'console' ? null : warningMessage(view)) ??
      (entry.kind === 'watch-said' ? alertMessage : eventMessage)(view, pkg),
    data: null,
    calls: loadMentions(deps, entry, run),
    ...(postsReport(entry) ? await renderReport(deps, entry) : {}),
    // The card of the run or the incident also shows the event.
    ...(entry.run === null && entry.incident === null ? {} : { interim: true }),
  };
}

/** The message about a new problem names the affected instances, unless the incident's card has just done so. */
function loadImpact({ store }: RenderDeps, entry: TimelineEntry): string | null {
  const { incident, sequence } = entry;
  if (incident === null || !['watch-said', 'incident-opened'].includes(entry.kind)) return null;
  const entries = store.listTimeline({ incident, until: sequence, limit: MAX_FILE_ENTRIES });
  const impact = findUnreportedImpact(entries, entry);
  if (impact === null) return null;
  const alerted = entries.filter(({ recordedAt }) => recordedAt === entry.recordedAt).map(({ finding }) => finding);
  const problems = entry.cluster === null ? [] : loadRecord(store, entry.cluster).record.problems;
  return formatImpact(
    omitNamedInstances(
      impact,
      problems.filter(({ kind }) => kind !== 'outage' && alerted.includes(kind)),
    ),
  );
}

function postsReport({ kind, says }: TimelineEntry): boolean {
  return kind === 'incident-resolved' || says?.[0]?.code === 'incident-report';
}

async function renderReport(
  deps: RenderDeps,
  entry: TimelineEntry,
): Promise<Pick<RenderedMessage, 'files' | 'quotes'>> {
  const incident = entry.incident === null ? null : deps.store.findIncident(entry.incident);
  if (incident === null) return {};
  const subject = loadIncidentSubject(deps, incident);
  const file = await renderExportFile({}, subject, 'html');
  const caption = TIMELINE_CARD.report(formatTimelineSubject('incident', incident.id));
  const quotes = listQuotes(subject.entries.map((ordered) => ordered.entry));
  return file.ok ? { files: [{ ...file.value, caption }], quotes } : {};
}

/** In a shared outage, Acknowledge is that of the card that stands for all its clusters. */
function loadAcknowledgeActions(
  deps: RenderDeps,
  { cluster, incident }: TimelineEntry,
  platform: Platform,
): readonly Action[] {
  if (platform === 'console' || cluster === null || incident === null) return [];
  const { store, tokenKey } = deps;
  const shown = findCluster(deps, findOngoingOutage(store, cluster)?.lead ?? '');
  const lead = shown === undefined ? null : store.findOpenIncident(shown.name);
  const acknowledge =
    lead?.state === 'open'
      ? [buildIncidentAction(tokenKey, lead, 'acknowledge', 'primary')]
      : buildCommandActions(tokenKey, [{ label: 'Acknowledge', line: `incident ack ${incident}`, style: 'primary' }]);
  return [...acknowledge, ...buildCommandActions(tokenKey, [{ label: 'Status', line: `status ${cluster}` }])];
}

/** Scheduled work on the hosts that has no run, or whose run never started, can be requested again without typing. */
function storePlanAgainActions(
  deps: RenderDeps,
  entry: TimelineEntry,
  run: Run | undefined,
): Promise<readonly Action[]> {
  const line = entry.says?.find((event) => event.code === 'plan-again')?.command ?? findRetryLine(deps, entry, run);
  return storeCommandActions(deps, line === undefined ? [] : [{ label: planAgainLabel(), line, style: 'primary' }]);
}

function findRetryLine(deps: RenderDeps, { kind }: TimelineEntry, run: Run | undefined): string | undefined {
  const cluster = findCluster(deps, run?.cluster ?? '');
  const { operation, startsAt } = run?.plan ?? {};
  if ((kind !== 'expired' && kind !== 'run-stale') || !isHostMaintenance(operation?.name)) return undefined;
  if (cluster === undefined || operation === undefined || startsAt === undefined) return undefined;
  const at = chooseRetryTime(cluster, startsAt, deps.clock.nowMs());
  return at === null ? undefined : formatRequestLine(cluster.name, operation, { at, reason: null, dryRun: false });
}

/** An alert offers its explanation, and an available update its plan, unless the cluster is read-only. */
function buildActions(deps: RenderDeps, entry: TimelineEntry, platform: Platform): readonly Action[] {
  const { cluster, incident, says = [] } = entry;
  const [payload] = says;
  if (cluster === null) return [];
  if (incident !== null && (postsReport(entry) || isReportReminder(entry)) && platform !== 'console')
    return buildEditReportActions(deps.tokenKey, incident);
  // In a console, the numbers belong to the last card with buttons, which must stay the incident's.
  if (payload?.code === 'trouble' && platform !== 'console')
    return buildCommandActions(deps.tokenKey, [{ label: 'Explain', line: `explain ${cluster}` }]);
  if (payload?.code === 'warning' && platform !== 'console') {
    const explain = `explain ${cluster}`;
    const lines = payload.card === undefined ? [] : [...new Set([payload.card.command, explain])];
    const buttons = lines.map(
      (line): CommandButton => ({ label: getCommandLabel(line), line, style: line === explain ? 'plain' : 'primary' }),
    );
    return [
      ...buildCommandActions(deps.tokenKey, buttons),
      ...buildAcceptActions(deps.tokenKey, cluster, payload.acceptable ?? []),
    ];
  }
  if (payload?.code !== 'offer' || !canChange(deps, cluster)) return [];
  return buildCommandActions(deps.tokenKey, [{ label: 'Plan upgrade', line: `upgrade ${cluster}`, style: 'primary' }]);
}

/**
 * A reminder mentions the approvers while approval is still pending. An incident that is escalated, reopened or
 * joined by a new alert mentions the cluster's `notify` list again, as does any other reminder. A pause or an alert that
 * is over when its message is delivered mentions nobody.
 */
function loadMentions(deps: RenderDeps, entry: TimelineEntry, run: Run | undefined): readonly string[] {
  const cluster = entry.cluster === null ? undefined : findCluster(deps, entry.cluster);
  if (run !== undefined && reportsPause(entry))
    return run.state === 'paused' ? loadStoppedRunMentions(deps.store, cluster, run) : [];
  const incident = entry.incident === null ? null : deps.store.findIncident(entry.incident);
  if (isReportReminder(entry)) return loadLeadMentions(deps.store, cluster, incident);
  if (run === undefined && incident?.state === 'resolved') return [];
  if (isAlertReminder(entry))
    return loadIncidentMentions(deps, findOngoingOutage(deps.store, entry.cluster)?.lead ?? entry.cluster);
  if (entry.kind === 'incident-worsened' || entry.kind === 'incident-reopened')
    return loadIncidentMentions(deps, entry.cluster);
  if (entry.says?.some((event) => 'mentions' in event || (event.code === 'trouble' && 'change' in event)) === true)
    return loadIncidentMentions(deps, entry.cluster);
  const [payload] = entry.says ?? [];
  if (payload?.code === 'unplanned') return getRequesterMentions(cluster, undefined);
  if (run?.requestedBy === SCHEDULE_PRINCIPAL && (entry.kind === 'expired' || entry.kind === 'run-stale'))
    return wasForetold(deps.store, run) ? [] : getRequesterMentions(cluster, run);
  if (payload?.code === 'start-blocked') return payload.notifies ? getRequesterMentions(cluster, run) : [];
  // Nobody is watching when a scheduled run fails to start. A reboot that ends with its upgrade is no further news.
  const isSequel = entry.says?.some(({ code }) => code === 'upgrade-not-done') === true;
  // A rollout that is held back has left the cluster as it was, so it needs nobody on call.
  if (entry.says?.some(({ code }) => code === 'rollout-held') === true) return getRequesterMentions(cluster, run);
  if (entry.kind === 'run-stale' && run?.plan.startsAt !== undefined && !isSequel)
    return loadStoppedRunMentions(deps.store, cluster, run);
  if (entry.kind === 'expired' && run !== undefined) return [run.requestedBy].filter(isChatPrincipal);
  const isReminder = entry.kind === 'approval-asked' && isByLockstep(entry);
  const asksAgain = entry.says?.some(({ code }) => code === 'approve-again') === true;
  if (!(isReminder || asksAgain) || run === undefined) return [];
  const isWaiting = run.state === 'awaiting-approval' || findApprovalRequest(run) !== undefined;
  return isWaiting ? getApproverMentions(cluster, run, deps.clock.nowMs()) : [];
}

/** Whether people were called because the run would not start, and have not heard since that it can. */
function wasForetold(store: RenderDeps['store'], { id }: Run): boolean {
  const forecasts = store.listTimeline({ run: id, kind: 'note' }).map(({ says }) => says?.[0]);
  const last = forecasts.findLast((event) => event?.code === 'start-blocked' || event?.code === 'start-possible');
  return last?.code === 'start-blocked' && last.notifies;
}
