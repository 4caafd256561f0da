/**
 * Delivers timeline entries to the webhook, in order and at least once. The timeline is the queue: an event is
 * committed with the change that it reports, and a cursor in the `meta` table marks what has been handled.
 */
import { computeBackoffMs } from '../domain/time/backoff.ts';
import { DAY_MS } from '../domain/time/units.ts';
import { isByLockstep, type TimelineEntry, type TimelineKind } from '../domain/timeline/timeline.ts';
import { formatWebhookText } from '../messages/webhook.ts';
import { META_KEYS } from '../ports/meta-keys.ts';
import type { Webhook, WebhookEvent, WebhookEventName } from '../ports/webhook.ts';
import type { NextAttempt, OutboxDeps } from './deliver.ts';

const RETRY_BACKOFF_MS = 1_000;
const MAX_RETRY_BACKOFF_MS = 5 * 60_000;
/** An event that could not be delivered for this long is dropped. */
const MAX_EVENT_AGE_MS = DAY_MS;

const EVENTS: Readonly<Partial<Record<TimelineKind, WebhookEventName>>> = {
  'incident-opened': 'incident.opened',
  'incident-reopened': 'incident.reopened',
  'incident-worsened': 'incident.updated',
  'incident-resolved': 'incident.resolved',
  'run-paused': 'run.paused',
  'run-stale': 'run.ended',
  'run-ended': 'run.ended',
};

function findEventName(entry: TimelineEntry): WebhookEventName | null {
  // Lockstep's own entries of this kind are reminders.
  if (entry.kind === 'approval-asked') return isByLockstep(entry) ? null : 'approval.requested';
  if (entry.says?.some((payload) => 'mentions' in payload) === true)
    return entry.run === null ? 'incident.updated' : 'run.paused';
  return EVENTS[entry.kind] ?? null;
}

/** Returns a function that runs one delivery round, and resolves to null if nothing is left to deliver. */
export function createWebhookDeliverer(
  deps: Pick<OutboxDeps, 'store' | 'clock' | 'log'>,
  webhook: Webhook,
): (stopping: AbortSignal) => Promise<NextAttempt | null> {
  const { store, clock, log } = deps;
  const progress = { cursor: -1, attempts: 0, retryAt: 0 };

  /** A new webhook gets no past events. */
  async function loadCursor(): Promise<void> {
    const stored = await store.getMeta(META_KEYS.webhookCursor);
    if (stored === null) await saveCursor((await store.timelineHead())?.sequence ?? 0);
    else progress.cursor = Number(stored) || 0;
  }

  function saveCursor(sequence: number): Promise<void> {
    Object.assign(progress, { cursor: sequence, attempts: 0 });
    return store.setMeta(META_KEYS.webhookCursor, String(sequence));
  }

  async function toEvent(entry: TimelineEntry, event: WebhookEventName): Promise<WebhookEvent> {
    const { hash, cluster, run, recordedAt: at } = entry;
    const incident = entry.incident === null ? null : await store.findIncident(entry.incident);
    const text = formatWebhookText(entry, incident, (run === null ? null : await store.findRun(run)) ?? undefined);
    const severity = incident?.severity ?? null;
    return { id: hash.slice(0, 32), event, at, cluster, incident: entry.incident, severity, run, text };
  }

  return async (stopping) => {
    if (progress.cursor < 0) await loadCursor();
    const waitMs = progress.retryAt - clock.monotonicMs();
    if (progress.attempts > 0 && waitMs > 0) return { inMs: waitMs, isStuck: true };
    const entries = await store.listTimeline({ after: progress.cursor });
    for (const entry of entries) {
      if (stopping.aborted) return null;
      const name = findEventName(entry);
      if (name === null || clock.nowMs() - entry.recordedAt > MAX_EVENT_AGE_MS) continue;
      const result = await webhook.send(await toEvent(entry, name));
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
      await saveCursor(entry.sequence);
    }
    progress.cursor = entries.at(-1)?.sequence ?? progress.cursor;
    return null;
  };
}
