/** Types of the fake Discord server: its state, what it records, and the faults that tests can inject. */
import type { Json } from '../chat/chat-http.ts';
import type { Permission } from './limits.ts';

export interface DiscordUser {
  readonly id: string;
  readonly name: string;
  roles: readonly string[];
}

export interface DiscordRole {
  readonly id: string;
  readonly name: string;
}

export interface DiscordChannel {
  readonly id: string;
  readonly name: string;
  /**
   * 0 is a text channel, 1 a direct message, 5 an announcement channel and 11 a public thread. The other types do not
   * accept messages.
   */
  readonly type: 0 | 1 | 2 | 4 | 5 | 11 | 13 | 15 | 16;
  readonly parent: string | null;
  readonly permissions: Set<Permission>;
  readonly members: Set<string>;
  archived: boolean;
  locked: boolean;
  archiveMinutes: number;
}

export interface DiscordFile {
  readonly id: string;
  readonly name: string;
  readonly bytes: Uint8Array;
}

export interface DiscordMessage {
  readonly id: string;
  readonly channel: string;
  readonly author: string;
  readonly own: boolean;
  readonly nonce: string | null;
  /** For an ephemeral message, the only user who can see it. */
  readonly ephemeralTo: string | null;
  content: string;
  embeds: readonly Json[];
  components: readonly Json[];
  /** The forwarded messages, in the format of `message_snapshots`. */
  snapshots?: readonly Json[];
  flags: number;
  files: readonly DiscordFile[];
  /** The id of the thread started from this message, which equals the message id. */
  thread: string | null;
  /** The edit history, oldest first, ending with the current content. */
  readonly versions: {
    readonly content: string;
    readonly embeds: readonly Json[];
    readonly components: readonly Json[];
  }[];
  deleted: boolean;
}

export interface Violation {
  /** One of `message`, `mentions`, `commands`, `modal`, `choices`, `late`, `token`, `rate`, `gateway` and `route`. */
  readonly kind: string;
  readonly where: string;
  readonly detail: string;
}

export type DiscordFault =
  | { readonly kind: 'rate-limited'; readonly retryAfterSeconds: number; readonly global?: boolean }
  /** A Discord JSON error, such as HTTP 403 with code 50013. */
  | { readonly kind: 'error'; readonly status: number; readonly code: number; readonly message: string }
  | { readonly kind: 'status'; readonly status: number }
  | { readonly kind: 'slow'; readonly until: Promise<void> }
  | { readonly kind: 'cut' }
  /** The request takes effect, but the connection is dropped before the response. */
  | { readonly kind: 'lost-answer' };

export interface DiscordApiCall {
  /** The method and path pattern, such as `POST /channels/:id/messages`. */
  readonly route: string;
  readonly path: string;
  readonly body: Json;
  readonly status: number;
  readonly atMs: number;
}

export type ResponseKind = 'message' | 'deferred' | 'deferred-update' | 'update' | 'choices' | 'modal';

export interface InitialResponse {
  readonly kind: ResponseKind;
  readonly data: Json;
  readonly afterMs: number;
}

/** A dispatched interaction and the application's initial response to it. */
export interface SentInteraction {
  readonly id: string;
  readonly token: string;
  readonly response: Promise<InitialResponse>;
}

export interface Interaction {
  readonly id: string;
  readonly token: string;
  /** 2 is a command, 3 a component, 4 autocomplete and 5 a modal submission. */
  readonly type: 2 | 3 | 4 | 5;
  readonly user: string;
  readonly channel: string;
  readonly createdAtMs: number;
  /** The id of the message that the interaction came from, such as the one containing the clicked button. */
  readonly source: string | null;
  readonly answer: (response: InitialResponse) => void;
  answered: ResponseKind | null;
  /** The id of the `@original` message, once it exists. */
  original: string | null;
  /** Whether the response was deferred and its placeholder has not been replaced yet. */
  pending: boolean;
  modal: Json | null;
}

export interface MessageRef {
  readonly channel: string;
  readonly id: string;
}
