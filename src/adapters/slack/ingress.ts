/**
 * What Slack sends → what happened, in our words. Pure normalisers over payloads of which nothing is taken for granted; null for what
 * is none of our business. Ids of deliveries come from Slack, so that a repeated delivery has the same one on every socket.
 */
import { unescapeInput } from './escape.ts';
import { readButton, type PressedButton } from './buttons.ts';
import type { Json } from './json.ts';
import { wordsOfMessage } from './note.ts';
import type { SlackUser } from './people.ts';
import { CLICK, COMMAND, HOME_OPENED, MENTION, SHORTCUT, SUBMISSION } from './payloads.ts';

interface Happened {
  readonly deliveryId: string;
  readonly user: SlackUser;
  readonly channel: string;
  /** `ts` of the thread's root message, or null for the channel itself. */
  readonly thread: string | null;
  /** It came from within that thread; else an answer begins it. */
  readonly isInThread: boolean;
}

/** What can open a form and be answered where the bot is not a member. */
interface Interactive extends Happened {
  readonly triggerId: string;
  readonly responseUrl: string | null;
}

export interface Typed extends Interactive {
  readonly line: string;
}

export function readCommand(body: unknown): Typed | null {
  const { data } = COMMAND.safeParse(body);
  if (data === undefined) return null;
  return {
    deliveryId: `slack:command:${data.trigger_id}`,
    user: { id: data.user_id, name: data.user_name, team: data.team_id },
    channel: data.channel_id,
    thread: null,
    isInThread: false,
    triggerId: data.trigger_id,
    responseUrl: data.response_url,
    line: orHelp(unescapeInput(data.text ?? '')),
  };
}

export interface Mentioned extends Happened {
  readonly line: string;
}

/** A mention in the channel is answered in that message's thread. */
export function readMention(body: unknown, botUser: string | null): Mentioned | null {
  const { data } = MENTION.safeParse(body);
  if (data === undefined) return null;
  const { event } = data;
  if (event.bot_id !== null || event.edited !== undefined || event.user === botUser) return null;
  return {
    // Slack gives an event that it sends again the same event_id.
    deliveryId: `slack:event:${data.event_id}`,
    user: { id: event.user, name: null, team: event.user_team ?? event.team },
    channel: event.channel,
    thread: event.thread_ts ?? event.ts,
    isInThread: event.thread_ts !== null,
    line: orHelp(unescapeInput(withoutMention(event.text ?? '', botUser))),
  };
}

function withoutMention(text: string, botUser: string | null): string {
  const mention = botUser === null ? /<@[A-Z0-9]+(?:\|[^>]*)?>/ : new RegExp(`<@${botUser}(?:\\|[^>]*)?>`);
  return text.replace(mention, ' ').trim();
}

function orHelp(line: string): string {
  return line.trim() === '' ? 'help' : line.trim();
}

export interface Clicked extends Interactive {
  readonly button: PressedButton;
  /** `ts` of the message that has it; null for one that only this person sees, which has no thread. */
  readonly messageTs: string | null;
  /** On the person's own page, not in a conversation. */
  readonly isHome: boolean;
}

export function readClick(body: unknown): Clicked | null {
  const { data } = CLICK.safeParse(body);
  if (data === undefined) return null;
  const { user, actions, container, message } = data;
  const button = readButton(actions[0].action_id, actions[0].value ?? undefined);
  if (button === null) return null;
  const channel = data.channel.id ?? container.channel_id;
  const root = message.thread_ts ?? container.thread_ts;
  // The root of a thread names itself as its thread: that is the channel.
  const thread = root === (message.ts ?? container.message_ts) ? null : root;
  return {
    deliveryId: `slack:action:${data.trigger_id}`,
    user,
    // A click on the person's own page is answered in the conversation with the app.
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

export interface Noted extends Interactive {
  readonly text: string;
  /** A name, or the id of a person, whose name Slack does not send. */
  readonly author: string;
  readonly messageTs: string;
  readonly writtenAt: number;
}

export function readShortcut(body: unknown): Noted | null {
  const { data } = SHORTCUT.safeParse(body);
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
    text: wordsOfMessage(message),
    author: message.username ?? message.bot_profile.name ?? message.user ?? message.bot_id ?? 'unknown',
    messageTs: ts,
    writtenAt: timeOf(ts),
  };
}

/** `1700000000.000100` → ms. */
function timeOf(ts: string): number {
  const seconds = Number.parseFloat(ts);
  return Number.isFinite(seconds) ? Math.floor(seconds * 1000) : 0;
}

export interface Sent {
  readonly deliveryId: string;
  readonly user: SlackUser;
  readonly view: Json;
}

export function readSubmission(body: unknown): Sent | null {
  const { data } = SUBMISSION.safeParse(body);
  // One form is sent once: its id stands for it, however often it is delivered.
  return data === undefined ? null : { deliveryId: `slack:view:${data.view.id}`, ...data };
}

/** Who opened the app's own page; null for its other tabs. */
export function readHomeOpened(body: unknown): string | null {
  return HOME_OPENED.safeParse(body).data?.event.user ?? null;
}
