/**
 * Prepares what a user has typed for being stored and shown on other platforms: removes unambiguous secrets, and
 * replaces mentions with names.
 */
import { isSentenceParam, type Command, type Value } from '../parser/command-definition.ts';
import { MAX_MENTIONS } from '../../domain/common/person.ts';
import { redactProse } from '../../domain/common/redact-secrets.ts';
import { redactionMessage } from '../../chat/views/answers.ts';
import type { CommandContext } from '../context/command-context.ts';

/** Slack and Discord both send a mention in this form. */
const MENTION = /<@!?([A-Z0-9]{1,24})>/g;

/** Tells the user if a secret is removed. */
export async function prepareText(ctx: CommandContext, typed: string): Promise<string> {
  const text = redactProse(typed);
  if (text !== typed) await ctx.replyPrivately({ message: redactionMessage(text), data: null });
  return withNames(ctx, text);
}

/** A mention stays as it is if the platform does not know the name. */
async function withNames({ deps, address }: CommandContext, text: string): Promise<string> {
  const chat = deps.chats.get(address.platform);
  const ids = [...new Set([...text.matchAll(MENTION)].map(([, id = '']) => id))].slice(0, MAX_MENTIONS);
  const names = await Promise.all(ids.map(async (id) => chat?.nameOf?.(address, id)));
  return text.replaceAll(MENTION, (mention, id: string) => {
    const name = names[ids.indexOf(id)];
    return name ? `@${name}` : mention;
  });
}

/**
 * It applies to parsed values, so that a display name cannot add an option to the command. Only free text is redacted,
 * because a name or an ID must stay as it is.
 */
export async function prepareValues(
  ctx: CommandContext,
  { params }: Command,
  values: Readonly<Record<string, Value>>,
): Promise<Readonly<Record<string, Value>>> {
  const prepared = { ...values };
  for (const [key, { place, type }] of Object.entries(params)) {
    const value = values[key];
    if (typeof value !== 'string') continue;
    const isFreeText = place === 'rest' || isSentenceParam(type);
    prepared[key] = await (isFreeText ? prepareText(ctx, value) : withNames(ctx, value));
  }
  return prepared;
}

export function listMentioned({ address }: CommandContext, values: Readonly<Record<string, Value>>): readonly string[] {
  const texts = Object.values(values).filter((value) => typeof value === 'string');
  return texts.flatMap((text) => [...text.matchAll(MENTION)].map(([, id = '']) => `${address.platform}:${id}`));
}
