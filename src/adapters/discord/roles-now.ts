/** Fetches a user's current roles, to check whether an earlier approval is still valid. */
import type { DiscordApi } from './api.ts';
import { getHttpStatus } from './errors.ts';

/**
 * Fetches a user's current roles, to check whether an earlier approval is still valid. Returns no roles if the user has
 * left the server, and null if the lookup fails. Never rejects.
 */
export async function fetchCurrentRoles(
  api: Pick<DiscordApi, 'member'>,
  guildId: string,
  id: string,
): Promise<readonly string[] | null> {
  try {
    const { roles } = await api.member(guildId, id);
    return roles.map((role) => `discord:role:${role}`);
  } catch (error) {
    return getHttpStatus(error) === 404 ? [] : null;
  }
}
