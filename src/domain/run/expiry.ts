/**
 * Builds the timeline entry for a run that was not approved in time. Every state change needs an entry, and the store
 * detects expiry itself in the transaction that closes the run, so the caller cannot supply this one.
 */
import type { Run } from './run.ts';
import type { UnrenderedEntry } from '../timeline/timeline.ts';

/** The entry is dated at the run's `expiresAt`, regardless of when the expiry was detected. */
export function buildExpiryEntry(run: Pick<Run, 'id' | 'cluster' | 'incident' | 'expiresAt'>): UnrenderedEntry {
  return {
    happenedAt: run.expiresAt,
    kind: 'expired',
    cluster: run.cluster,
    run: run.id,
    incident: run.incident,
    member: null,
    actor: 'lockstep',
    says: { code: 'expired', run: run.id },
    evidence: null,
  };
}
