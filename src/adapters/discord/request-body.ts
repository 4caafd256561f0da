/** Builds request bodies for Discord's message routes, and compares a returned message with the one that was sent. */
import { createHash } from 'node:crypto';
import type { APIEmbed, RESTPostAPIChannelMessageJSONBody } from 'discord.js';
import { MESSAGE_LIMITS } from './limits.ts';
import type { DiscordPayload } from './render.ts';

/**
 * Builds the nonce fields that make Discord deduplicate a repeated post:
 * https://discord.com/developers/docs/resources/message#create-message
 */
export function buildNonceFields(nonce: string): { readonly nonce: string; readonly enforce_nonce: true } {
  const hash = createHash('sha256').update(nonce).digest('base64url');
  return { nonce: hash.slice(0, MESSAGE_LIMITS.nonce - 1), enforce_nonce: true };
}

export function buildReplyReference(
  replyTo: string | null,
): Pick<RESTPostAPIChannelMessageJSONBody, 'message_reference'> {
  return replyTo === null ? {} : { message_reference: { message_id: replyTo, fail_if_not_exists: false } };
}

type MessageBody = Required<
  Pick<RESTPostAPIChannelMessageJSONBody, 'embeds' | 'components' | 'allowed_mentions' | 'attachments'>
> & { readonly content: string };

/**
 * Builds the request body for a message. Mentions of the Discord users and roles in `principals` are appended to its
 * `content`. Only they are notified, regardless of who else the text names.
 */
export function buildMessageBody(payload: DiscordPayload, principals: readonly string[] = []): MessageBody {
  const roles = extractIds(principals, /^discord:role:(\d+)$/);
  const users = extractIds(principals, /^discord:(\d+)$/);
  const mentions = [...roles.map((id) => `<@&${id}>`), ...users.map((id) => `<@${id}>`)];
  return {
    content: [payload.content, ...mentions].join(' '),
    embeds: [...payload.embeds],
    components: [...payload.components],
    allowed_mentions: { parse: [], roles, users },
    attachments: payload.files.map(({ name }, at) => ({ id: String(at), filename: name })),
  };
}

function extractIds(principals: readonly string[], pattern: RegExp): string[] {
  return principals.flatMap((principal) => pattern.exec(principal)?.[1] ?? []);
}

interface MessageContent {
  readonly content: string;
  readonly embeds: readonly APIEmbed[];
  readonly components?: unknown;
}

/**
 * Whether two messages have the same text and buttons. For a repeated nonce, Discord returns the existing message
 * unchanged. Whitespace is ignored because Discord trims it, and buttons are compared by ID.
 */
export function hasSameContent(existing: MessageContent, sent: MessageContent): boolean {
  return toComparableText(existing) === toComparableText(sent);
}

function toComparableText({ content, embeds, components }: MessageContent): string {
  const texts = embeds.flatMap(({ title = '', description = '', fields = [] }) => [
    title,
    description,
    ...fields.map(({ name, value }) => name + value),
  ]);
  const ids = JSON.stringify(components ?? []).match(/"custom_id":"[^"]*"/g) ?? [];
  return [content, ...texts, ...ids].join('').replace(/\s+/g, '');
}
