/**
 * Renders what a card of the store shows, at the moment of its delivery: the approval card while a run waits for its first
 * approval, the run card after that, a line for a milestone.
 */
import type { Action } from '../../chat/message.ts';
import { incidentMessage, type IncidentView } from '../../chat/views/incident.ts';
import { planData, planMessage, type PlanView } from '../../chat/views/plan.ts';
import { runData, runMessage } from '../../chat/views/run.ts';
import { entryMessage, milestoneMessage } from '../../chat/views/timeline.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import { findApprovalRequest } from '../../domain/run/admission.ts';
import { isEnded, isPending, type Run } from '../../domain/run/run.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { Rendered } from '../../ports/chat.ts';
import type { Present } from '../../ports/present.ts';
import { approvalTerms } from './approval-terms.ts';
import { calledToApprove, calledToIncident } from './mentions.ts';
import type { AppDeps } from '../context/deps.ts';
import { findCluster } from '../context/clusters.ts';
import { lineActions } from '../context/line-button.ts';
import { findStanding } from './approvers.ts';
import { incidentActions } from '../incident/incident-actions.ts';
import { findMemberMemory } from '../status/member-states.ts';
import { findRecommendation } from './recommendation.ts';
import { REMINDER } from './waiting.ts';
import { actionsOf } from './run-actions.ts';

/** What its card will say anyway. */
const INTERIM = { interim: true } as const;

type PresentDeps = Pick<AppDeps, 'store' | 'clock' | 'clusters' | 'tokenKey'>;

export function createPresent(deps: PresentDeps): Present {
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
          const message = incidentMessage(await incidentView(deps, incident));
          const calls = incident.state === 'open' ? calledToIncident(findCluster(deps, incident.cluster)) : [];
          return { message, data: null, calls };
        }
        case 'timeline-entry': {
          const entry = await deps.store.findTimelineEntry(subject.sequence);
          if (entry === null) return null;
          const hasCard = entry.run !== null || entry.incident !== null;
          const calls = await calledAgain(deps, entry);
          // The card of a run says how it goes; what the watch found, or a person wrote, is told in its thread alone.
          const message =
            entry.run === null ? entryMessage(entry, offerActions(deps.tokenKey, entry)) : milestoneMessage(entry);
          return { message, data: null, calls, ...(hasCard ? INTERIM : {}) };
        }
        default:
          return assertNever(subject);
      }
    },
  };
}

/** What the watch offers is planned with one press. */
function offerActions(key: string, { cluster, says }: TimelineEntry): readonly Action[] {
  if (cluster === null || says?.some(({ code }) => code === 'offer') !== true) return [];
  return lineActions(key, [{ label: 'Plan upgrade', line: `upgrade ${cluster}`, style: 'primary' }]);
}

/** A reminder calls those who may approve, as long as that is waited for; an incident that got worse calls whom it called before. */
async function calledAgain(deps: PresentDeps, entry: TimelineEntry): Promise<readonly string[]> {
  if (entry.kind === 'incident-worsened' && entry.cluster !== null) {
    return calledToIncident(findCluster(deps, entry.cluster));
  }
  const isReminder = entry.kind === 'approval-asked' && entry.actor === REMINDER;
  const asksAgain = entry.says?.some(({ code }) => code === 'approve-again') === true;
  if (!(isReminder || asksAgain) || entry.run === null) return [];
  const run = await deps.store.findRun(entry.run);
  const cluster = run === null ? undefined : findCluster(deps, run.cluster);
  if (run === null || (run.state !== 'awaiting-approval' && findApprovalRequest(run) === undefined)) return [];
  return calledToApprove(cluster, run, approvalTerms(cluster, run.plan));
}

async function renderRun(deps: PresentDeps, run: Run): Promise<Rendered> {
  if (!isPending(run)) {
    const message = runMessage({ run, now: deps.clock.nowMs(), actions: actionsOf(deps.tokenKey, run) });
    return { message, data: runData(run), ...(run.state === 'running' ? INTERIM : {}) };
  }
  const view = await planViewOf(deps, run);
  const calls = calledToApprove(findCluster(deps, run.cluster), run, view);
  return { message: planMessage(view), data: run.approvals.length === 0 ? planData(view) : runData(run), calls };
}

/** With the recovery that is under way, its buttons are those of the incident: one card has what is needed now. */
async function incidentView(deps: PresentDeps, incident: Incident): Promise<IncidentView> {
  const newest = incident.runs.at(-1);
  const found = newest === undefined ? null : await deps.store.findRun(newest);
  const run = found === null || isEnded(found.state) ? null : found;
  const memory = await findMemberMemory(deps.store, incident.cluster);
  // A run that succeeded has seen every member serve, after the last look saw what was wrong.
  const isOutdated = found?.state === 'succeeded' && (found.endedAt ?? 0) > (memory?.at ?? 0);
  return {
    incident,
    standings: isOutdated ? [] : Object.entries(memory?.states ?? {}).map(([member, state]) => ({ member, state })),
    run,
    plan: run !== null && isPending(run) ? await planViewOf(deps, run) : null,
    now: deps.clock.nowMs(),
    actions: run === null ? incidentActions(deps.tokenKey, incident) : actionsOf(deps.tokenKey, run),
  };
}

/** Also what does not count any more stands there, so that the next one knows why their approval is needed. */
export async function planViewOf(deps: PresentDeps, run: Run): Promise<PlanView> {
  const said = await findRecommendation(deps.store, run.id);
  const cluster = findCluster(deps, run.cluster);
  const { counting, lapsed } = await findStanding(deps, run);
  return {
    run: run.id,
    plan: run.plan,
    compiled: run.compiled,
    digest: run.digest,
    expiresAt: run.expiresAt,
    recommended: said.recommended,
    alternatives: said.alternatives,
    ...(said.upgrade === undefined ? {} : { upgrade: said.upgrade }),
    requestedBy: run.requesterDescribedAs,
    reason: run.reason,
    approvals: counting,
    lapsed,
    ...approvalTerms(cluster, run.plan),
    now: deps.clock.nowMs(),
    actions: actionsOf(deps.tokenKey, run),
  };
}
