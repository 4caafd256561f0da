/** What `register` says of the commands in Discord. `scope`: a server, or null for every one. */
import type { Advice } from '../advice.ts';

export function noToken(): Advice {
  return {
    text: 'There is no token for Discord in the environment or in .env; Slack needs no registration.',
    next: 'Set DISCORD_BOT_TOKEN (the developer portal, "Bot", "Reset Token").',
  };
}

export function noScope(typed: string, usage: string): Advice {
  return { text: `--clear takes the word global or a server's id, not ${JSON.stringify(typed)}.`, next: usage };
}

export function ownScope(scope: string | null): Advice {
  return {
    text: `${scopeWords(scope)} is where the commands belong: DISCORD_GUILD_ID ${scope === null ? 'is not set' : 'says so'}.`,
    next: 'To move them, change DISCORD_GUILD_ID first.',
  };
}

export function clearedWords(scope: string | null, names: readonly string[]): string {
  return names.length === 0
    ? `Nothing to take away: no command of Lockstep is registered for ${scopeWords(scope)}.`
    : `Taken away for ${scopeWords(scope)}: ${names.join(', ')}.`;
}

export function correctThenWords(again: string): string {
  return `correct that, then: ${again}`;
}

function scopeWords(scope: string | null): string {
  return scope === null ? 'every server' : `server ${scope}`;
}

type Registered =
  | { readonly kind: 'unchanged'; readonly commands: number }
  | { readonly kind: 'changed'; readonly names: readonly string[] };

export function registeredWords(registered: Registered, scope: string | null): string {
  const where = scope === null ? 'for every server' : `in server ${scope}`;
  if (registered.kind === 'unchanged') {
    return `Nothing changed: the ${registered.commands} commands ${where} are current.`;
  }
  const slow =
    scope === null ? ' It can take a while until every server shows them; with DISCORD_GUILD_ID it is at once.' : '';
  return `Registered ${where}: ${registered.names.join(', ')}.${slow}`;
}
