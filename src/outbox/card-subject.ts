import { assertNever } from '../domain/common/assert-never.ts';
import { isEnded } from '../domain/run/run.ts';
import type { CardSubject, Store } from '../ports/store.ts';

/** Returns whether the subject is a running run, whose card shows progress. */
export async function isInProgress(store: Store, subject: CardSubject): Promise<boolean> {
  return subject.kind === 'run' && (await store.findRun(subject.run))?.state === 'running';
}

/**
 * A card is not posted if its subject ended more than this long ago (a long weekend). The timeline still has the
 * information.
 */
const MAX_CARD_AGE_MS = 4 * 24 * 3_600_000;

/** Returns whether the subject is still active or ended recently enough for its card to be posted. */
export async function isStillRelevant(store: Store, subject: CardSubject, now: number): Promise<boolean> {
  const endedAt = await loadEndTime(store, subject);
  return endedAt === null || now - endedAt < MAX_CARD_AGE_MS;
}

/** Returns when the subject ended, or null if it has not ended. */
async function loadEndTime(store: Store, subject: CardSubject): Promise<number | null> {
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
      if (entry.incident !== null) return loadEndTime(store, { kind: 'incident', incident: entry.incident });
      return entry.run === null ? entry.recordedAt : loadEndTime(store, { kind: 'run', run: entry.run });
    }
    default:
      return assertNever(subject);
  }
}
