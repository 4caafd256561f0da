/** What the outbox has to know of a card's subject: whether it changes all the time, and whether anybody still waits to hear of it. */
import { assertNever } from '../domain/common/assert-never.ts';
import { isEnded } from '../domain/run/run.ts';
import type { CardSubject, Store } from '../ports/store.ts';

/** Its card shows progress. */
export async function isInProgress(store: Store, subject: CardSubject): Promise<boolean> {
  return subject.kind === 'run' && (await store.findRun(subject.run))?.state === 'running';
}

/** A card that could not be posted all that time is no news any more, after a long weekend: the timeline has it. */
const NEWS_MS = 4 * 24 * 3_600_000;

/** Not over, or not for long. */
export async function isNews(store: Store, subject: CardSubject, now: number): Promise<boolean> {
  const over = await overSince(store, subject);
  return over === null || now - over < NEWS_MS;
}

/** Null while it is not. */
async function overSince(store: Store, subject: CardSubject): Promise<number | null> {
  switch (subject.kind) {
    case 'run': {
      const run = await store.findRun(subject.run);
      return run !== null && isEnded(run.state) ? (run.endedAt ?? run.createdAt) : null;
    }
    case 'incident': {
      const incident = await store.findIncident(subject.incident);
      return incident?.state === 'resolved' ? (incident.resolved?.at ?? incident.opened.at) : null;
    }
    case 'timeline-entry': {
      const entry = await store.findTimelineEntry(subject.sequence);
      if (entry === null) return null;
      if (entry.incident !== null) return overSince(store, { kind: 'incident', incident: entry.incident });
      return entry.run === null ? entry.recordedAt : overSince(store, { kind: 'run', run: entry.run });
    }
    default:
      return assertNever(subject);
  }
}
