/**
 * Finds and removes Lockstep's commands in one scope. Commands that are registered both globally and in a server appear
 * twice.
 */
import type { APIApplicationCommand } from 'discord.js';
import type { DiscordApi } from './api.ts';
import type { CommandJson } from './registration.ts';
import { getCommandKey } from './sync.ts';

/** Where commands are registered: a server ID, or null for global commands. */
export type CommandScope = string | null;

type CommandApi = Pick<DiscordApi, 'commands' | 'deleteCommand'>;

/** Lists Lockstep's commands in the scope, ignoring commands with other names. Rejects with discord.js errors. */
export async function fetchOwnCommands(
  api: Pick<CommandApi, 'commands'>,
  application: string,
  scope: CommandScope,
  definitions: readonly CommandJson[],
): Promise<readonly APIApplicationCommand[]> {
  const ownKeys = new Set(definitions.map(getCommandKey));
  const registered = await api.commands(application, scope);
  return registered.filter((command) => ownKeys.has(getCommandKey(command)));
}

/** Deletes Lockstep's commands from the scope and returns their names. Rejects with discord.js errors. */
export async function deleteOwnCommands(
  api: CommandApi,
  application: string,
  scope: CommandScope,
  definitions: readonly CommandJson[],
): Promise<readonly string[]> {
  const found = await fetchOwnCommands(api, application, scope, definitions);
  for (const { id } of found) await api.deleteCommand(application, scope, id);
  return found.map(({ name }) => name);
}
