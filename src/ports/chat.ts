/**
 * Port for one chat platform. The adapter renders messages, fits them to the platform's size limits and calls its SDK.
 * Platform and network errors are returned as values, never thrown.
 */
import type { Message } from '../chat/message.ts';
import type { JsonOutput } from '../json/data.ts';
import type { Platform } from '../domain/common/person.ts';

/** The destination of a message. Ids are opaque, platform-specific strings. */
export interface Address {
  readonly platform: Platform;
  readonly channel: string;
  /** The recipient of a private reply, which no fallback may post in the channel. Null for a public message. */
  readonly user: string | null;
  /** The platform's id of the thread's root message, or null for a top-level message. */
  readonly thread: string | null;
}

/** A file attached to a message, such as an export or a chart. `image` blocks refer to it by name. */
export interface FileAttachment {
  /** A file name without directories, limited to [A-Za-z0-9._-]. */
  readonly name: string;
  readonly mime: string;
  readonly bytes: Uint8Array;
  /** Plain text to show with the file, on a platform where an upload is a message of its own. */
  readonly caption?: string;
}

/** A file that is too long to hold in memory. Its text can be read once, while the store is open. */
export interface StreamedFile {
  readonly name: string;
  readonly text: AsyncIterable<string>;
}

export interface RenderedMessage {
  readonly message: Message;
  readonly data: JsonOutput | null;
  readonly files?: readonly FileAttachment[];
  /** The timeline entries whose user's text the message or its files repeat. */
  readonly quotes?: readonly number[];
  /** Only for the shell and a standalone console. */
  readonly streamedFile?: StreamedFile;
  /**
   * The principals to mention when the message is first posted. Edits mention no one. Each platform uses only its own
   * principals.
   */
  readonly calls?: readonly string[];
  /**
   * Marks a progress update that a later message will supersede. Adapters may skip it, for example where the number of
   * replies is limited.
   */
  readonly interim?: true;
}

export type DeliveryResult =
  /** `fileIds` are those of the files that a post has uploaded apart from its message. */
  | { readonly kind: 'delivered'; readonly externalId: string; readonly fileIds?: readonly string[] }
  /** A transient error. Unrecognized errors are also treated as transient. */
  | { readonly kind: 'retry'; readonly afterMs: number; readonly reason: string; readonly isRateLimit?: true }
  /**
   * Delivery fails until an administrator fixes something, such as inviting the bot or granting a permission. `reason`
   * explains how.
   */
  | { readonly kind: 'blocked'; readonly reason: string }
  /** A permanent error: the message or its channel or thread no longer exists. */
  | { readonly kind: 'gone'; readonly reason: string };

export interface ChatPort {
  readonly platform: Platform;
  /** Set if edits are not rate limited on this platform, so that they need no throttling. */
  readonly hasFreeEdits?: true;
  /** Set on the service's console adapter, to which consoles attach. A standalone console does not have it. */
  readonly acceptsConsoles?: true;
  /** Returns the attached consoles that show what monitoring reports. */
  listWatchers?(): readonly Address[];
  /** `nonce` deduplicates repeated posts of the same card on platforms that support it. */
  post(address: Address, rendered: RenderedMessage, nonce: string): Promise<DeliveryResult>;
  edit(address: Address, externalId: string, rendered: RenderedMessage): Promise<DeliveryResult>;
  /** Deletes a public message or a file of the bot. */
  remove?(address: Address, externalId: string): Promise<DeliveryResult>;
  /** Fetches the name of a user who was mentioned at this address. Returns null if that fails, and never rejects. */
  nameOf?(address: Address, id: string): Promise<string | null>;
  /**
   * Fetches a user's current groups from the platform. Returns null if the lookup fails, and never rejects. Absent if
   * the platform has no group lookup.
   */
  groupsOf?(id: string): Promise<readonly string[] | null>;
  /**
   * Returns a web link to a message, or null if it cannot be determined. Absent if the platform has no message links.
   */
  linkTo?(address: Address, externalId: string): Promise<string | null>;
}
