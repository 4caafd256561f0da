/** What `register` says of the commands in Discord. `scope`: a server, or null for every one. */
import type { Hint } from '../hint.ts';

export function formatNoDiscordToken(): Hint {
  return {
    text: 'There is no token for Discord in the environment or in .env; Slack needs no registration.',
    next: 'Set DISCORD_BOT_TOKEN (the developer portal, "Bot", "Reset Token").',
  };
}

export function formatInvalidClearScope(typed: string, usage: string): Hint {
  return { text: `--clear takes the word global or a server's id, not ${JSON.stringify(typed)}.`, next: usage };
}

export function formatCannotClearActiveScope(scope: string | null): Hint {
  return {
    text: `${formatScope(scope)} is where the commands belong: DISCORD_GUILD_ID ${scope === null ? 'is not set' : 'says so'}.`,
    next: 'To move them, change DISCORD_GUILD_ID first.',
  };
}

export function formatCommandsCleared(scope: string | null, names: readonly string[]): string {
  return names.length === 0
    ? `Nothing to take away: no command of Lockstep is registered for ${formatScope(scope)}.`
    : `Taken away for ${formatScope(scope)}: ${names.join(', ')}.`;
}

export function formatFixThenRunHint(command: string): string {
  return `correct that, then: ${command}`;
}

function formatScope(scope: string | null): string {
  return scope === null ? 'every server' : `server ${scope}`;
}

type RegistrationResult =
  | { readonly kind: 'unchanged'; readonly commands: number }
  | { readonly kind: 'changed'; readonly names: readonly string[] };

export function formatRegistrationResult(result: RegistrationResult, scope: string | null): string {
  const where = scope === null ? 'for every server' : `in server ${scope}`;
  if (result.kind === 'unchanged') {
    return `Nothing changed: the ${result.commands} commands ${where} are current.`;
  }
  const delayNotice =
    scope === null ? ' It can take a while until every server shows them; with DISCORD_GUILD_ID it is at once.' : '';
  return `Registered ${where}: ${result.names.join(', ')}.${delayNotice}`;
}
