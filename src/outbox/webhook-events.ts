/**
 * Delivers timeline entries to the webhook, in order and at least once. The timeline is the queue: an event is
 * committed with the change that it reports, and a cursor in the `meta` table marks what has been handled.
 */
import * as z from 'zod';
import type { InstanceImpact } from '../domain/cluster/impact.ts';
import { isExtraEvent } from '../domain/common/extra-events.ts';
import { findImpact } from '../domain/incident/incident-impact.ts';
import { listPlannedInstances, type PlannedInstance } from '../domain/plan/planned-instances.ts';
import { computeBackoffMs } from '../domain/time/backoff.ts';
import { DAY_MS } from '../domain/time/units.ts';
import { isByLockstep, type TimelineEntry, type TimelineKind } from '../domain/timeline/timeline.ts';
import { formatWebhookText } from '../messages/webhook.ts';
import { META_KEYS } from '../ports/meta-keys.ts';
import type { AnnouncedPlan, Webhook, WebhookEvent, WebhookEventName } from '../ports/webhook.ts';
import type { NextAttempt, OutboxDeps } from './deliver.ts';
import { isEnded, RUN_STATES, type RunState, type Run } from '../domain/run/run.ts';
import { isIncidentEvent } from '../messages/incidents/lifecycle.ts';
import type { Store } from '../ports/store.ts';
import type { IncidentSeverity, Incident } from '../domain/incident/incident.ts';

const RETRY_BACKOFF_MS = 1_000;
const MAX_RETRY_BACKOFF_MS = 5 * 60_000;
/** An event that could not be delivered for this long is dropped, unless it is still needed. */
const MAX_EVENT_AGE_MS = DAY_MS;
/** After a long failure of the receiver, reading the whole backlog for every attempt would stall the service. */
const ENTRIES_PER_ROUND = 200;

const START_FATES = z.array(z.custom<PlannedInstance>());

const EVENTS: Readonly<Partial<Record<TimelineKind, WebhookEventName>>> = {
  'incident-opened': 'incident.opened',
  'incident-reopened': 'incident.reopened',
  'incident-worsened': 'incident.updated',
  'incident-resolved': 'incident.resolved',
  'run-started': 'run.started',
  'run-paused': 'run.paused',
  rejected: 'run.ended',
  expired: 'run.ended',
  'run-stale': 'run.ended',
  'run-ended': 'run.ended',
};

function findEventName(entry: TimelineEntry): WebhookEventName | null {
  // Lockstep's own entries of this kind are reminders.
  if (entry.kind === 'approval-asked') return isByLockstep(entry) ? null : 'approval.requested';
  const [payload] = entry.says ?? [];
  // The end of a shared outage changes no cluster's incident, and a relapse repeats a change that has its own event.
  if (payload?.code === 'reachable' || payload?.code === 'relapse') return null;
  if (payload?.code === 'reminder') return 'incident.updated';
  if (payload?.code === 'scheduled') return 'run.scheduled';
  if (payload?.code === 'start-blocked' || payload?.code === 'unplanned') return 'warning';
  if (payload?.code === 'watch-changed' || payload?.code === 'start-possible') return 'notice';
  if (entry.says?.some((one) => 'mentions' in one) === true)
    return entry.run === null ? 'incident.updated' : 'run.paused';
  if (payload?.code === 'warning' || payload?.code === 'offer') return payload.isInformational ? 'notice' : 'warning';
  return EVENTS[entry.kind] ?? null;
}

function announcePlan(store: Store, event: WebhookEventName, { id, strategy, plan }: Run): AnnouncedPlan {
  const stored = event === 'run.started' ? store.getMeta(META_KEYS.startFates(id)) : null;
  const fates = stored === null ? listPlannedInstances(plan) : START_FATES.parse(JSON.parse(stored));
  return { strategy, startsAt: plan.startsAt ?? null, fates };
}

/** A run that has succeeded can be rolled back before its event is delivered. */
function findOutcome({ says = [] }: TimelineEntry, run: Run | null): RunState | null {
  const stated = says.find((payload) => payload.code === 'ended' || payload.code === 'stands')?.as;
  return RUN_STATES.find((state) => state === stated) ?? run?.state ?? null;
}

const SEVERITY_KINDS = ['incident-opened', 'incident-reopened', 'incident-worsened', 'incident-deescalated'] as const;

/** Returns the severity that the entry's incident had at the time. */
function findSeverity(store: Store, { incident, sequence }: TimelineEntry): IncidentSeverity | undefined {
  if (incident === null) return undefined;
  const changes = SEVERITY_KINDS.map((kind) => store.listTimeline({ incident, kind, until: sequence }));
  const payloads = changes
    .flat()
    .toSorted((a, b) => a.sequence - b.sequence)
    .flatMap(({ says = [] }) => says);
  return payloads
    .filter(isIncidentEvent)
    .flatMap((payload) => ('severity' in payload ? payload.severity : []))
    .at(-1);
}

const ALERT_EVENTS: readonly WebhookEventName[] = ['incident.opened', 'incident.reopened', 'incident.updated'];
/** Number of a cluster's recent notes to search for the last change of the affected instances. */
const IMPACT_SEARCH_LIMIT = 1_000;

/** Returns the instances that were affected at the time of the entry. */
function findImpactAt(store: Store, { cluster, sequence }: TimelineEntry): InstanceImpact | undefined {
  if (cluster === null) return undefined;
  const notes = store.listTimeline({ cluster, kind: 'note', until: sequence, limit: IMPACT_SEARCH_LIMIT });
  return notes.map(findImpact).findLast((impact) => impact !== undefined);
}

/** A warning is not repeated, and an end closes what the receiver may have opened. */
function isStillNeeded(event: WebhookEventName, incident: Incident | null, run: Run | null): boolean {
  if (event === 'warning' || event === 'incident.resolved' || event === 'run.ended') return true;
  return (incident !== null && incident.state !== 'resolved') || (run !== null && !isEnded(run.state));
}

/** Returns a function that runs one delivery round, and resolves to null if nothing is left to deliver. */
export function createWebhookDeliverer(
  deps: Pick<OutboxDeps, 'store' | 'clock' | 'log' | 'onWebhookResult' | 'isOutdatedReminder'>,
  webhook: Webhook,
): (stopping: AbortSignal) => Promise<NextAttempt | null> {
  const { store, clock, log } = deps;
  const progress = { cursor: -1, attempts: 0, retryAt: 0 };

  /** A new webhook gets no past events. */
  async function loadCursor(): Promise<void> {
    const stored = store.getMeta(META_KEYS.webhookCursor);
    if (stored === null) await saveCursor(store.timelineHead()?.sequence ?? 0);
    else progress.cursor = Number(stored) || 0;
  }

  function saveCursor(sequence: number): Promise<void> {
    Object.assign(progress, { cursor: sequence, attempts: 0 });
    return store.setMeta(META_KEYS.webhookCursor, String(sequence));
  }

  /** Returns null if the event is outdated. */
  function toEvent(entry: TimelineEntry, event: WebhookEventName): WebhookEvent | null {
    if (deps.isOutdatedReminder?.(entry) === true) return null;
    const { hash, cluster, recordedAt: at } = entry;
    const incident = entry.incident === null ? null : store.findIncident(entry.incident);
    const run = entry.run === null ? null : store.findRun(entry.run);
    if (clock.nowMs() - at > MAX_EVENT_AGE_MS && !isStillNeeded(event, incident, run)) return null;
    const impact = ALERT_EVENTS.includes(event) ? findImpactAt(store, entry) : undefined;
    return {
      id: hash.slice(0, 32),
      event,
      at,
      cluster,
      incident: entry.incident,
      severity: findSeverity(store, entry) ?? incident?.severity ?? null,
      run: entry.run,
      outcome: event === 'run.ended' ? findOutcome(entry, run) : null,
      finding: entry.finding ?? null,
      plan: run !== null && isExtraEvent(event) ? announcePlan(store, event, run) : undefined,
      text: formatWebhookText(entry, incident, run ?? undefined, impact),
    };
  }

  return async (stopping) => {
    if (progress.cursor < 0) await loadCursor();
    const waitMs = progress.retryAt - clock.monotonicMs();
    if (progress.attempts > 0 && waitMs > 0) return { inMs: waitMs, isStuck: true };
    const head = store.timelineHead()?.sequence ?? 0;
    const until = Math.min(head, progress.cursor + ENTRIES_PER_ROUND);
    const entries = store.listTimeline({ after: progress.cursor, until });
    for (const entry of entries) {
      if (stopping.aborted) return null;
      const name = findEventName(entry);
      if (name === null) continue;
      if (isExtraEvent(name) && !webhook.extraEvents.includes(name)) continue;
      const event = toEvent(entry, name);
      if (event === null) {
        log.warn('webhook event is outdated, dropping it', { entry: entry.sequence, event: name });
        await saveCursor(entry.sequence);
        continue;
      }
      const result = await webhook.send(event);
      if (result.kind !== 'retry') await saveCursor(entry.sequence);
      await deps.onWebhookResult?.(result);
      if (result.kind !== 'delivered')
        log.warn('webhook delivery failed', {
          entry: entry.sequence,
          retries: result.kind === 'retry',
          reason: result.reason,
        });
      if (result.kind === 'retry') {
        const backoffMs = computeBackoffMs(progress.attempts, RETRY_BACKOFF_MS, MAX_RETRY_BACKOFF_MS);
        const inMs = Math.max(backoffMs, Math.min(result.afterMs, MAX_RETRY_BACKOFF_MS));
        Object.assign(progress, { attempts: progress.attempts + 1, retryAt: clock.monotonicMs() + inMs });
        return { inMs, isStuck: true };
      }
    }
    progress.cursor = Math.max(progress.cursor, until);
    // The pause lets other work run between the rounds.
    return until < head ? { inMs: 1, isStuck: false } : null;
  };
}
