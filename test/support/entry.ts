/** An entry of the timeline as it is read, and what is different about this one. */
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';

export function anEntry(changes: Partial<TimelineEntry> = {}): TimelineEntry {
  const happenedAt = changes.happenedAt ?? 1_000;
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
    ...changes,
  };
}
