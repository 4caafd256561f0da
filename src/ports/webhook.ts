/** Port for the outbound webhook. Errors are returned as values, and never contain its URL. */
import type { IncidentSeverity } from '../domain/incident/incident.ts';
import type { DeliveryResult } from './chat.ts';
import type { RunState } from '../domain/run/run.ts';

/** The names are public: receivers filter on them. */
export type WebhookEventName =
  | 'incident.opened'
  | 'incident.reopened'
  | 'incident.updated'
  | 'incident.resolved'
  | 'approval.requested'
  | 'run.paused'
  | 'run.ended'
  | 'warning'
  | 'notice'
  | 'monitoring.unrecorded'
  | 'test';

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
  /** Can quote members and users. */
  readonly text: string;
}

export interface Webhook {
  send(event: WebhookEvent): Promise<DeliveryResult>;
  /** Opens a connection and sends no request, because a pager could take any request for an event. */
  isReachable(): Promise<boolean>;
}
