/**
 * The contract between the application and the Slack and Discord adapters. Command registration, forms and
 * autocompletion are all generated from `commands`.
 */
import type { Message } from '../../chat/message.ts';
import type { Person } from '../../domain/common/person.ts';
import type { Address, ChatPort } from '../../ports/chat.ts';
import type { DoctorCheck } from '../context/deps.ts';
import type { HandleInbound } from './inbound.ts';
import type { Command } from '../parser/command-definition.ts';
import type { TextForm, TextFormSubmission } from './report-form.ts';

/** A command without its handler and its line in the help. */
export type CommandShape = Omit<Command, 'run' | 'help'>;

export interface Choice {
  /** The text shown to the user. */
  readonly label: string;
  /** The value inserted when the user picks this choice. */
  readonly value: string;
  /** Set on the choice that a form preselects. */
  readonly isDefault?: true;
}

export interface SuggestRequest {
  readonly person: Person;
  readonly command: string;
  readonly param: string;
  /** The unvalidated text that the user has typed so far. */
  readonly typed: string;
  /** Where the user is typing or opens a form. If that place has one cluster, it is the default. */
  readonly address?: Address;
}

export interface ChatApi {
  readonly commands: readonly CommandShape[];
  /**
   * Handles a chat event and never rejects. Resolves when the command has finished, which can take as long as a run, so
   * adapters must acknowledge the event without waiting.
   */
  readonly handle: HandleInbound;
  /**
   * Returns at most 25 autocomplete choices that the user may view, best match first. Contacts no member, so it is fast
   * enough to call on every keystroke.
   */
  suggest(request: SuggestRequest): Promise<readonly Choice[]>;
  /**
   * Returns the form of a button with `opensForm`, or null if the user may not open it. Contacts no member, because a form
   * must open within 3 s of the click.
   */
  loadForm(request: {
    readonly person: Person;
    readonly address: Address;
    readonly token: string;
  }): Promise<TextForm | null>;
  /** Returns errors by the name of the input, for a platform that can show them while the form stays open. */
  checkForm(submission: TextFormSubmission): Readonly<Record<string, string>>;
  /** Renders the user's home page, with the last known state of the clusters and the pending approvals. */
  home(person: Person): Promise<Message>;
}

export interface ChatAdapter extends ChatPort {
  /**
   * Connects and starts listening. Resolves once connected or, after the readiness timeout, with the reason for the
   * delay while it keeps retrying in the background. Never rejects or exits the process.
   */
  start(api: ChatApi): Promise<ChatStartResult>;
  /**
   * Offers an uncaught error to the adapter. Returns true if it came from this platform's library, in which case the
   * adapter reconnects.
   */
  readonly crashed?: (error: unknown) => boolean;
  /** Stops accepting events. Resolves when those that were acknowledged have been answered. Idempotent. */
  stop(): Promise<void>;
  /** Whether the platform is currently connected. */
  readonly isUp: () => boolean;
  /** Whether the platform accepts a call with the bot's token. Absent if `isUp` shows that already. Never rejects. */
  readonly answersCalls?: () => Promise<boolean>;
  /**
   * Checks the token, scopes, intents, permissions and channels. A failed check's `next` says which setting to change.
   */
  check(): Promise<readonly DoctorCheck[]>;
}

export type ChatStartResult =
  | { readonly kind: 'ready'; readonly as: string }
  | { readonly kind: 'not-yet'; readonly reason: string };
