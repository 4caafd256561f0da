/**
 * Port: one chat platform. Three verbs; the adapter renders, clamps and talks to its SDK. Resolves, never rejects, for what a
 * platform or a network can do.
 */
import type { Message } from '../chat/message.ts';
import type { Data } from '../domain/json-output.ts';
import type { Platform } from '../domain/policy/person.ts';

/** Where a message goes. Ids are the platform's own, as opaque strings. */
export interface Address {
  readonly platform: Platform;
  readonly channel: string;
  /** Set for a reply that only this person may see. */
  readonly user: string | null;
  /** External id of the thread's root message, or null for a root message. */
  readonly thread: string | null;
}

/** A file that goes with a message: an export, a picture. `image` blocks name it. */
export interface FilePart {
  /** Without directories, [A-Za-z0-9._-] alone. */
  readonly name: string;
  readonly mime: string;
  readonly bytes: Uint8Array;
}

export interface Rendered {
  readonly message: Message;
  readonly data: Data | null;
  readonly files?: readonly FilePart[];
  /** Principals whom the first posting of this card calls; an edit calls nobody. Each platform takes its own. */
  readonly calls?: readonly string[];
  /** A state on the way: another one follows by itself. Left out where each message is one of few. */
  readonly interim?: true;
}

export type Delivery =
  | { readonly kind: 'delivered'; readonly externalId: string }
  /** Passes by itself; also every refusal that is not known. */
  | { readonly kind: 'retry'; readonly afterMs: number; readonly reason: string }
  /** Refused until somebody mends it: the bot invited, a permission given. The reason says how. */
  | { readonly kind: 'blocked'; readonly reason: string }
  /** Will never work: the message or its place is no more. */
  | { readonly kind: 'gone'; readonly reason: string };

export interface ChatPort {
  readonly platform: Platform;
  /** An edit costs nothing there, so that none is held back. */
  readonly hasFreeEdits?: true;
  /** `nonce` makes a repeated post of the same card one message, where the platform can. */
  post(address: Address, rendered: Rendered, nonce: string): Promise<Delivery>;
  edit(address: Address, externalId: string, rendered: Rendered): Promise<Delivery>;
  /** The groups of that person as the platform has them now; null when it can't say. Absent where they cannot be looked up. Never rejects. */
  groupsOf?(id: string): Promise<readonly string[] | null>;
  /** Where a browser shows that message; null when it can't be found out. Absent where messages have no address. */
  linkTo?(address: Address, externalId: string): Promise<string | null>;
}
