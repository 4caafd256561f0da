/** Types of the fake Slack server: its state, what it records, and the faults that tests can inject. */
import type { Json } from '../chat/chat-http.ts';

export interface SlackUser {
  readonly id: string;
  readonly name: string;
  /** The workspace of a Slack Connect user. Defaults to the app's own workspace. */
  readonly team?: string;
}

export interface SlackChannel {
  readonly id: string;
  readonly name: string;
  /** The user ids of the members, including the bot. */
  readonly members: Set<string>;
  archived: boolean;
  readonly im: boolean;
}

export interface SlackGroup {
  readonly id: string;
  readonly handle: string;
  readonly users: readonly string[];
}

export interface SlackMessage {
  readonly channel: string;
  readonly ts: string;
  readonly user: string;
  /** Whether the bot under test posted the message. */
  readonly own: boolean;
  /** The ts of the thread's root message, or null for a top-level message. */
  readonly thread: string | null;
  /** For an ephemeral message, the only user who can see it. */
  readonly ephemeralTo: string | null;
  text: string;
  blocks: readonly Json[];
  /** The edit history, oldest first, ending with the current content. */
  readonly versions: { readonly text: string; readonly blocks: readonly Json[] }[];
  readonly files: SlackFile[];
  deleted: boolean;
  readonly metadata?: Json;
  /** The `client_msg_id`, if the client sent one. */
  readonly clientId?: string;
  /** Whether an admin has locked the message's thread. */
  locked?: boolean;
}

export interface SlackFile {
  readonly id: string;
  readonly name: string;
  title: string;
  readonly length: number;
  bytes: Uint8Array | null;
  shared: { readonly channel: string; readonly thread: string | null } | null;
}

export interface SlackView {
  readonly id: string;
  readonly user: string;
  readonly kind: 'modal' | 'home';
  view: Json;
  hash: string;
  readonly channel: string | null;
  open: boolean;
}

export interface Violation {
  /** One of `text`, `blocks`, `mrkdwn`, `view`, `rate`, `ack`, `method`, `file`, `response_url` and `unseen`. */
  readonly kind: string;
  /** The method or delivery in which the violation occurred. */
  readonly where: string;
  readonly detail: string;
}

export type SlackFault =
  | { readonly kind: 'rate-limited'; readonly retryAfterSeconds: number }
  /** Responds with `{ok: false, error}` and HTTP 200, which is how Slack reports errors. */
  | { readonly kind: 'error'; readonly error: string }
  | { readonly kind: 'status'; readonly status: number }
  /** The request is processed only after the promise resolves. */
  | { readonly kind: 'slow'; readonly until: Promise<void> }
  /** The connection is dropped before the request takes effect. */
  | { readonly kind: 'cut' }
  /** The request takes effect, but the connection is dropped before the response. */
  | { readonly kind: 'lost-answer' };

export interface SlackApiCall {
  readonly method: string;
  readonly args: Json;
  readonly atMs: number;
  readonly answer: Json | null;
}

/** The app's response to a delivery. */
export type Ack =
  | { readonly kind: 'acked'; readonly body: Json; readonly afterMs: number }
  /** The socket closed before the acknowledgment, or the HTTP status was not 200. The user sees a failure. */
  | { readonly kind: 'failed'; readonly reason: string };

export interface Delivery {
  readonly id: string;
  readonly kind: 'slash_commands' | 'interactive' | 'events_api';
  readonly payload: Json;
  readonly sentAtMs: number;
  readonly ack: Promise<Ack>;
}

export type Transport =
  | { readonly kind: 'socket' }
  /** Deliveries are sent to this URL, signed with the signing secret. */
  | { readonly kind: 'http'; readonly url: string };

export interface MessageRef {
  readonly channel: string;
  readonly ts: string;
}
