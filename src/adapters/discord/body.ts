/** Payload → what a message's routes take, and whether the message that Discord returned says the same. Pure. */
import { createHash } from 'node:crypto';
import type { RESTPostAPIChannelMessageJSONBody } from 'discord.js';
import { MESSAGE } from './limits.ts';
import type { Payload } from './render.ts';

/** The same card posted twice is one message: https://discord.com/developers/docs/resources/message#create-message */
export function uniqueOf(nonce: string): { readonly nonce: string; readonly enforce_nonce: true } {
  const hash = createHash('sha256').update(nonce).digest('base64url');
  return { nonce: hash.slice(0, MESSAGE.nonce - 1), enforce_nonce: true };
}

export function referenceOf(under: string | null): Pick<RESTPostAPIChannelMessageJSONBody, 'message_reference'> {
  return under === null ? {} : { message_reference: { message_id: under, fail_if_not_exists: false } };
}

type Body = Required<
  Pick<RESTPostAPIChannelMessageJSONBody, 'embeds' | 'components' | 'allowed_mentions' | 'attachments'>
> & { readonly content: string };

/** `calls` are the principals whom it calls, after what is the matter: exactly those of Discord among them, whatever its texts name. */
export function bodyOf(payload: Payload, calls: readonly string[] = []): Body {
  const roles = idsOf(calls, /^discord:role:(\d+)$/);
  const users = idsOf(calls, /^discord:(\d+)$/);
  const mentions = [...roles.map((id) => `<@&${id}>`), ...users.map((id) => `<@${id}>`)];
  return {
    content: [payload.content, ...mentions].join(' '),
    embeds: [...payload.embeds],
    components: [...payload.components],
    allowed_mentions: { parse: [], roles, users },
    attachments: payload.files.map(({ name }, at) => ({ id: String(at), filename: name })),
  };
}

function idsOf(principals: readonly string[], pattern: RegExp): string[] {
  return principals.flatMap((principal) => pattern.exec(principal)?.[1] ?? []);
}

interface Words {
  readonly content: string;
  readonly embeds: readonly { readonly title?: string; readonly description?: string }[];
  readonly components?: unknown;
}

/**
 * With a nonce that it knows, Discord returns the message that stands there, as it was. Blanks don't count, since Discord trims them;
 * buttons are told apart by their ids.
 */
export function saysTheSame(there: Words, sent: Words): boolean {
  return wordsOf(there) === wordsOf(sent);
}

function wordsOf({ content, embeds, components }: Words): string {
  const texts = embeds.flatMap(({ title, description }) => [title ?? '', description ?? '']);
  const ids = JSON.stringify(components ?? []).match(/"custom_id":"[^"]*"/g) ?? [];
  return [content, ...texts, ...ids].join('').replace(/\s+/g, '');
}
