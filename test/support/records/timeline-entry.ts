/** Builds a stored timeline entry with default values and the given overrides. */
import type { TimelineEntry } from '../../../src/domain/timeline/timeline.ts';

export function anEntry(overrides: Partial<TimelineEntry> = {}): TimelineEntry {
  const happenedAt = overrides.happenedAt ?? 1_000;
  return {
    sequence: 1,
    happenedAt,
    recordedAt: happenedAt,
    kind: 'note',
    cluster: null,
    run: null,
    incident: null,
    member: null,
    actor: 'lockstep',
    text: '',
    evidence: null,
    hash: '',
    previousHash: '',
    ...overrides,
  };
}
