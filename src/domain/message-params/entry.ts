/** What a timeline entry says, stored and hashed with it. */
import type { IncidentSays } from './incident.ts';
import type { RunSays } from './run.ts';

/** Of the watch; its finding and members stand beside it. */
export interface WatchSays {
  /** `offer`: a warning that an upgrade answers. */
  readonly code: 'trouble' | 'warning' | 'offer' | 'over';
  /** The command that the entry's text ends with. */
  readonly advises?: string;
}

export type EntrySays = RunSays | IncidentSays | WatchSays;
