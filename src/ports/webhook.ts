/** Port for the outbound webhook. Errors are returned as values, and never contain its URL. */
import type { ExtraEventName } from '../domain/common/extra-events.ts';
import type { RunType } from '../domain/common/operation-names.ts';
import type { IncidentSeverity } from '../domain/incident/incident.ts';
import type { PlannedInstance } from '../domain/plan/planned-instances.ts';
import type { DeliveryResult } from './chat.ts';
import type { RunState } from '../domain/run/run.ts';

/** The names are public: receivers filter on them. */
export type WebhookEventName =
  | 'incident.opened'
  | 'incident.reopened'
  | 'incident.updated'
  | 'incident.resolved'
  | 'approval.requested'
  | ExtraEventName
  | 'run.paused'
  | 'run.ended'
  | 'warning'
  | 'notice'
  | 'monitoring.unrecorded'
  | 'test';

/** What the owners of instances need to know of a run. */
export interface AnnouncedPlan {
  readonly strategy: RunType;
  /** Epoch ms. Null if the run starts on approval. */
  readonly startsAt: number | null;
  readonly fates: readonly PlannedInstance[] | null;
}

export interface WebhookEvent {
  /** The same in every attempt to deliver the event. */
  readonly id: string;
  readonly event: WebhookEventName;
  /** Epoch ms. */
  readonly at: number;
  readonly cluster: string | null;
  readonly incident?: string | null;
  readonly severity?: IncidentSeverity | null;
  readonly run?: string | null;
  /** The run's final state, for `run.ended`. */
  readonly outcome?: RunState | null;
  /** The kind of finding that monitoring has reported. */
  readonly finding?: string | null;
  /** Only for the extra events. */
  readonly plan?: AnnouncedPlan | undefined;
  /** Can quote members and users. */
  readonly text: string;
}

export interface Webhook {
  /** The extra events that the receiver has asked for. */
  readonly extraEvents: readonly ExtraEventName[];
  send(event: WebhookEvent): Promise<DeliveryResult>;
  /** Opens a connection and sends no request, because a pager could take any request for an event. */
  isReachable(): Promise<boolean>;
}
