/**
 * Registers, lists and removes Lockstep's Discord commands. Only commands that differ from their definition are
 * registered, one at a time. A bulk overwrite would delete commands registered by other programs, and fails if the
 * application has an Activity
 * (https://discord.com/developers/docs/interactions/application-commands#bulk-overwrite-global-application-commands).
 *
 * Commands that are registered both globally and in a server appear twice, so either set can be removed.
 */
import type { APIApplicationCommand } from 'discord.js';
import type { DiscordApi } from './api.ts';
import type { CommandJson } from './registration.ts';

export type SyncResult =
  | { readonly kind: 'unchanged'; readonly commands: number }
  | { readonly kind: 'changed'; readonly names: readonly string[]; readonly commands: number };

/**
 * Registers the missing and changed commands in a server, or globally if `guild` is null. Rejects with discord.js
 * errors.
 */
export async function syncCommands(
  api: Pick<DiscordApi, 'commands' | 'putCommand'>,
  application: string,
  guild: string | null,
  definitions: readonly CommandJson[],
): Promise<SyncResult> {
  const registered = await api.commands(application, guild);
  const outdated = listOutdatedCommands(registered, definitions);
  if (outdated.length === 0) return { kind: 'unchanged', commands: definitions.length };
  for (const command of outdated) await api.putCommand(application, guild, command);
  return { kind: 'changed', names: outdated.map(({ name }) => name), commands: definitions.length };
}

/** Lists the defined commands that are not registered or whose registration differs. */
export function listOutdatedCommands<T extends object>(
  registered: readonly object[],
  definitions: readonly T[],
): readonly T[] {
  const registeredByKey = new Map(registered.map((command) => [getCommandKey(command), normalize(command)]));
  return definitions.filter((command) => registeredByKey.get(getCommandKey(command)) !== normalize(command));
}

/** Identifies a command by type and name, because a slash command and a message command can share a name. */
function getCommandKey(command: object): string {
  const { type, name } = toRecord(command);
  return `${typeof type === 'number' ? type : 1}:${typeof name === 'string' ? name : ''}`;
}

/**
 * The fields that are compared between a command's definition and its registration with Discord. IDs, versions, default
 * values and overrides by server admins are ignored.
 */
const COMPARED_FIELDS = [
  'name',
  'description',
  'type',
  'required',
  'autocomplete',
  'min_value',
  'max_value',
  'min_length',
  'max_length',
];

function normalize(command: object): string {
  return JSON.stringify(normalizeValue({ type: 1, ...command }));
}

function normalizeValue(value: object): Readonly<Record<string, unknown>> {
  const source = toRecord(value);
  const normalized: Record<string, unknown> = {};
  for (const key of COMPARED_FIELDS) {
    const fieldValue = source[key];
    if (fieldValue !== undefined && fieldValue !== null && fieldValue !== false && fieldValue !== '')
      normalized[key] = fieldValue;
  }
  if (isList(source['choices']) && source['choices'].length > 0) {
    normalized['choices'] = source['choices'].map((choice) => [toRecord(choice)['name'], toRecord(choice)['value']]);
  }
  if (isList(source['options']) && source['options'].length > 0) {
    normalized['options'] = source['options'].map((option) => normalizeValue(toRecord(option)));
  }
  return normalized;
}

function isList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value);
}

function toRecord(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? { ...value } : {};
}

/** Where commands are registered: a server ID, or null for global commands. */
export type CommandScope = string | null;

type CommandApi = Pick<DiscordApi, 'commands' | 'deleteCommand'>;

/**
 * Lists Lockstep's commands in one server, or its global commands if `scope` is null. Commands with other names are
 * ignored. Rejects with discord.js errors.
 */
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

/**
 * Deletes Lockstep's commands from one server, or its global commands if `scope` is null, and returns their names.
 * Rejects with discord.js errors.
 */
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
