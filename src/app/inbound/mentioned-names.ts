/** Replaces the mentions in what a user has typed with names, because the text is stored and shown on other platforms. */
import type { Value } from '../parser/command-definition.ts';
import { MAX_MENTIONS } from '../../domain/common/person.ts';
import type { CommandContext } from '../context/command-context.ts';

/** Slack and Discord both send a mention in this form. */
const MENTION = /<@!?([A-Z0-9]{1,24})>/g;

/** A mention stays as it is if the platform does not know the name. */
export async function withNames({ deps, address }: CommandContext, text: string): Promise<string> {
  const chat = deps.chats.get(address.platform);
  const ids = [...new Set([...text.matchAll(MENTION)].map(([, id = '']) => id))].slice(0, MAX_MENTIONS);
  const names = await Promise.all(ids.map(async (id) => chat?.nameOf?.(address, id)));
  return text.replaceAll(MENTION, (mention, id: string) => {
    const name = names[ids.indexOf(id)];
    return name ? `@${name}` : mention;
  });
}

/** It applies to parsed values, so that a display name cannot add an option to the command. */
export async function withNamesInValues(
  ctx: CommandContext,
  values: Readonly<Record<string, Value>>,
): Promise<Readonly<Record<string, Value>>> {
  const named = { ...values };
  for (const [key, value] of Object.entries(values))
    if (typeof value === 'string') named[key] = await withNames(ctx, value);
  return named;
}

export function listMentioned({ address }: CommandContext, values: Readonly<Record<string, Value>>): readonly string[] {
  const texts = Object.values(values).filter((value) => typeof value === 'string');
  return texts.flatMap((text) => [...text.matchAll(MENTION)].map(([, id = '']) => `${address.platform}:${id}`));
}
