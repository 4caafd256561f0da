/**
 * Maps Discord users and channels to Lockstep's model: roles become groups, and a thread becomes its parent channel
 * plus a thread ID. Also fetches a user's current roles.
 */
import type { Person } from '../../domain/common/person.ts';
import type { Address } from '../../ports/chat.ts';
import type { DiscordApi } from './api.ts';
import { getHttpStatus } from './errors.ts';

/** A server member's roles as discord.js provides them: a list of IDs, or a role manager with a cache. */
type MemberRoles = readonly string[] | { readonly cache: ReadonlyMap<string, unknown> };

export interface DiscordUser {
  readonly userId: string;
  readonly displayName: string;
  readonly roles: MemberRoles;
  readonly guildId: string;
}

export function toPerson({ userId, displayName, roles, guildId }: DiscordUser): Person {
  const ids = isIdList(roles) ? roles : [...roles.cache.keys()];
  return {
    platform: 'discord',
    id: userId,
    displayName,
    // Skip the @everyone role, whose ID is the server ID. Lockstep's configuration uses "*" for everyone.
    groups: ids.filter((id) => id !== guildId).map((id) => `discord:role:${id}`),
    osUser: null,
  };
}

function isIdList(roles: MemberRoles): roles is readonly string[] {
  return Array.isArray(roles);
}

/** A Discord channel. `parentId` is set if the channel is a thread. */
export interface ChannelLocation {
  readonly id: string;
  readonly parentId: string | null;
  /** Set if the lookup failed, so that the channel may be a thread after all. */
  readonly isUnknown?: true;
}

/** Converts a channel to a reply address. A command entered in a thread is answered in that thread. */
export function toAddress({ id, parentId }: ChannelLocation): Address {
  return { platform: 'discord', channel: parentId ?? id, user: null, thread: parentId === null ? null : id };
}

/**
 * Fetches a user's current roles in these servers, to check whether an earlier approval is still valid. Returns null if
 * a lookup fails, or no server is known. Never rejects.
 */
export async function fetchCurrentRoles(
  api: Pick<DiscordApi, 'member'>,
  guildIds: readonly string[],
  id: string,
): Promise<readonly string[] | null> {
  if (guildIds.length === 0) return null;
  try {
    const roles = await Promise.all(guildIds.map((guildId) => fetchRoleIds(api, guildId, id)));
    return roles.flat().map((role) => `discord:role:${role}`);
  } catch {
    return null;
  }
}

/** A user who has left the server has no roles. */
async function fetchRoleIds(api: Pick<DiscordApi, 'member'>, guildId: string, id: string): Promise<readonly string[]> {
  try {
    return (await api.member(guildId, id)).roles;
  } catch (error) {
    if (getHttpStatus(error) === 404) return [];
    throw error;
  }
}

/** Returns the server that has the channel, or null if the lookup fails. */
export async function fetchGuildId(api: Pick<DiscordApi, 'getChannel'>, channel: string): Promise<string | null> {
  const found = await api.getChannel(channel).catch(() => null);
  return found !== null && 'guild_id' in found ? (found.guild_id ?? null) : null;
}

/** Fetches a user's name in the channel's server. Returns null if the lookup fails. */
export async function fetchDisplayName(
  api: Pick<DiscordApi, 'member' | 'getChannel'>,
  channel: string,
  id: string,
): Promise<string | null> {
  const guildId = await fetchGuildId(api, channel);
  if (guildId === null) return null;
  try {
    const { nick, user } = await api.member(guildId, id);
    return nick ?? user.global_name ?? user.username;
  } catch {
    return null;
  }
}
