import type { IncidentEvent } from './incident.ts';
import type { RunEvent } from './run.ts';

/** The payload of a monitoring entry. The finding and its members are separate fields of the timeline entry. */
export interface WatchEvent {
  /** `trouble`: an alert. `over`: the alert has cleared. `offer`: an update is available. */
  readonly code: 'trouble' | 'warning' | 'offer' | 'over';
  /** The suggested command at the end of the entry's text. */
  readonly advises?: string;
}

export type EntryPayload = RunEvent | IncidentEvent | WatchEvent;
