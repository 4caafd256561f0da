/**
 * Validates Slack payloads and converts them to Lockstep's event types. Each parser returns null for a payload that is
 * malformed or irrelevant. Delivery IDs are derived from Slack's own IDs, so a redelivered event has the same ID on
 * every socket.
 */
import { unescapeInput } from './escape.ts';
import { parseButton, type ClickedButton } from './buttons.ts';
import type { Json } from './json.ts';
import { extractMessageText } from './note.ts';
import type { SlackUser } from './people.ts';
import {
  CLICK_PAYLOAD,
  COMMAND_PAYLOAD,
  HOME_OPENED_PAYLOAD,
  MENTION_PAYLOAD,
  SHORTCUT_PAYLOAD,
  SUBMISSION_PAYLOAD,
} from './payloads.ts';

interface SlackEvent {
  readonly deliveryId: string;
  readonly user: SlackUser;
  readonly channel: string;
  /** `ts` of the thread's root message, or null for the channel itself. */
  readonly thread: string | null;
  /** Whether the event came from inside `thread`. If not, the reply starts that thread. */
  readonly isInThread: boolean;
}

/** An event that can open a modal and can be answered in a channel where the bot is not a member. */
interface InteractiveEvent extends SlackEvent {
  readonly triggerId: string;
  readonly responseUrl: string | null;
}

export interface CommandEvent extends InteractiveEvent {
  readonly line: string;
}

export function parseCommandEvent(body: unknown): CommandEvent | null {
  const { data } = COMMAND_PAYLOAD.safeParse(body);
  if (data === undefined) return null;
  return {
    deliveryId: `slack:command:${data.trigger_id}`,
    user: { id: data.user_id, name: data.user_name, team: data.team_id },
    channel: data.channel_id,
    thread: null,
    isInThread: false,
    triggerId: data.trigger_id,
    responseUrl: data.response_url,
    line: defaultToHelp(unescapeInput(data.text ?? '')),
  };
}

export interface MentionEvent extends SlackEvent {
  readonly line: string;
}

/** Parses a mention of the bot. A top-level mention is answered in a thread on that message. */
export function parseMentionEvent(body: unknown, botUser: string | null): MentionEvent | null {
  const { data } = MENTION_PAYLOAD.safeParse(body);
  if (data === undefined) return null;
  const { event } = data;
  if (event.bot_id !== null || event.edited !== undefined || event.user === botUser) return null;
  return {
    // Slack reuses the `event_id` when it redelivers an event.
    deliveryId: `slack:event:${data.event_id}`,
    user: { id: event.user, name: null, team: event.user_team ?? event.team },
    channel: event.channel,
    thread: event.thread_ts ?? event.ts,
    isInThread: event.thread_ts !== null,
    line: defaultToHelp(unescapeInput(withoutMention(event.text ?? '', botUser))),
  };
}

function withoutMention(text: string, botUser: string | null): string {
  const mention = botUser === null ? /<@[A-Z0-9]+(?:\|[^>]*)?>/ : new RegExp(`<@${botUser}(?:\\|[^>]*)?>`);
  return text.replace(mention, ' ').trim();
}

function defaultToHelp(line: string): string {
  return line.trim() === '' ? 'help' : line.trim();
}

export interface ClickEvent extends InteractiveEvent {
  readonly button: ClickedButton;
  /** `ts` of the message that contains the button. Null for an ephemeral message, which cannot have a thread. */
  readonly messageTs: string | null;
  /** Whether the click was on the App Home tab rather than in a conversation. */
  readonly isHome: boolean;
}

export function parseClickEvent(body: unknown): ClickEvent | null {
  const { data } = CLICK_PAYLOAD.safeParse(body);
  if (data === undefined) return null;
  const { user, actions, container, message } = data;
  const button = parseButton(actions[0].action_id, actions[0].value ?? undefined);
  if (button === null) return null;
  const channel = data.channel.id ?? container.channel_id;
  const root = message.thread_ts ?? container.thread_ts;
  // A thread's root message has its own `ts` as `thread_ts`. Treat a click there as a click in the channel.
  const thread = root === (message.ts ?? container.message_ts) ? null : root;
  return {
    deliveryId: `slack:action:${data.trigger_id}`,
    user,
    // A click on the App Home tab has no channel, so reply in the user's direct messages with the bot.
    channel: channel ?? user.id,
    thread,
    isInThread: thread !== null,
    triggerId: data.trigger_id,
    responseUrl: data.response_url,
    button,
    messageTs: container.is_ephemeral ? null : container.message_ts,
    isHome: channel === null,
  };
}

export interface ShortcutEvent extends InteractiveEvent {
  readonly text: string;
  /** The author's name, or a user ID if Slack did not include the name. */
  readonly author: string;
  readonly messageTs: string;
  readonly writtenAt: number;
}

export function parseShortcutEvent(body: unknown): ShortcutEvent | null {
  const { data } = SHORTCUT_PAYLOAD.safeParse(body);
  if (data === undefined) return null;
  const { message } = data;
  const ts = message.ts ?? data.message_ts;
  if (ts === null) return null;
  return {
    deliveryId: `slack:shortcut:${data.trigger_id}`,
    user: data.user,
    channel: data.channel.id,
    thread: message.thread_ts ?? ts,
    isInThread: message.thread_ts !== null,
    triggerId: data.trigger_id,
    responseUrl: data.response_url,
    text: extractMessageText(message),
    author: message.username ?? message.bot_profile.name ?? message.user ?? message.bot_id ?? 'unknown',
    messageTs: ts,
    writtenAt: tsToMs(ts),
  };
}

/** Converts a Slack `ts` such as `1700000000.000100` to Unix milliseconds. */
function tsToMs(ts: string): number {
  const seconds = Number.parseFloat(ts);
  return Number.isFinite(seconds) ? Math.floor(seconds * 1000) : 0;
}

export interface SubmissionEvent {
  readonly deliveryId: string;
  readonly user: SlackUser;
  readonly view: Json;
}

export function parseSubmissionEvent(body: unknown): SubmissionEvent | null {
  const { data } = SUBMISSION_PAYLOAD.safeParse(body);
  // A modal can be submitted only once, so its view ID identifies the submission across redeliveries.
  return data === undefined ? null : { deliveryId: `slack:view:${data.view.id}`, ...data };
}

/** Returns the ID of the user who opened the App Home tab, or null for the app's other tabs. */
export function parseHomeOpenedEvent(body: unknown): string | null {
  return HOME_OPENED_PAYLOAD.safeParse(body).data?.event.user ?? null;
}
